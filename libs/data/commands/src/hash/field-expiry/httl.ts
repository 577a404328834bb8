import type { CommandHandler } from '../../table/command.ts';
import { hashCommand, oneKey } from '../../table/definition.ts';
import { hashAt, hashChanged, hashForWrite } from '../hash-at.ts';
import { fieldsClause } from './field-arguments.ts';

const noField = -2;
const noDeadline = -1;

/**
 * Replies for each field with the result of `measure`, with -1 for a field without a deadline, and
 * with -2 for a missing field.
 */
function deadlineReader(measure: (deadlineMs: number, nowMs: number) => number): CommandHandler {
  return ({ db, nowMs }, args, reply) => {
    const hash = hashAt(db, args[1] as string);
    const fields = fieldsClause(args, 2);
    reply.array(fields.length);
    for (const field of fields) {
      const deadlineMs = hash?.deadlineOf(field);
      if (deadlineMs !== undefined) reply.integer(measure(deadlineMs, nowMs));
      else reply.integer(hash?.has(field) === true ? noDeadline : noField);
    }
  };
}

/** Rounded up, as Redis does for fields. For keys it rounds to the nearest second. */
function seconds(ms: number): number {
  return Math.ceil(ms / 1000);
}

const common = {
  syntax: 'key FIELDS fields{numfields:integer field...}',
  arity: -5,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO', 'access'),
  since: '7.4.0',
  complexity: 'O(N) where N is the number of fields.',
  work: 'constant',
} as const;

export const httl = hashCommand({
  ...common,
  name: 'httl',
  summary: 'Returns the time to live of fields of a hash in seconds.',
  tips: ['nondeterministic_output'],
  handler: deadlineReader((deadlineMs, nowMs) => seconds(deadlineMs - nowMs)),
});

export const hpttl = hashCommand({
  ...common,
  name: 'hpttl',
  summary: 'Returns the time to live of fields of a hash in milliseconds.',
  tips: ['nondeterministic_output'],
  handler: deadlineReader((deadlineMs, nowMs) => deadlineMs - nowMs),
});

export const hexpiretime = hashCommand({
  ...common,
  name: 'hexpiretime',
  summary: 'Returns the Unix time in seconds at which fields of a hash expire.',
  handler: deadlineReader((deadlineMs) => seconds(deadlineMs)),
});

export const hpexpiretime = hashCommand({
  ...common,
  name: 'hpexpiretime',
  summary: 'Returns the Unix time in milliseconds at which fields of a hash expire.',
  handler: deadlineReader((deadlineMs) => deadlineMs),
});

export const hpersist = hashCommand({
  ...common,
  name: 'hpersist',
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'update'),
  summary: 'Removes the time to live of fields of a hash.',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const found = hashAt(db, key);
    const fields = fieldsClause(args, 2);
    const hash = found === undefined ? undefined : hashForWrite(db, key);
    const persisted: string[] = [];
    reply.array(fields.length);
    for (const field of fields) {
      const isPersisted = found?.has(field) === true && hash?.clearDeadline(field) === true;
      if (isPersisted) persisted.push(field);
      if (found?.has(field) !== true) reply.integer(noField);
      else reply.integer(isPersisted ? 1 : noDeadline);
    }
    if (persisted.length > 0) db.notify('h', 'hpersist', key, persisted);
    if (hash !== undefined) hashChanged(db, key, hash);
  },
});
