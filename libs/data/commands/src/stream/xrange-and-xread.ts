import {
  compareStreamIds,
  formatStreamId,
  streamIdAfter,
  streamIdBefore,
  streamIdMax,
  streamIdMin,
} from '@kiwi/datatypes';
import type { EntryCursor, ReadonlyStreamValue, StreamId } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { CommandHandler } from '../table/command.ts';
import { oneKey } from '../table/definition.ts';
import { lengthReader } from '../table/length-reader.ts';
import type { Want } from '../table/want.ts';
import { findsRecords, rangeOnFeed, readOnFeeds } from './feed-positions.ts';
import { idArgument, intervalEnd, intervalStart } from './id-arguments.ts';
import {
  namesBlock,
  readArguments,
  revisionOfRead,
  streamKeys,
  withIds,
} from './read-arguments.ts';
import type { ReadArguments } from './read-arguments.ts';
import { ReadLimit } from './read-limit.ts';
import { streamAt } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';
import { checkRepeatedStreams } from './stream-work.ts';
import { beginStream, beginStreams, entriesBudget, writeEntries } from './write-entries.ts';

/** Reads any number of `COUNT count`. Infinity without one. Negative counts mean 0. */
export function countOption(args: readonly string[], from: number): number {
  let count = Infinity;
  for (let i = from; i < args.length; i += 2) {
    const value = args[i + 1];
    if (args[i]?.toLowerCase() !== 'count' || value === undefined) throw syntaxError;
    count = Math.max(0, Number(integerArgument(value)));
  }
  return count;
}

function rangeHandler(isReverse: boolean): CommandHandler {
  return (context, args, reply) => {
    const start = intervalStart(args[isReverse ? 3 : 2] as string);
    const end = intervalEnd(args[isReverse ? 2 : 3] as string);
    const count = countOption(args, 4);
    const stream = streamAt(context.db, args[1] as string);
    if (stream === undefined) reply.array(0);
    else if (count === 0) reply.nullArray();
    else writeEntries(stream.entries(start, end, isReverse), count, entriesBudget(context), reply);
  };
}

const common = {
  arity: -4,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '5.0.0',
  complexity: 'O(N) for N returned entries.',
  work: 'constant',
} as const;

export const xrange = streamCommand({
  ...common,
  name: 'xrange',
  syntax: 'key start end [COUNT count:integer]',
  history: [['6.2.0', 'Ranges may leave out their ends.']],
  onFeeds: rangeOnFeed(2),
  summary: 'Returns the entries of a stream between two ids.',
  handler: rangeHandler(false),
});

export const xrevrange = streamCommand({
  ...common,
  name: 'xrevrange',
  syntax: 'key end start [COUNT count:integer]',
  history: [['6.2.0', 'Ranges may leave out their ends.']],
  onFeeds: rangeOnFeed(3),
  summary: 'Returns the entries of a stream between two ids, the last one first.',
  handler: rangeHandler(true),
});

export const xlen = streamCommand({
  name: 'xlen',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO'),
  since: '5.0.0',
  onFeeds: true,
  summary: 'Returns the number of entries in a stream.',
  complexity: 'O(1)',
  work: 'constant',
  ...lengthReader('stream'),
});

export const newOnlyInGroups = new CommandError(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);

const timeoutOutOfRange = new CommandError('ERR timeout is out of range');
/** The largest Unix time in milliseconds that Redis can store. */
const int64Max = 2 ** 63;

/** Entries after this id are read. */
function readAfter(text: string, stream: ReadonlyStreamValue | undefined): StreamId {
  if (text === '$') return stream?.lastId ?? streamIdMin;
  if (text === '+') return streamIdBefore(stream?.lastEntryId ?? streamIdMin) ?? streamIdMin;
  if (text === '>') throw newOnlyInGroups;
  return idArgument(text);
}

/** Waits for entries after these ids, if the command may wait. */
function waitOrNull(
  { blocking }: CommandContext,
  args: readonly string[],
  { keys, blockMs }: ReadArguments,
  after: readonly StreamId[],
  reply: ReplySink,
): void {
  if (blockMs === null || blocking === null) reply.nullArray();
  // Pass resolved ids, because `$` would mean a later id when the command runs again.
  else blocking.block(keys, blockMs, withIds(args, after.map(formatStreamId)));
}

function wantOf(args: readonly string[]): Want {
  const { ids } = readArguments(args, 'xread');
  return { kind: 'entries', after: ids.map((text) => readAfter(text, undefined)) };
}

export const xread = streamCommand({
  name: 'xread',
  syntax:
    '[COUNT count:integer] [MAXCOUNT maxcount:integer@8.10.0] [MAXSIZE maxsize:integer@8.10.0] ' +
    '[BLOCK milliseconds:integer] STREAMS streams{key... id...}',
  arity: -4,
  flags: ['readonly', 'blocking', 'movablekeys'],
  keys: streamKeys(1),
  since: '5.0.0',
  onFeeds: readOnFeeds,
  summary: 'Returns the entries of streams that follow the given ids.',
  complexity:
    'For each stream mentioned: O(N) with N being the number of elements being returned, it means that XREAD-ing with a fixed COUNT is O(1). Note that when the BLOCK option is used, XADD will pay O(M) time in order to serve the M clients blocked on the stream getting new data.',
  mayBlock: namesBlock,
  revisionOf: revisionOfRead,
  needsNoWait: findsRecords,
  waitsFor: { type: 'stream', wantOf },
  work: 'constant',
  handler: (context, args, reply) => {
    const { db } = context;
    const request = readArguments(args, 'xread', context.keyspace.revision);
    const { keys, ids, count, blockMs } = request;
    if (blockMs !== null && blockMs > int64Max - context.nowMs) throw timeoutOutOfRange;
    checkRepeatedStreams(context, keys);
    const starts: StreamId[] = [];
    const found: { key: string; cursor: EntryCursor; countMax: number }[] = [];
    const limit = ReadLimit.of(request, context.keyspace.revision);
    for (const [i, key] of keys.entries()) {
      const stream = streamAt(db, key);
      const after = readAfter(ids[i] as string, stream);
      starts.push(after);
      // A reader that has everything costs no search.
      if (stream === undefined || compareStreamIds(stream.lastId, after) <= 0) continue;
      const first = streamIdAfter(after) ?? streamIdMax;
      const cursor = stream.entries(first, streamIdMax);
      const countMax = limit?.countFitting(stream.entries(first, streamIdMax), count) ?? count;
      if (countMax > 0 && cursor.countUpTo(1) > 0) found.push({ key, cursor, countMax });
    }
    if (found.length === 0) {
      waitOrNull(context, args, request, starts, reply);
      return;
    }
    const budget = entriesBudget(context);
    beginStreams(found.length, reply);
    for (const { key, cursor, countMax } of found) {
      beginStream(key, reply);
      writeEntries(cursor, countMax, budget, reply);
    }
  },
});
