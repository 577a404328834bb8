import { lookUp } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { integerArgument, wrongArgumentCount } from '../../table/arguments.ts';
import { CommandError, syntaxError } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import { hashCommand, oneKey } from '../../table/definition.ts';
import { fieldEffects } from '../../table/effects.ts';
import { expireDueFields, fieldsOfPairs, hashAt, hashForWrite, setFields } from '../hash-at.ts';
import { fieldDeadline, fieldGrammar, fieldsRepeated, fieldTimes } from './field-arguments.ts';
import { expireField, fieldsExpired } from './hexpire.ts';

const exclusiveTimes = new CommandError(
  'ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified',
);
const exclusiveConditions = new CommandError(
  'ERR Only one of FXX or FNX arguments can be specified',
);
const missingTime = new CommandError('ERR missing expire time');
const wrongCount = wrongArgumentCount('hsetex');

interface SetexOptions {
  /** Alternating fields and values. */
  readonly pairs: readonly string[];
  /** The deadline in Unix milliseconds, or null to set none. */
  readonly deadlineMs: number | null;
  readonly keepDeadlines: boolean;
  /** Set the fields only when none (`fnx`) or all (`fxx`) of them exist. */
  readonly condition: 'fnx' | 'fxx' | null;
  /** Set the fields only when the key is missing (`nx`) or exists (`xx`). */
  readonly keyCondition: 'nx' | 'xx' | null;
}

/**
 * Reads `[NX | XX] [FNX | FXX] [EX time | PX time | EXAT time | PXAT time | KEEPTTL] FIELDS count
 * field value...`.
 */
function setexOptions(
  args: readonly string[],
  { nowMs, keyspace }: CommandContext,
  grammar: typeof fieldGrammar,
): SetexOptions {
  let pairs: readonly string[] | null = null;
  let deadlineMs: number | null = null;
  let keepDeadlines = false;
  let condition: SetexOptions['condition'] = null;
  let keyCondition: SetexOptions['keyCondition'] = null;
  for (let i = 2; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    const time = lookUp(fieldTimes, option);
    if (option === 'fields') {
      if (pairs !== null) throw fieldsRepeated;
      pairs = grammar.items(args, i, 2, wrongCount);
      i += 1 + pairs.length;
      continue;
    }
    if ((option === 'nx' || option === 'xx') && keyspace.revision >= revision.second) {
      if (keyCondition !== null && keyCondition !== option) throw syntaxError;
      keyCondition = option;
      continue;
    }
    if (option === 'fnx' || option === 'fxx') {
      if (condition !== null) throw exclusiveConditions;
      condition = option;
      continue;
    }
    if (time === undefined && option !== 'keepttl') throw grammar.unknown(args[i] as string);
    if (deadlineMs !== null || keepDeadlines) throw exclusiveTimes;
    if (time === undefined) keepDeadlines = true;
    else {
      const text = args[++i];
      if (text === undefined) throw missingTime;
      deadlineMs = fieldDeadline(integerArgument(text), time, nowMs, 'hsetex');
    }
  }
  if (pairs === null) throw wrongCount;
  return { pairs, deadlineMs, keepDeadlines, condition, keyCondition };
}

export const hsetex = hashCommand({
  name: 'hsetex',
  syntax:
    'key [key-condition(NX | XX)@9.0.0] [condition(FNX | FXX)] ' +
    '[expiration(EX seconds:integer | PX milliseconds:integer ' +
    '| EXAT unix-time-seconds:unix-time | PXAT unix-time-milliseconds:unix-time ' +
    '| KEEPTTL)] FIELDS fields{numfields:integer data{field value}...}',
  arity: -6,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'update'),
  since: '8.0.0',
  summary: 'Sets fields of a hash together with their time to live.',
  complexity: 'O(N) where N is the number of fields.',
  revisionOf: (args) => {
    const word = args.slice(2).find((one) => /^(?:nx|xx|fields)$/i.test(one));
    return word?.length === 2 ? revision.second : revision.first;
  },
  work: 'constant',
  handler: setex,
});

export function setex(
  context: CommandContext,
  args: readonly string[],
  reply: ReplySink,
  grammar = fieldGrammar,
): void {
  const { db, effects } = context;
  const key = args[1] as string;
  const { pairs, deadlineMs, keepDeadlines, condition, keyCondition } = setexOptions(
    args,
    context,
    grammar,
  );
  const found = hashAt(db, key);
  const fields = fieldsOfPairs(pairs, 0);
  const isRefused = (field: string) => (found?.has(field) === true) !== (condition === 'fxx');
  const isKeyRefused = keyCondition === (found === undefined ? 'xx' : 'nx');
  if (isKeyRefused || (condition !== null && fields.some(isRefused))) {
    expireDueFields(context, key, fields);
    // Redis replicas have got the deletion of expired fields already.
    effects?.replace();
    return reply.integer(0);
  }
  setFields(context, key, pairs, 0, keepDeadlines);
  db.notify('h', 'hset', key, fields);
  if (deadlineMs !== null) {
    const hash = hashForWrite(db, key);
    for (const field of fields) {
      if (hash?.has(field) === true) expireField(db, hash, field, deadlineMs);
    }
    const isOver = db.hasPassed(deadlineMs);
    const changes = { set: isOver ? [] : fields, deleted: isOver ? fields : [] };
    if (hash !== undefined) fieldsExpired(db, key, hash, changes);
  }
  effects?.replaceAll([['HSET', key, ...pairs], ...fieldEffects(db, key, fields)]);
  reply.integer(1);
}
