import { lookUp, NameSet } from '@kiwi/datatypes';
import type { ReadonlyHashValue } from '@kiwi/datatypes';
import { revision, wholeValueBytesMax } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { checkFieldValues } from '../../limits/gathering.ts';
import { stringOverheadBytes } from '../../limits/reserving.ts';
import { obeysSizeLimits, tooManyElements } from '../../limits/size-budget.ts';
import { integerArgument, wrongArgumentCount } from '../../table/arguments.ts';
import { CommandError } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import { hashCommand, keyAt, oneKey } from '../../table/definition.ts';
import { fieldEffects } from '../../table/effects.ts';
import { expireDueFields, hashAt, hashChanged, hashForWrite } from '../hash-at.ts';
import {
  fieldDeadline,
  fieldGrammar,
  fieldsClause,
  fieldsRepeated,
  fieldTimes,
} from './field-arguments.ts';
import { expireField, fieldsExpired } from './hexpire.ts';
import type { ExpiredFields } from './hexpire.ts';

const exclusive = new CommandError(
  'ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified',
);
const missingTime = new CommandError('ERR missing expire time');
const wrongCount = wrongArgumentCount('hgetex');

interface GetexOptions {
  readonly fields: readonly string[];
  /** The deadline in Unix milliseconds, or null to set none. */
  readonly deadlineMs: number | null;
  readonly persist: boolean;
}

/** Reads `[EX time | PX time | EXAT time | PXAT time | PERSIST] FIELDS count field...`. */
function getexOptions(
  args: readonly string[],
  { nowMs }: CommandContext,
  grammar: typeof fieldGrammar,
): GetexOptions {
  let fields: readonly string[] | null = null;
  let deadlineMs: number | null = null;
  let persist = false;
  for (let i = 2; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    const time = lookUp(fieldTimes, option);
    if (option === 'fields') {
      if (fields !== null) throw fieldsRepeated;
      fields = grammar.items(args, i, 1, wrongCount);
      i += 1 + fields.length;
      continue;
    }
    if (time === undefined && option !== 'persist') throw grammar.unknown(args[i] as string);
    if (deadlineMs !== null || persist) throw exclusive;
    if (time === undefined) persist = true;
    else {
      const text = args[++i];
      if (text === undefined) throw missingTime;
      deadlineMs = fieldDeadline(integerArgument(text), time, nowMs, 'hgetex');
    }
  }
  if (fields === null) throw wrongCount;
  return { fields, deadlineMs, persist };
}

/**
 * Throws if the values of these fields would not fit into a reply. It reads none of them. The last
 * one may exceed the limit, so one always fits.
 *
 * @param isDeleting whether a field that is named again has no value any more
 */
function checkReplySize(
  context: CommandContext,
  key: string,
  hash: ReadonlyHashValue | undefined,
  fields: readonly string[],
  isDeleting: boolean,
): void {
  if (hash === undefined || context.keyspace.revision < revision.fifth) return;
  const bytesMax = fields.length * (hash.peaks.elementBytes + stringOverheadBytes);
  if (bytesMax <= wholeValueBytesMax || !obeysSizeLimits(context)) return;
  let bytes = 0;
  for (const field of isDeleting ? new NameSet(fields) : fields) {
    const length = hash.lengthOf(field);
    if (length === undefined) continue;
    if (bytes > wholeValueBytesMax) throw new CommandError(tooManyElements(key));
    bytes += length + stringOverheadBytes;
  }
}

export const hgetex = hashCommand({
  name: 'hgetex',
  syntax:
    'key [expiration(EX seconds:integer | PX milliseconds:integer ' +
    '| EXAT unix-time-seconds:unix-time | PXAT unix-time-milliseconds:unix-time ' +
    '| PERSIST)] FIELDS fields{numfields:integer field...}',
  arity: -5,
  flags: ['write', 'fast'],
  keys: [{ ...keyAt(1, 'RW', 'access', 'update'), notes: 'Setting a TTL counts as a write.' }],
  since: '8.0.0',
  summary: 'Returns fields of a hash and sets, changes or removes their time to live.',
  complexity: 'O(N) where N is the number of fields.',
  work: 'constant',
  handler: getex,
});

export function getex(
  context: CommandContext,
  args: readonly string[],
  reply: ReplySink,
  grammar = fieldGrammar,
): void {
  const { db, effects } = context;
  const key = args[1] as string;
  const found = hashAt(db, key);
  const { fields, deadlineMs, persist } = getexOptions(args, context, grammar);
  const isDeleting = db.hasPassed(deadlineMs ?? Infinity);
  checkReplySize(context, key, found, fields, isDeleting);
  if (!isDeleting) checkFieldValues(context, found, fields);
  expireDueFields(context, key, fields);
  const isRead = deadlineMs === null && !persist;
  const hash = found === undefined || isRead ? undefined : hashForWrite(db, key);
  const changes: ExpiredFields = { set: [], deleted: [] };
  const persisted: string[] = [];
  reply.array(fields.length);
  for (const field of fields) {
    const value = found?.get(field);
    reply.bulkOrNull(value);
    if (value === undefined || hash === undefined) continue;
    if (deadlineMs === null) {
      if (hash.clearDeadline(field)) persisted.push(field);
    } else if (expireField(db, hash, field, deadlineMs) === 1) changes.set.push(field);
    else changes.deleted.push(field);
  }
  if (persisted.length > 0) db.notify('h', 'hpersist', key, persisted);
  if (hash !== undefined) fieldsExpired(db, key, hash, changes);
  if (persist) effects?.replace(['HPERSIST', key, 'FIELDS', String(fields.length), ...fields]);
  else effects?.replaceAll(fieldEffects(db, key, fields));
}

export const hgetdel = hashCommand({
  name: 'hgetdel',
  syntax: 'key FIELDS fields{numfields:integer field...}',
  arity: -5,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'access', 'delete'),
  since: '8.0.0',
  summary: 'Returns fields of a hash and deletes them.',
  complexity: 'O(N) where N is the number of fields.',
  work: 'constant',
  handler: (context, args, reply) => {
    const { db, effects } = context;
    const key = args[1] as string;
    const found = hashAt(db, key);
    const fields = fieldsClause(args, 2);
    checkReplySize(context, key, found, fields, true);
    expireDueFields(context, key, fields);
    const hash = found === undefined ? undefined : hashForWrite(db, key);
    const deleted: string[] = [];
    reply.array(fields.length);
    for (const field of fields) {
      const value = found?.get(field);
      reply.bulkOrNull(value);
      if (value !== undefined && hash?.delete(field) === true) deleted.push(field);
    }
    if (deleted.length > 0) db.notify('h', 'hdel', key, deleted);
    if (hash !== undefined) hashChanged(db, key, hash);
    effects?.replace(['HDEL', key, ...fields]);
  },
});
