import type { ReadonlySortedSetValue, ScoredMember } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { gatheringBudget } from '../limits/gathering.ts';
import { perElement } from '../limits/work.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { KeySpec } from '../table/command-info.ts';
import type { CommandHandler } from '../table/command.ts';
import { keyAt, oneKey, sortedSetCommand } from '../table/definition.ts';
import { rangeArgument } from './range-bounds.ts';
import type { Range, RangeKind, RankRange } from './range-bounds.ts';
import { beginElements } from './score-reply.ts';
import { sortedSetAt, storeSortedSet } from './sorted-set-at.ts';

const limitWithoutRange = new CommandError(
  'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
);
const scoresOfLex = new CommandError(
  'ERR syntax error, WITHSCORES not supported in combination with BYLEX',
);

/** The arguments of ZRANGE and its variants. */
export interface RangeRequest {
  readonly range: Range;
  readonly isReverse: boolean;
  readonly withScores: boolean;
  /** XX: a missing key gives null instead of an empty array. */
  readonly needsKey: boolean;
  /** Elements of the range to skip and to return. Negative: skip none, return all. */
  readonly offset: number;
  readonly limit: number;
}

/** The properties that the command's name fixes, so that no option may set them. */
interface RangeForm {
  readonly kind?: RangeKind;
  readonly isReverse?: boolean;
  /** ZRANGESTORE, which does not accept WITHSCORES. */
  readonly isStored?: boolean;
}

/** Reads `min max [options]` from argument `first` on. */
function rangeRequest(
  rules: Revision,
  args: readonly string[],
  first: number,
  form: RangeForm,
): RangeRequest {
  let { kind, isReverse } = form;
  let withScores = false;
  let needsKey = false;
  let offset = 0;
  let limit = -1;
  for (let i = first + 2; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'withscores' && form.isStored !== true) withScores = true;
    else if (option === 'limit' && i + 2 < args.length) {
      offset = Number(integerArgument(args[++i] as string));
      limit = Number(integerArgument(args[++i] as string));
    } else if (option === 'rev' && isReverse === undefined) isReverse = true;
    else if (option === 'bylex' && kind === undefined) kind = 'lex';
    else if (option === 'byscore' && kind === undefined) kind = 'score';
    else if (option === 'xx' && form.isStored !== true && rules >= revision.seventh)
      needsKey = true;
    else throw syntaxError;
  }
  kind ??= 'rank';
  isReverse ??= false;
  if (limit !== -1 && kind === 'rank') throw limitWithoutRange;
  if (withScores && kind === 'lex') throw scoresOfLex;
  // A reverse range of scores or members has its upper end first.
  const swapped = isReverse && kind !== 'rank';
  const [low, high] = [args[first], args[first + 1]] as [string, string];
  const range = swapped
    ? rangeArgument(kind, high, low, rules)
    : rangeArgument(kind, low, high, rules);
  return { range, isReverse, withScores, needsKey, offset, limit };
}

/** The positions of the requested elements in a set. */
function requestedStretch(
  set: ReadonlySortedSetValue,
  { range, isReverse, offset, limit }: RangeRequest,
): RankRange {
  const { start, count } = range.stretchOf(set, isReverse);
  if (offset < 0 || offset >= count) return { start: 0, count: 0 };
  const wanted = limit < 0 ? count - offset : Math.min(limit, count - offset);
  return { start: isReverse ? start + count - offset - wanted : start + offset, count: wanted };
}

function writeRange(reply: ReplySink, set: ReadonlySortedSetValue, request: RangeRequest): void {
  const { isReverse, withScores } = request;
  const { start, count } = requestedStretch(set, request);
  set.writeRange(start, count, isReverse, beginElements(reply, count, withScores));
}

function rangeHandler(form: RangeForm): CommandHandler {
  return ({ db, keyspace }, args, reply) => {
    const request = rangeRequest(keyspace.revision, args, 2, form);
    const set = sortedSetAt(db, args[1] as string);
    if (set !== undefined) writeRange(reply, set, request);
    else if (request.needsKey) reply.nullArray();
    else reply.array(0);
  };
}

const common = {
  arity: -4,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  complexity: 'O(log N + M) where N is the number of elements and M that of those returned.',
  work: 'constant',
  revisionOf: (args: readonly string[]) =>
    args.slice(4).some((word) => /^xx$/i.test(word)) ? revision.seventh : revision.first,
} as const;

export const zrange = sortedSetCommand({
  ...common,
  name: 'zrange',
  syntax:
    'key start stop [sortby(BYSCORE | BYLEX)@6.2.0] [REV@6.2.0] [LIMIT limit{offset:integer ' +
    'count:integer}@6.2.0] [WITHSCORES] [XX@9.2.0]',
  history: [['6.2.0', 'Accepts REV, BYSCORE, BYLEX and LIMIT.']],
  since: '1.2.0',
  summary: 'Returns the elements of a sorted set within a range of positions, scores or members.',
  handler: rangeHandler({}),
});

const storeKeys: readonly KeySpec[] = [keyAt(1, 'OW', 'update'), keyAt(2, 'RO', 'access')];

export const zrangestore = sortedSetCommand({
  name: 'zrangestore',
  syntax:
    'dst#0 src#1 min max [sortby(BYSCORE | BYLEX)] [REV] [LIMIT limit{offset:integer ' +
    'count:integer}]',
  arity: -5,
  flags: ['write', 'denyoom'],
  keys: storeKeys,
  since: '6.2.0',
  summary: 'Stores the elements of a sorted set within a range of positions, scores or members.',
  complexity: 'O(log N + M) where N is the number of elements and M that of those stored.',
  work: perElement(40),
  handler: (context, args, reply) => {
    const { db, keyspace } = context;
    const [, target = '', source = ''] = args;
    const request = rangeRequest(keyspace.revision, args, 3, { isStored: true });
    const set = sortedSetAt(db, source);
    const result: ScoredMember[] = [];
    if (set !== undefined) {
      const { start, count } = requestedStretch(set, request);
      const budget = gatheringBudget(context, source, set, count);
      set.forRange(start, count, (member, score) =>
        result.push([budget?.spend(member) ?? member, score]),
      );
    }
    reply.integer(storeSortedSet(context, target, result, 'zrangestore'));
  },
});

const limit = '[LIMIT limit{offset:integer count:integer}]';

function replaced(by: string) {
  return { deprecated: { since: '6.2.0', replacedBy: `ZRANGE with ${by}` } };
}

export const zrevrange = sortedSetCommand({
  ...common,
  ...replaced('REV'),
  name: 'zrevrange',
  syntax: 'key start:integer stop:integer [WITHSCORES] [XX@9.2.0]',
  since: '1.2.0',
  summary: 'Returns the elements at positions of a sorted set, the highest score first.',
  handler: rangeHandler({ kind: 'rank', isReverse: true }),
});

export const zrangebyscore = sortedSetCommand({
  ...common,
  ...replaced('BYSCORE'),
  name: 'zrangebyscore',
  syntax: `key min:double max:double [WITHSCORES@2.0.0] ${limit} [XX@9.2.0]`,
  history: [['2.0.0', 'Accepts WITHSCORES.']],
  since: '1.0.5',
  summary: 'Returns the elements of a sorted set within a range of scores.',
  handler: rangeHandler({ kind: 'score', isReverse: false }),
});

export const zrevrangebyscore = sortedSetCommand({
  ...common,
  ...replaced('REV and BYSCORE'),
  name: 'zrevrangebyscore',
  syntax: `key max:double min:double [WITHSCORES] ${limit} [XX@9.2.0]`,
  history: [['2.1.6', 'Accepts ends that do not belong to the range.']],
  since: '2.2.0',
  summary: 'Returns the elements of a sorted set within a range of scores, the highest first.',
  handler: rangeHandler({ kind: 'score', isReverse: true }),
});

export const zrangebylex = sortedSetCommand({
  ...common,
  ...replaced('BYLEX'),
  name: 'zrangebylex',
  syntax: `key min max ${limit} [XX@9.2.0]`,
  since: '2.8.9',
  summary: 'Returns the elements of a sorted set of equal scores within a range of members.',
  handler: rangeHandler({ kind: 'lex', isReverse: false }),
});

export const zrevrangebylex = sortedSetCommand({
  ...common,
  ...replaced('REV and BYLEX'),
  name: 'zrevrangebylex',
  syntax: `key max min ${limit} [XX@9.2.0]`,
  since: '2.8.9',
  summary:
    'Returns the elements of a sorted set of equal scores within a range of members, the last first.',
  handler: rangeHandler({ kind: 'lex', isReverse: true }),
});
