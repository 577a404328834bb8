import { compareStreamIds, longestRetention, recordsMax, xxh128 } from '@kiwi/datatypes';
import type { ReadonlyStreamValue, Retention, StreamValue } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Database, Keyspace } from '@kiwi/keyspace';
import { integerArgument } from '../../table/arguments.ts';
import { CommandError, noSuchKey, syntaxError } from '../../table/command-error.ts';
import { oneKey } from '../../table/definition.ts';
import { idArgument } from '../id-arguments.ts';
import { streamAt, streamForWrite } from '../stream-at.ts';
import { streamCommand } from '../stream-command.ts';

/**
 * The name that IDMPAUTO gives a message: 16 bytes that depend on its fields and values, but not on
 * their order. It equals Redis's, so that a producer's retry is recognised after a migration.
 * @param from the position of the first field
 */
export function messageNameOf(args: readonly string[], from: number): string {
  const sum = { low: 0n, high: 0n };
  const parity = { low: 0n, high: 0n };
  for (let i = from; i < args.length; i += 2) {
    const { low, high } = xxh128(pairBytes(args[i] as string, args[i + 1] as string));
    sum.low += low;
    sum.high += high;
    parity.low ^= low;
    parity.high ^= high;
  }
  const name = Buffer.alloc(16);
  name.writeBigUInt64LE(mixed(sum.low, parity.high), 0);
  name.writeBigUInt64LE(mixed(sum.high, parity.low), 8);
  return name.toString('latin1');
}

/** The field's length stands between the field and its value. */
function pairBytes(field: string, value: string): Buffer {
  const bytes = Buffer.alloc(field.length + 8 + value.length);
  bytes.write(field, 'latin1');
  bytes.writeUInt32LE(field.length, field.length);
  bytes.write(value, field.length + 8, 'latin1');
  return bytes;
}

function mixed(sum: bigint, parity: bigint): bigint {
  return BigInt.asUintN(64, sum ^ ((parity << 1n) | (parity >> 63n)));
}

const tooManyRecords = new CommandError(
  `ERR The stream already remembers ${recordsMax} idempotent messages. Lower its IDMP-DURATION or IDMP-MAXSIZE`,
);

/**
 * Whether the running command comes from a Redis that has executed it. That Redis has already
 * decided whether a message is new, by its own clock.
 */
export function isReplicated(keyspace: Keyspace): boolean {
  return keyspace.clock.keepsExpired;
}

/** Throws unless the stream can take another record. */
export function makeRoomForRecord(
  db: Database,
  key: string,
  { producers }: ReadonlyStreamValue,
  nowMs: number,
): void {
  if (producers === null || producers.size < recordsMax) return;
  if (!producers.hasExpired(nowMs)) throw tooManyRecords;
  streamForWrite(db, key)?.producers?.removeExpired(nowMs);
}

const noSetting = new CommandError('ERR At least one parameter must be specified');

const settings = [
  { name: 'IDMP-DURATION', field: 'seconds', unit: 'seconds' },
  { name: 'IDMP-MAXSIZE', field: 'recordsPerProducer', unit: 'entries' },
] as const;

function retentionArguments(args: readonly string[]): Partial<Retention> {
  if (args.length === 2) throw noSetting;
  const given: Partial<Record<keyof Retention, number>> = {};
  for (let at = 2; at < args.length; at += 2) {
    const word = (args[at] as string).toLowerCase();
    const setting = settings.find(({ name }) => name.toLowerCase() === word);
    const text = args[at + 1];
    if (setting === undefined || text === undefined) throw syntaxError;
    const { name, field, unit } = setting;
    if (field in given) throw new CommandError(`ERR ${name} specified multiple times`);
    const value = Number(integerArgument(text));
    const max = longestRetention[field];
    if (value < 1 || value > max) {
      throw new CommandError(`ERR ${name} must be between 1 and ${max} ${unit}`);
    }
    given[field] = value;
  }
  return given;
}

export const xcfgset = streamCommand({
  name: 'xcfgset',
  syntax: 'key [IDMP-DURATION idmp-duration:integer] [IDMP-MAXSIZE idmp-maxsize:integer]',
  arity: -2,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'update'),
  since: '8.6.0',
  revision: revision.second,
  summary: 'Sets how long and how many messages of each idempotent producer a stream remembers.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db, effects }, args, reply) => {
    const key = args[1] as string;
    if (streamAt(db, key) === undefined) throw noSuchKey;
    const given = retentionArguments(args);
    const producers = (streamForWrite(db, key) as StreamValue).producersOrNew();
    producers.retain({ ...producers.retention, ...given });
    // A replica may be older than Redis 8.6.
    effects?.replace();
    reply.ok();
  },
});

const emptyProducer = new CommandError('ERR producer ID must be non-empty');
const emptyMessage = new CommandError('ERR idempotent ID must be non-empty');
const noSuchEntry = new CommandError('ERR No such message in stream');
const otherEntry = new CommandError(
  'ERR IID already exists for this producer with a different stream ID',
);

export const xidmprecord = streamCommand({
  name: 'xidmprecord',
  syntax: 'key pid iid stream-id',
  arity: 5,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'update'),
  since: '8.6.2',
  revision: revision.second,
  summary: 'Records an entry as a message of an idempotent producer. Redis uses it in its files.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db, keyspace, nowMs, effects }, args, reply) => {
    const [, key = '', producer = '', message = '', idText = ''] = args;
    const id = idArgument(idText);
    if (producer === '') throw emptyProducer;
    if (message === '') throw emptyMessage;
    const stream = streamAt(db, key);
    if (stream === undefined) throw noSuchKey;
    const known = stream.producers?.find(producer, message, nowMs) ?? null;
    const isKnown = known !== null && compareStreamIds(known, id) === 0;
    if (!isReplicated(keyspace)) {
      if (!stream.has(id)) throw noSuchEntry;
      if (known !== null && !isKnown) throw otherEntry;
    }
    if (!isKnown) {
      makeRoomForRecord(db, key, stream, nowMs);
      const producers = (streamForWrite(db, key) as StreamValue).producersOrNew();
      producers.removeExpired(nowMs);
      producers.record(producer, message, id);
    }
    // A replica may be older than Redis 8.6.
    effects?.replace();
    reply.ok();
  },
});
