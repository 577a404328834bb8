import { countedPage, HashValue, VisibleHash } from '@kiwi/datatypes';
import type { ReadonlyHashValue } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { checkDraws, checkFieldValues, fittingPage } from '../limits/gathering.ts';
import {
  beginPage,
  honoursCount,
  scanCursor,
  scanOptions,
} from '../generic/iteration/scan-arguments.ts';
import { chargeScript, checkRepeatedBytes } from '../limits/work-limit.ts';
import { perPage } from '../limits/work.ts';
import { distinctPositions, randomCount, randomPositions } from '../random/random-picks.ts';
import type { RandomCount } from '../random/random-picks.ts';
import { integerArgument } from '../table/arguments.ts';
import { syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { hashCommand, oneKey } from '../table/definition.ts';
import { ElementReply } from '../table/element-reply.ts';
import { lengthReader } from '../table/length-reader.ts';
import { hashAt } from './hash-at.ts';

const ofOneField = {
  syntax: 'key field',
  arity: 3,
  flags: ['readonly', 'fast'],
  complexity: 'O(1)',
  work: 'constant',
} as const;

function writeValue(reply: ReplySink, hash: ReadonlyHashValue | undefined, field: string): void {
  if (hash?.writeValue(field, new ElementReply(reply)) !== true) reply.null();
}

export const hget = hashCommand({
  ...ofOneField,
  name: 'hget',
  keys: oneKey('RO', 'access'),
  since: '2.0.0',
  summary: 'Returns the value of a field of a hash.',
  handler: ({ db }, args, reply) => {
    writeValue(reply, hashAt(db, args[1] as string), args[2] as string);
  },
});

export const hmget = hashCommand({
  name: 'hmget',
  syntax: 'key field...',
  arity: -3,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO', 'access'),
  since: '2.0.0',
  summary: 'Returns the values of several fields of a hash.',
  complexity: 'O(N) where N is the number of fields asked for.',
  work: 'constant',
  handler: (context, args, reply) => {
    const hash = hashAt(context.db, args[1] as string);
    checkFieldValues(context, hash, args, 2);
    reply.array(args.length - 2);
    for (let i = 2; i < args.length; i++) writeValue(reply, hash, args[i] as string);
  },
});

export const hexists = hashCommand({
  ...ofOneField,
  name: 'hexists',
  keys: oneKey('RO'),
  since: '2.0.0',
  summary: 'Returns whether a hash has a field.',
  handler: ({ db }, args, reply) => {
    reply.integer(hashAt(db, args[1] as string)?.has(args[2] as string) === true ? 1 : 0);
  },
});

export const hstrlen = hashCommand({
  ...ofOneField,
  name: 'hstrlen',
  keys: oneKey('RO'),
  since: '3.2.0',
  summary: 'Returns the length of the value of a field of a hash in bytes.',
  handler: ({ db }, args, reply) => {
    reply.integer(hashAt(db, args[1] as string)?.lengthOf(args[2] as string) ?? 0);
  },
});

const unitsPerExpiredField = 10;

/** Works like {@link hashAt} for a command that passes over expired fields to find others. */
function listedHashAt(context: CommandContext, key: string): ReadonlyHashValue | undefined {
  const hash = hashAt(context.db, key);
  if (hash instanceof VisibleHash) {
    chargeScript(context, unitsPerExpiredField * hash.dueCount(context.keyspace.clock.nowMs));
  }
  return hash;
}

const ofAllFields = {
  syntax: 'key',
  arity: 2,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '2.0.0',
  complexity: 'O(N) where N is the number of fields.',
  tips: ['nondeterministic_output_order'],
  work: 'constant',
  prefetch: 'wholeValues',
} as const;

export const hgetall = hashCommand({
  ...ofAllFields,
  name: 'hgetall',
  summary: 'Returns all fields and values of a hash.',
  handler: (context, args, reply) => {
    const hash = listedHashAt(context, args[1] as string);
    reply.map(hash?.size ?? 0);
    hash?.writeAll('both', new ElementReply(reply));
  },
});

export const hkeys = hashCommand({
  ...ofAllFields,
  name: 'hkeys',
  summary: 'Returns all fields of a hash.',
  handler: (context, args, reply) => {
    const hash = listedHashAt(context, args[1] as string);
    reply.array(hash?.size ?? 0);
    hash?.writeAll('fields', new ElementReply(reply));
  },
});

export const hvals = hashCommand({
  ...ofAllFields,
  name: 'hvals',
  summary: 'Returns all values of a hash.',
  handler: (context, args, reply) => {
    const hash = listedHashAt(context, args[1] as string);
    reply.array(hash?.size ?? 0);
    hash?.writeAll('values', new ElementReply(reply));
  },
});

export const hlen = hashCommand({
  name: 'hlen',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO'),
  since: '2.0.0',
  summary: 'Returns the number of fields of a hash.',
  complexity: 'O(1)',
  work: 'constant',
  ...lengthReader('hash'),
});

function writeRandomFields(
  context: CommandContext,
  hash: ReadonlyHashValue,
  { count, repeat }: RandomCount,
  withValues: boolean,
  reply: ReplySink,
): void {
  const random = () => context.random();
  const found = repeat
    ? repeated(hash, randomPositions(count, hash.size, random))
    : hash.entriesAt(distinctPositions(Math.min(count, hash.size), hash.size, random));
  if (repeat) {
    const add = (sum: number, entry: readonly [string, string]) =>
      sum + entry[0].length + (withValues ? entry[1].length : 0);
    checkRepeatedBytes(context, found.reduce(add, 0));
  }
  const pairs = withValues && reply.protocol === 3;
  reply.array(withValues && !pairs ? 2 * found.length : found.length);
  for (const entry of found) {
    if (pairs) reply.array(2);
    reply.bulk(entry[0]);
    if (withValues) reply.bulk(entry[1]);
  }
}

/** The entries at these positions, which may be in any order. */
function repeated(hash: ReadonlyHashValue, positions: readonly number[]) {
  const sorted = [...new Set(positions)].sort((a, b) => a - b);
  const entries = hash.entriesAt(sorted);
  const byPosition = new Map(sorted.map((position, i) => [position, entries[i]]));
  return positions.map((position) => byPosition.get(position) as readonly [string, string]);
}

export const hrandfield = hashCommand({
  name: 'hrandfield',
  syntax: 'key [options{count:integer [WITHVALUES]}]',
  arity: -2,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '6.2.0',
  summary: 'Returns random fields of a hash.',
  complexity: 'O(N) where N is the number of fields returned.',
  tips: ['nondeterministic_output'],
  work: 'constant',
  handler: (context, args, reply) => {
    const [, key = '', countText, option] = args;
    if (countText === undefined) {
      const hash = hashAt(context.db, key);
      const position = hash === undefined ? 0 : Math.floor(context.random() * hash.size);
      reply.bulkOrNull(hash?.entriesAt([position])[0]?.[0]);
      return;
    }
    const withValues = option?.toLowerCase() === 'withvalues';
    if (args.length > 4 || (option !== undefined && !withValues)) {
      integerArgument(countText);
      throw syntaxError;
    }
    const count = randomCount(countText, withValues);
    const hash = hashAt(context.db, key);
    if (hash === undefined) return reply.array(0);
    checkDraws(context, key, hash, count);
    writeRandomFields(context, hash, count, withValues, reply);
  },
});

export const hscan = hashCommand({
  name: 'hscan',
  syntax: 'key cursor:integer [MATCH pattern:pattern] [COUNT count:integer] [NOVALUES@7.4.0]',
  arity: -3,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '2.8.0',
  summary: 'Lists the fields and values of a hash page by page.',
  complexity: 'O(1) for each page, O(N) for all where N is the number of fields.',
  tips: ['nondeterministic_output'],
  work: perPage,
  handler: (context, args, reply) => {
    const cursor = scanCursor(args[2] as string);
    const hash = hashAt(context.db, args[1] as string);
    // As in Redis, the options are not checked when the key does not exist.
    if (hash === undefined) return beginPage(reply, 0, 0);
    const {
      count: wanted,
      pattern,
      matches,
      noValues,
    } = scanOptions(context, args, 3, false, 'novalues');
    const count = fittingPage(context, args[1] as string, hash, wanted);
    const isCounted = honoursCount(context, hash);
    if (!isCounted && pattern === '*' && hash instanceof HashValue && hash.packedBytes !== null) {
      beginPage(reply, 0, (noValues ? 1 : 2) * hash.size);
      return hash.writeAll(noValues ? 'fields' : 'both', new ElementReply(reply));
    }
    const page = isCounted
      ? countedPage(hash.scan.bind(hash), ([field]) => field, cursor, count)
      : hash.scan(cursor, count);
    const found = page.entries.filter(([field]) => matches(field));
    beginPage(reply, page.next, (noValues ? 1 : 2) * found.length);
    for (const entry of found) {
      reply.bulk(entry[0]);
      if (!noValues) reply.bulk(entry[1]);
    }
  },
});
