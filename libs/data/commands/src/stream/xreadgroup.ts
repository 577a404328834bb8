import {
  compareStreamIds,
  formatStreamId,
  NameMap,
  streamIdAfter,
  streamIdMax,
} from '@kiwi/datatypes';
import type { Consumer, ConsumerGroup, StreamId, StreamValue } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import { groupBefore, groupEffects } from './group-effects.ts';
import type { GroupBefore } from './group-effects.ts';
import { idArgument } from './id-arguments.ts';
import { namesBlock, readArguments, streamKeys } from './read-arguments.ts';
import type { ReadArguments } from './read-arguments.ts';
import { consumerOf, cString, streamAt, streamForWrite } from './stream-at.ts';
import { writeEntry, writeEntryWithId } from './write-entries.ts';
import { beginStream, beginStreams } from './write-streams.ts';

const lastIdMeaningless = new CommandError(
  'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer ' +
    'by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
);

/** A stream to read: its new entries, or the consumer's pending entries with ids above `after`. */
interface Source {
  readonly key: string;
  readonly stream: StreamValue;
  readonly group: ConsumerGroup;
  readonly consumer: Consumer;
  /** Null means new entries. */
  readonly after: StreamId | null;
  readonly before: GroupBefore;
}

/** Pending entries after this id are read. Null means new entries. */
function readAfter(text: string): StreamId | null {
  if (text === '>') return null;
  if (text === '$') throw lastIdMeaningless;
  const id = idArgument(text);
  // Redis treats this id like `>`.
  return compareStreamIds(id, streamIdMax) === 0 ? null : id;
}

/** Runs before any change, because it may throw. */
function afterIds(db: Database, { keys, ids, group }: ReadArguments): (StreamId | null)[] {
  const name = group?.name ?? '';
  return keys.map((key, i) => {
    if (streamAt(db, key)?.group(name) === undefined) {
      throw new CommandError(
        `NOGROUP No such key '${cString(key)}' or consumer group '${cString(name)}' in XREADGROUP with GROUP option`,
      );
    }
    return readAfter(ids[i] as string);
  });
}

/** Returns the streams to read. As in Redis 7.2, an attempt to read creates the consumer. */
function sourcesOf(db: Database, request: ReadArguments, nowMs: number): Source[] {
  const { keys, group: wanted } = request;
  const after = afterIds(db, request);
  const sources: Source[] = [];
  for (const [i, key] of keys.entries()) {
    const stream = streamForWrite(db, key);
    const group = stream?.group(wanted?.name ?? '');
    if (stream === undefined || group === undefined || wanted === null) continue;
    const before = groupBefore(group, wanted.consumer);
    const consumer = consumerOf(db, key, group, wanted.consumer, nowMs);
    group.seen(consumer, nowMs, false);
    sources.push({ key, stream, group, consumer, after: after[i] as StreamId | null, before });
  }
  return sources;
}

/** Whether there are entries to return. */
function isReady({ stream, group, after }: Source): boolean {
  if (after !== null) return true;
  return stream.length > 0 && compareStreamIds(stream.lastEntryId, group.lastId) > 0;
}

/** A stream that is named again has only the new entries that its earlier mentions leave. */
function readySources(all: readonly Source[], count: number): Source[] {
  const claimed = new NameMap<number>();
  return all.filter(isReady).filter(({ key, stream, group, after }) => {
    if (after !== null) return true;
    const taken = claimed.get(key) ?? 0;
    claimed.set(key, taken + count);
    if (taken === 0) return true;
    const start = streamIdAfter(group.lastId) ?? streamIdMax;
    return stream.entries(start, streamIdMax).countUpTo(taken + 1) > taken;
  });
}

/** Delivers entries that no consumer of the group has received yet. Returns their ids. */
function writeNew(
  { stream, group, consumer }: Source,
  { count, noAck }: ReadArguments,
  nowMs: number,
  reply: ReplySink,
): StreamId[] {
  const delivered: StreamId[] = [];
  const start = streamIdAfter(group.lastId) ?? streamIdMax;
  const cursor = stream.entries(start, streamIdMax);
  const found = cursor.countUpTo(count);
  reply.array(found);
  for (let i = 0; i < found && cursor.next(); i++) {
    stream.deliver(group, noAck ? null : consumer, cursor.id, nowMs);
    if (!noAck) delivered.push(cursor.id);
    writeEntry(cursor, reply);
  }
  if (!noAck && found > 0) group.seen(consumer, nowMs, true);
  return delivered;
}

/**
 * Delivers the consumer's pending entries again. Entries that have been deleted are returned as ids
 * only. Returns the ids.
 */
function writeHistory(
  { stream, group, consumer }: Source,
  after: StreamId,
  countMax: number,
  nowMs: number,
  reply: ReplySink,
): StreamId[] {
  const ids: StreamId[] = [];
  let place = consumer.pendingFrom(streamIdAfter(after) ?? streamIdMax);
  while (place !== null && ids.length < countMax) {
    ids.push(place.leaf.idAt(place.offset));
    place = consumer.pendingAfter(place);
  }
  reply.array(ids.length);
  for (const id of ids) {
    if (writeEntryWithId(stream, id, reply)) {
      const pending = group.findPending(id);
      if (pending !== null) group.deliverAgain(pending, nowMs);
    } else {
      reply.array(2);
      reply.bulk(formatStreamId(id));
      reply.nullArray();
    }
  }
  return ids;
}

/** @param delivered the ids that were delivered from each source */
function effectsOf(
  sources: readonly Source[],
  delivered: ReadonlyMap<Source, readonly StreamId[]>,
): readonly (readonly string[])[] {
  return sources.flatMap((source) => {
    const { key, group, consumer, before } = source;
    return groupEffects(key, group, consumer.name, before, delivered.get(source) ?? []);
  });
}

export const xreadgroup: DataCommand = {
  name: 'xreadgroup',
  syntax:
    'GROUP group-block{group consumer} [COUNT count:integer] [BLOCK milliseconds:integer] ' +
    '[NOACK] STREAMS streams{key... id...}',
  arity: -7,
  flags: ['write', 'blocking', 'movablekeys'],
  group: 'stream',
  categories: ['write', 'stream', 'slow', 'blocking'],
  keys: streamKeys(4),
  since: '5.0.0',
  summary: 'Returns new entries of streams for a consumer of a group, or its pending entries.',
  complexity:
    'For each stream mentioned: O(M) with M being the number of elements returned. If M is constant (e.g. always asking for the first 10 elements with COUNT), you can consider it O(1). On the other side when XREADGROUP blocks, XADD will pay the O(N) time in order to serve the N clients blocked on the stream getting new data.',
  mayBlock: namesBlock,
  waitsFor: { type: 'stream', orNothing: true },
  handler: ({ db, nowMs, blocking, effects }, args, reply) => {
    const request = readArguments(args, 'xreadgroup');
    const all = sourcesOf(db, request, nowMs);
    const sources = readySources(all, request.count);
    const delivered = new Map<Source, readonly StreamId[]>();
    const report = () => effects?.replaceAll(effectsOf(all, delivered));
    if (sources.length === 0) {
      report();
      if (request.blockMs === null || blocking === null) reply.nullArray();
      else blocking.block(request.keys, request.blockMs);
      return;
    }
    beginStreams(sources.length, reply);
    for (const source of sources) {
      beginStream(source.key, reply);
      const { after } = source;
      const ids =
        after === null
          ? writeNew(source, request, nowMs, reply)
          : writeHistory(source, after, request.count, nowMs, reply);
      delivered.set(source, ids);
    }
    report();
  },
};
