import type { Database } from '@kiwi/keyspace';
import { integerArgument } from '../../table/arguments.ts';
import { CommandError } from '../../table/command-error.ts';
import type { CommandHandler } from '../../table/command.ts';
import { hashCommand, oneKey } from '../../table/definition.ts';
import { fieldEffects } from '../../table/effects.ts';
import { hashAt, hashChanged, hashForWrite } from '../hash-at.ts';
import type { WritableHash } from '../hash-at.ts';
import { fieldDeadline, fieldGrammar, fieldsBlock, fieldsRepeated } from './field-arguments.ts';
import type { FieldTime } from './field-arguments.ts';

const noField = -2;
const conditionNotMet = 0;
const deadlineSet = 1;
const fieldDeleted = 2;

type Condition = 'nx' | 'xx' | 'gt' | 'lt';

export const countNotGreater = new CommandError(
  'ERR Parameter `numFields` should be greater than 0',
);
const fieldsMissing = new CommandError('ERR missing FIELDS argument');
const fieldsEmpty = new CommandError(
  'ERR FIELDS requires at least numfields and one field argument',
);
const severalConditions = new CommandError('ERR Multiple condition flags specified');

interface ExpireOptions {
  readonly condition: Condition | null;
  readonly fields: readonly string[];
}

/** The fields that a command gave a deadline, and those that it deleted. */
export interface ExpiredFields {
  readonly set: string[];
  readonly deleted: string[];
}

/** Reads the condition and the fields in any order. */
function expireOptions(args: readonly string[]): ExpireOptions {
  const conditions = new Set<Condition>();
  let fields: readonly string[] | null = null;
  for (let i = 3; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (isCondition(option)) conditions.add(option);
    else if (option !== 'fields') throw fieldGrammar.unknown(args[i] as string);
    else if (fields !== null) throw fieldsRepeated;
    else if (i + 2 >= args.length) throw fieldsEmpty;
    else {
      fields = fieldsBlock(args, i, 1, countNotGreater);
      i += 1 + fields.length;
    }
  }
  if (fields === null) throw fieldsMissing;
  if (conditions.size > 1) throw severalConditions;
  return { condition: [...conditions][0] ?? null, fields };
}

export function isCondition(text: string): text is Condition {
  return text === 'nx' || text === 'xx' || text === 'gt' || text === 'lt';
}

/** Whether a field with this deadline may get the new one. */
function allows(condition: Condition | null, currentMs: number | undefined, deadlineMs: number) {
  if (currentMs === undefined) return condition !== 'xx' && condition !== 'gt';
  if (condition === 'nx') return false;
  if (condition === 'gt') return deadlineMs > currentMs;
  return condition !== 'lt' || deadlineMs < currentMs;
}

/** Sets the deadline of an existing field. A deadline that has passed deletes the field. */
export function expireField(
  db: Database,
  hash: WritableHash,
  field: string,
  deadlineMs: number,
): 1 | 2 {
  if (!db.hasPassed(deadlineMs)) {
    hash.setDeadline(field, deadlineMs);
    db.countFieldTtl();
    return deadlineSet;
  }
  hash.delete(field);
  db.expiryCounts.fields++;
  return fieldDeleted;
}

/**
 * Updates the key after some of its fields got deadlines or were deleted because their deadline has
 * passed.
 */
export function fieldsExpired(
  db: Database,
  key: string,
  hash: WritableHash,
  { set, deleted }: ExpiredFields,
): void {
  if (deleted.length > 0) db.notify('h', 'hdel', key, deleted);
  if (set.length > 0) db.notify('h', 'hexpire', key, set);
  hashChanged(db, key, hash);
}

export function expireHandler(name: string, readOptions = expireOptions): CommandHandler {
  const time: FieldTime = { unitMs: name[1] === 'p' ? 1 : 1000, relative: !name.endsWith('at') };
  return ({ db, nowMs, effects }, args, reply) => {
    const key = args[1] as string;
    const found = hashAt(db, key);
    const deadlineMs = fieldDeadline(integerArgument(args[2] as string), time, nowMs, name);
    const { condition, fields } = readOptions(args);
    const hash = found === undefined ? undefined : hashForWrite(db, key);
    const changes: ExpiredFields = { set: [], deleted: [] };
    reply.array(fields.length);
    for (const field of fields) {
      if (found === undefined || hash === undefined || !found.has(field)) reply.integer(noField);
      else if (!allows(condition, found.deadlineOf(field), deadlineMs)) {
        reply.integer(conditionNotMet);
      } else {
        const outcome = expireField(db, hash, field, deadlineMs);
        if (outcome === deadlineSet) changes.set.push(field);
        else changes.deleted.push(field);
        reply.integer(outcome);
      }
    }
    if (hash !== undefined) fieldsExpired(db, key, hash, changes);
    effects?.replaceAll(fieldEffects(db, key, fields));
  };
}

const common = {
  arity: -6,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'update'),
  since: '7.4.0',
  complexity: 'O(N) where N is the number of fields.',
  work: 'constant',
} as const;

export const hexpire = hashCommand({
  ...common,
  name: 'hexpire',
  syntax:
    'key seconds:integer [condition(NX | XX | GT | LT)] FIELDS fields{numfields:integer field...}',
  summary: 'Sets the time to live of fields of a hash in seconds.',
  handler: expireHandler('hexpire'),
});

export const hpexpire = hashCommand({
  ...common,
  name: 'hpexpire',
  syntax:
    'key milliseconds:integer [condition(NX | XX | GT | LT)] FIELDS fields{numfields:integer field...}',
  summary: 'Sets the time to live of fields of a hash in milliseconds.',
  handler: expireHandler('hpexpire'),
});

export const hexpireat = hashCommand({
  ...common,
  name: 'hexpireat',
  syntax:
    'key unix-time-seconds:unix-time [condition(NX | XX | GT | LT)] FIELDS fields{numfields:integer field...}',
  summary: 'Sets the Unix time in seconds at which fields of a hash expire.',
  handler: expireHandler('hexpireat'),
});

export const hpexpireat = hashCommand({
  ...common,
  name: 'hpexpireat',
  syntax:
    'key unix-time-milliseconds:unix-time [condition(NX | XX | GT | LT)] ' +
    'FIELDS fields{numfields:integer field...}',
  summary: 'Sets the Unix time in milliseconds at which fields of a hash expire.',
  handler: expireHandler('hpexpireat'),
});
