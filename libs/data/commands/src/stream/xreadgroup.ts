import { compareStreamIds, streamIdMax, writeEntryId } from '@kiwi/datatypes';
import type { EntryCursor, StreamId } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { Want } from '../table/want.ts';
import { groupReadOnFeeds } from './feed-positions.ts';
import { beginDeliveries, hasLaterStreams } from './deliveries.ts';
import { checkGroupRead } from './delivery-limit.ts';
import { groupBefore, groupEffects } from './group-effects.ts';
import type { GroupBefore } from './group-effects.ts';
import { countNew, readHistory, readNew } from './group-reading.ts';
import type { ReadEntry, Reader } from './group-reading.ts';
import { idArgument } from './id-arguments.ts';
import { namesBlock, readArguments, revisionOfRead, streamKeys } from './read-arguments.ts';
import type { ReadArguments } from './read-arguments.ts';
import { ReadLimit } from './read-limit.ts';
import { consumerOf, cString, streamAt, streamForWrite } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';
import { checkRepeatedStreams, claimingWork } from './stream-work.ts';
import { beginStream, beginStreams, signed } from './write-entries.ts';

const lastIdMeaningless = new CommandError(
  'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer ' +
    'by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
);

/** A stream to read: its new entries, or the consumer's pending entries with ids above `after`. */
interface Source extends Reader {
  readonly key: string;
  /** Null means new entries. */
  readonly after: StreamId | null;
  readonly before: GroupBefore;
}

/** What a source has delivered. */
interface Result {
  readonly source: Source;
  readonly entries: readonly ReadEntry[];
  /** Whether the entries are shown with their idle times and delivery counts. */
  readonly isClaiming: boolean;
  readonly isShown: boolean;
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
function sourcesOf(context: CommandContext, request: ReadArguments): Source[] {
  const { db, keyspace, nowMs } = context;
  const { keys, group: wanted } = request;
  const after = afterIds(db, request);
  checkRepeatedStreams(context, keys);
  checkGroupRead(context, request, after);
  const sources: Source[] = [];
  const limit = ReadLimit.of(request, keyspace.revision);
  for (const [i, key] of keys.entries()) {
    const stream = streamForWrite(db, key);
    const group = stream?.group(wanted?.name ?? '');
    if (stream === undefined || group === undefined || wanted === null) continue;
    const before = groupBefore(group, wanted.consumer);
    const consumer = consumerOf(db, key, group, wanted.consumer, nowMs);
    group.seen(consumer, nowMs, false);
    beginDeliveries(keyspace, group);
    sources.push({
      key,
      stream,
      group,
      consumer,
      limit,
      after: after[i] as StreamId | null,
      before,
    });
  }
  return sources;
}

/** Reads new entries. A call that may wait gets only those that are granted to it. */
function readGranted(source: Source, request: ReadArguments, context: CommandContext): ReadEntry[] {
  const { blocking, nowMs } = context;
  const wanted = Math.min(request.count, source.limit?.countLeft ?? Infinity);
  if (wanted === 0) return [];
  if (blocking === null) return readNew(source, request, context);
  const count = blocking.grant(source.key, request.group?.name ?? '', wanted, (countMax) =>
    countNew(source, { ...request, count: countMax }, nowMs),
  );
  return count === 0 ? [] : readNew(source, { ...request, count }, context);
}

function readAll(
  sources: readonly Source[],
  request: ReadArguments,
  context: CommandContext,
): Result[] {
  let rest = request;
  return sources.map((source) => {
    if (source.after === null) {
      const isClaiming = rest.claimAfterMs !== null;
      const entries = readGranted(source, rest, context);
      return { source, entries, isClaiming, isShown: entries.length > 0 };
    }
    // As in Redis, an id other than `>` turns CLAIM off for the following streams too.
    rest = { ...request, claimAfterMs: null };
    const entries = readHistory(source, source.after, request.count, context);
    // An empty list says that nothing is pending, so a stream beyond the limit is left out.
    const isShown = entries.length > 0 || source.limit?.countLeft !== 0;
    return { source, entries, isClaiming: false, isShown };
  });
}

function writeResult({ source, entries, isClaiming }: Result, reply: ReplySink): void {
  const { key, stream } = source;
  beginStream(key, reply);
  reply.array(entries.length);
  let cursor: EntryCursor | null = null;
  for (const { id, claimed } of entries) {
    reply.array(isClaiming ? 4 : 2);
    writeEntryId(reply, id.ms, id.seq);
    // New entries follow each other, so they share a cursor.
    const isNew = source.after === null && claimed === undefined;
    const at = isNew ? (cursor ??= stream.entries(id, streamIdMax)) : stream.entries(id, id);
    if (at.next()) at.writeFields(reply);
    else reply.nullArray();
    if (!isClaiming) continue;
    reply.integer(claimed?.idleMs ?? 0);
    reply.integer(signed(claimed?.count ?? 0));
  }
}

function effectsOf(
  { source, entries }: Result,
  { noAck }: ReadArguments,
  { keyspace }: CommandContext,
): (readonly string[])[] {
  const { key, group, consumer, before, after } = source;
  const delivered = entries.filter(({ exists, claimed }) => {
    if (after === null) return !noAck || claimed !== undefined;
    // XCLAIM makes a replica drop an entry that the stream no longer has.
    return exists || !hasLaterStreams(keyspace);
  });
  return groupEffects(
    key,
    group,
    consumer.name,
    before,
    delivered.map(({ id }) => id),
  );
}

function wantOf(args: readonly string[]): Want {
  const { group, claimAfterMs } = readArguments(args, 'xreadgroup');
  const { name = '', consumer = '' } = group ?? {};
  return { kind: 'consumer', group: name, consumer, claimAfterMs };
}

export const xreadgroup = streamCommand({
  name: 'xreadgroup',
  syntax:
    'GROUP group-block{group consumer} [COUNT count:integer] ' +
    '[MAXCOUNT maxcount:integer@8.10.0] [MAXSIZE maxsize:integer@8.10.0] ' +
    '[BLOCK milliseconds:integer] [CLAIM min-idle-time:integer] [NOACK] STREAMS streams{key... id...}',
  arity: -7,
  flags: ['write', 'blocking', 'movablekeys'],
  keys: streamKeys(4),
  since: '5.0.0',
  onFeeds: groupReadOnFeeds,
  summary: 'Returns new entries of streams for a consumer of a group, or its pending entries.',
  complexity: 'O(N) for N returned entries.',
  mayBlock: namesBlock,
  waitsFor: { type: 'stream', wantOf },
  revisionOf: revisionOfRead,
  work: claimingWork,
  handler: (context, args, reply) => {
    const { keyspace, blocking, effects } = context;
    const request = readArguments(args, 'xreadgroup', keyspace.revision);
    const results = readAll(sourcesOf(context, request), request, context);
    effects?.replaceAll(results.flatMap((result) => effectsOf(result, request, context)));
    const shown = results.filter(({ isShown }) => isShown);
    if (shown.length > 0) {
      beginStreams(shown.length, reply);
      for (const result of shown) writeResult(result, reply);
    } else if (request.blockMs === null || blocking === null) reply.nullArray();
    else blocking.block(request.keys, request.blockMs);
  },
});
