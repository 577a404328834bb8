import { jsonBytesMax } from '@kiwi/datatypes';
import { revision, typeOf, wholeValueBytesMax } from '@kiwi/keyspace';
import type { Value } from '@kiwi/keyspace';
import {
  deserialize,
  inspectedBytesOf,
  jsonBytesInPayload,
  MalformedPayload,
  portablePayload,
  revisionOfPayload,
  serialize,
  serializeForRedis7,
} from '@kiwi/rdb';
import { tooMuchMemory } from '../../json/json-memory.ts';
import { units } from '../../json/json-work.ts';
import { holdingAll } from '../../limits/huge-value-checks.ts';
import { refusalOfParsing } from '../../limits/parsed-arguments.ts';
import {
  needMemory,
  reservedBytesOf,
  reserveResult,
  WorkingMemory,
} from '../../limits/reserving.ts';
import { perElement } from '../../limits/work.ts';
import { bytesOf, isString } from '../../string/string-value.ts';
import { integerArgument } from '../../table/arguments.ts';
import { CommandError, syntaxError } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import { genericCommand, oneKey } from '../../table/definition.ts';

/** A payload is written, sealed and turned into a string, all outside the heap. */
const payloadCopies = 3;

export const dump = genericCommand({
  name: 'dump',
  syntax: 'key',
  arity: 2,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '2.6.0',
  summary: 'Serializes a value in the format of Redis, for RESTORE.',
  complexity: 'O(N) where N is the size of the value.',
  tips: ['nondeterministic_output'],
  work: perElement(8),
  sizeCheck: holdingAll,
  handler: (context, args, reply) => {
    const value = context.db.lookup(args[1] as string);
    if (value === undefined) return reply.null();
    const bytes = isString(value) ? bytesOf(value) : reservedBytesOf(value);
    needMemory(context, payloadCopies * bytes, false);
    // The nodes of a stream are gathered on the heap, because their number comes first.
    if (typeOf(value) === 'stream') needMemory(context, bytes);
    reply.bulk(serialize(value, context.keyspace.revision));
  },
});

const busyKey = new CommandError('BUSYKEY Target key name already exists.');
const invalidTtl = new CommandError('ERR Invalid TTL value, must be >= 0');
const invalidIdleTime = new CommandError('ERR Invalid IDLETIME value, must be >= 0');
const invalidFrequency = new CommandError('ERR Invalid FREQ value, must be >= 0 and <= 255');
const wrongChecksum = new CommandError('ERR DUMP payload version or checksum are wrong');
const badFormat = new CommandError('ERR Bad data format');

interface RestoreOptions {
  readonly replace: boolean;
  /** The time to live is an absolute Unix time. */
  readonly isAbsolute: boolean;
  readonly idleMs: number | null;
  readonly frequency: number | null;
}

/**
 * Reads `[REPLACE] [ABSTTL] [IDLETIME seconds | FREQ frequency]`. The last two have an effect only
 * if the eviction policy needs them.
 */
function restoreOptions(args: readonly string[]): RestoreOptions {
  let replace = false;
  let isAbsolute = false;
  let idleMs: number | null = null;
  let frequency: number | null = null;
  for (let i = 4; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    const hasValue = i + 1 < args.length;
    if (option === 'replace') replace = true;
    else if (option === 'absttl') isAbsolute = true;
    else if (option === 'idletime' && hasValue && frequency === null) {
      idleMs = 1000 * Number(integerArgument(args[++i] as string));
      if (idleMs < 0) throw invalidIdleTime;
    } else if (option === 'freq' && hasValue && idleMs === null) {
      frequency = Number(integerArgument(args[++i] as string));
      if (frequency < 0 || frequency > 255) throw invalidFrequency;
    } else throw syntaxError;
  }
  return { replace, isAbsolute, idleMs, frequency };
}

/** Throws Redis's errors for an invalid payload. */
function valueOf(context: CommandContext, payload: string): Value {
  const memory = new WorkingMemory(context);
  try {
    const value = deserialize(payload, context.keyspace.revision, (bytes) => memory.hold(bytes));
    if (value === null) throw wrongChecksum;
    return value;
  } catch (error) {
    throw error instanceof MalformedPayload ? badFormat : error;
  }
}

/**
 * A short payload can hold a huge JSON document. A client's may have any size that a document can
 * have, so that a migration loses nothing; its node checks for room. Nobody checks a script's.
 */
function checkDocument(context: CommandContext, payload: string): void {
  if (context.keyspace.revision < revision.fourth) return;
  needMemory(context, inspectedBytesOf(payload));
  const bytes = jsonBytesInPayload(payload, true);
  if (bytes > jsonBytesMax) throw badFormat;
  if (context.unpaidWork !== undefined) {
    context.unpaidWork += units.growth(bytes);
    if (bytes > wholeValueBytesMax) throw tooMuchMemory;
  }
  needMemory(context, bytes);
  if (bytes > 0) context.keyspace.disk?.makeRoom(bytes);
}

export const restore = genericCommand({
  name: 'restore',
  syntax:
    'key ttl:integer serialized-value [REPLACE@3.0.0] [ABSTTL@5.0.0] ' +
    '[IDLETIME seconds:integer@5.0.0] [FREQ frequency:integer@5.0.0]',
  history: [
    ['3.0.0', 'Accepts REPLACE.'],
    ['5.0.0', 'Accepts ABSTTL.'],
    ['5.0.0', 'Accepts IDLETIME and FREQ.'],
  ],
  arity: -4,
  flags: ['write', 'denyoom'],
  categories: ['keyspace', 'write', 'slow', 'dangerous'],
  keys: oneKey('OW', 'update'),
  since: '2.6.0',
  summary: 'Creates a key from a value serialized by DUMP.',
  complexity: 'O(N) where N is the size of the value.',
  checkOnArrival: (args, memory, runsHere) =>
    refusalOfParsing(memory, inspectedBytesOf(args[3] as string)) ??
    refusalOfParsing(memory, runsHere ? jsonBytesInPayload(args[3] as string, false) : 0),
  portableArgs(args) {
    const payload = portablePayload(args[3] as string);
    return payload === null ? null : args.with(3, payload);
  },
  revisionOf: (args) => revisionOfPayload(args[3] ?? ''),
  work: 'constant',
  handler: (context, args, reply) => {
    const { db, nowMs, effects } = context;
    const key = args[1] as string;
    const { replace, isAbsolute, idleMs, frequency } = restoreOptions(args);
    if (!replace && db.has(key)) throw busyKey;
    const ttl = Number(integerArgument(args[2] as string));
    if (ttl < 0) throw invalidTtl;
    checkDocument(context, args[3] as string);
    const value = valueOf(context, args[3] as string);
    reserveResult(context, key, value);
    const deadlineMs = ttl === 0 || isAbsolute ? ttl : ttl + nowMs;
    const former = db.typeForEvents(key);
    const isReplaced = db.delete(key);
    if (ttl === 0 || !db.hasPassed(deadlineMs)) {
      if (ttl === 0) db.put(key, value);
      else db.putUntil(key, value, deadlineMs);
      db.countFieldTtlsOf(value);
      if (idleMs !== null) db.accesses.setIdleMs(key, idleMs);
      if (frequency !== null) db.accesses.setFrequency(key, frequency);
      db.notify('g', 'restore', key);
      db.notifyOverwritten(key, former);
      // Another server may not read the client's payload, which can have any version.
      const options = ['REPLACE', 'ABSTTL'];
      effects?.replace(['RESTORE', key, String(deadlineMs), serializeForRedis7(value), ...options]);
    } else {
      if (isReplaced) db.notify('g', 'del', key);
      db.expiryCounts.keys++;
      effects?.replace(['DEL', key]);
    }
    reply.ok();
  },
});
