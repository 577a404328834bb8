import { SortedSetValue } from '@kiwi/datatypes';
import type { ScoredMember } from '@kiwi/datatypes';
import { checkWork } from '../../limits/work-limit.ts';
import { perElement, perElementOfSmallest } from '../../limits/work.ts';
import type { CommandContext } from '../../table/command-context.ts';
import type { KeySpec } from '../../table/command-info.ts';
import type { DataCommand, Work } from '../../table/command.ts';
import { keyAt, sortedSetCommand } from '../../table/definition.ts';
import { beginElements } from '../score-reply.ts';
import { storeEffects, storeSortedSet } from '../sorted-set-at.ts';
import { algebraRequest, revisionOfAlgebra } from './algebra-arguments.ts';
import type { AlgebraForm, AlgebraRequest } from './algebra-arguments.ts';
import {
  difference,
  intersection,
  intersectionSize,
  repeatedIntersectionWork,
  repeatedUnionWork,
  union,
} from './combine.ts';
import type { Emit } from './combine.ts';

type Operation = (request: AlgebraRequest, emit: Emit) => void;

const inputKeys: KeySpec = { type: 'keynum', count: 1, first: 2, step: 1, flags: ['RO', 'access'] };
const storeKeys: readonly KeySpec[] = [
  keyAt(1, 'OW', 'update'),
  { type: 'keynum', count: 2, first: 3, step: 1, flags: ['RO', 'access'] },
];
const weighing =
  ' [WEIGHTS weight:integer...] [AGGREGATE aggregate(SUM | MIN | MAX | COUNT@8.8.0)]';

/** What AGGREGATE COUNT adds to a command whose `numkeys` is argument `first`. */
function counting(first: number): Pick<DataCommand, 'history' | 'revisionOf'> {
  return {
    history: [['8.8.0', 'Accepts AGGREGATE COUNT.']],
    revisionOf: (args) => revisionOfAlgebra(args, first),
  };
}

function formOf(name: string, isWeighted: boolean, returnsElements: boolean): AlgebraForm {
  return { name, isWeighted, returnsElements, isCount: false };
}

/** What the two commands of an operation share. */
interface Algebra {
  readonly operation: Operation;
  /** The work for keys that are named again, if they cause any. */
  readonly repeatedWork?: (request: AlgebraRequest) => number;
  readonly isWeighted: boolean;
  /** What the result holds, as the end of a sentence. */
  readonly result: string;
  readonly complexity: string;
}

function combine(
  context: CommandContext,
  algebra: Algebra,
  request: AlgebraRequest,
  emit: Emit,
): void {
  checkWork(context, algebra.repeatedWork?.(request) ?? 0, 'Name each key once, and use WEIGHTS.');
  algebra.operation(request, emit);
}

function answering(name: string, algebra: Algebra, work: Work): DataCommand {
  const { isWeighted, complexity } = algebra;
  const form = formOf(name, isWeighted, true);
  return sortedSetCommand({
    name,
    syntax: `numkeys:integer key...${isWeighted ? weighing : ''} [WITHSCORES]`,
    ...(isWeighted && counting(1)),
    arity: -3,
    flags: ['readonly', 'movablekeys'],
    keys: [inputKeys],
    since: '6.2.0',
    summary: `Returns ${algebra.result}`,
    complexity,
    work,
    handler: (context, args, reply) => {
      const request = algebraRequest(context, args, 1, form);
      const result = new SortedSetValue();
      combine(context, algebra, request, (member, score) => result.set(member, score));
      const { withScores } = request;
      result.writeRange(0, result.size, false, beginElements(reply, result.size, withScores));
    },
  });
}

function storing(name: string, algebra: Algebra, since: string, work: Work): DataCommand {
  const { isWeighted, complexity } = algebra;
  const form = formOf(name, isWeighted, false);
  return sortedSetCommand({
    name,
    syntax: `destination:key#0 numkeys:integer key#1...${isWeighted ? weighing : ''}`,
    ...(isWeighted && counting(2)),
    arity: -4,
    flags: ['write', 'denyoom', 'movablekeys'],
    keys: storeKeys,
    since,
    summary: `Stores ${algebra.result}`,
    complexity,
    work,
    handler: (context, args, reply) => {
      const { db, effects } = context;
      const request = algebraRequest(context, args, 2, form);
      const result: ScoredMember[] = [];
      combine(context, algebra, request, (member, score) => result.push([member, score]));
      reply.integer(storeSortedSet(context, args[1] as string, result, name));
      if (request.aggregate === 'count') effects?.replaceAll(storeEffects(db, args[1] as string));
    },
  });
}

const ofAll: Algebra = {
  operation: union,
  repeatedWork: repeatedUnionWork,
  isWeighted: true,
  result: 'the members of several sorted sets, with scores made of theirs.',
  complexity:
    'O(N + M*log M) where N is the number of elements of all inputs and M that of the result.',
};
const ofEach: Algebra = {
  operation: intersection,
  repeatedWork: repeatedIntersectionWork,
  isWeighted: true,
  result: 'the members that several sorted sets have in common, with scores made of theirs.',
  complexity:
    'O(N*K + M*log M) where N is the size of the smallest input, K the number of inputs and M the size of the result.',
};
const ofFirst: Algebra = {
  operation: difference,
  isWeighted: false,
  result: 'the elements of a sorted set whose members are in none of the others.',
  complexity:
    'O(N + M*log M) where N is the number of elements of all inputs and M that of the result.',
};

export const zunion = answering('zunion', ofAll, perElement(60));
export const zinter = answering('zinter', ofEach, perElementOfSmallest(60));
export const zdiff = answering('zdiff', ofFirst, perElement(60));

export const zunionstore = storing('zunionstore', ofAll, '2.0.0', perElement(80));
export const zinterstore = storing('zinterstore', ofEach, '2.0.0', perElementOfSmallest(80));
export const zdiffstore = storing('zdiffstore', ofFirst, '6.2.0', perElement(80));

const countForm: AlgebraForm = {
  name: 'zintercard',
  isWeighted: false,
  returnsElements: false,
  isCount: true,
};

export const zintercard = sortedSetCommand({
  name: 'zintercard',
  syntax: 'numkeys:integer key... [LIMIT limit:integer]',
  arity: -3,
  flags: ['readonly', 'movablekeys'],
  keys: [inputKeys],
  since: '7.0.0',
  summary: 'Counts the members that several sorted sets have in common.',
  complexity: 'O(N*K) where N is the size of the smallest input and K the number of inputs.',
  work: perElementOfSmallest(20),
  handler: (context, args, reply) => {
    reply.integer(intersectionSize(algebraRequest(context, args, 1, countForm)));
  },
});
