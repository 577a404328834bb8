import { idleTime, streamIdAfter, streamIdMax } from '@kiwi/datatypes';
import type {
  Consumer,
  ConsumerGroup,
  PendingPlace,
  StreamId,
  StreamValue,
  Uint64,
} from '@kiwi/datatypes';
import type { CommandContext } from '../table/command-context.ts';
import { followsRedis8 } from '../table/later-commands.ts';
import { countAfterDelivery } from './deliveries.ts';
import { claimableEntries, countUnread } from './delivery-limit.ts';
import type { ReadArguments } from './read-arguments.ts';
import type { ReadLimit } from './read-limit.ts';

/** A consumer that reads a stream. */
export interface Reader {
  readonly stream: StreamValue;
  readonly group: ConsumerGroup;
  readonly consumer: Consumer;
  readonly limit: ReadLimit | null;
}

/** An entry that XREADGROUP returns. Its fields stay in the stream until the reply needs them. */
export interface ReadEntry {
  readonly id: StreamId;
  /** A pending entry may have left the stream. */
  readonly exists: boolean;
  /** Only an entry that was claimed has its idle time and delivery count from before that. */
  readonly claimed?: { readonly idleMs: number; readonly count: Uint64 };
}

/** Delivers idle entries if the call claims any, then those that no consumer has received yet. */
export function readNew(
  reader: Reader,
  request: ReadArguments,
  context: CommandContext,
): ReadEntry[] {
  const { stream, group, consumer, limit } = reader;
  const { count, noAck } = request;
  const { nowMs } = context;
  const entries = claimIdle(reader, request, context);
  const hasClaimed = entries.length > 0;
  const start = streamIdAfter(group.lastId);
  if (start !== null) {
    const cursor = stream.entries(start, streamIdMax);
    const countsGaps = followsRedis8(context.keyspace);
    while (entries.length < count && cursor.next() && limit?.admitsAt(cursor) !== false) {
      const { id } = cursor;
      stream.deliver(group, noAck ? null : consumer, id, nowMs, countsGaps);
      entries.push({ id, exists: true });
    }
  }
  if (hasClaimed || (!noAck && entries.length > 0)) group.seen(consumer, nowMs, true);
  return entries;
}

/** How many entries {@link readNew} would deliver with this COUNT. It changes nothing. */
export function countNew(
  { stream, group }: Reader,
  { claimAfterMs, count: countMax }: ReadArguments,
  nowMs: number,
): number {
  const claimable =
    claimAfterMs === null
      ? 0
      : claimableEntries(stream, group, claimAfterMs, nowMs, countMax).length;
  return claimable + countUnread(stream, group, countMax - claimable);
}

/** Delivers the consumer's pending entries with ids above `after` again. */
export function readHistory(
  reader: Reader,
  after: StreamId,
  countMax: number,
  context: CommandContext,
): ReadEntry[] {
  const { stream, group, consumer, limit } = reader;
  const entries: ReadEntry[] = [];
  let own = consumer.pendingFrom(streamIdAfter(after) ?? streamIdMax);
  while (own !== null && entries.length < countMax) {
    const id = own.leaf.idAt(own.offset);
    if (limit?.admitsId(stream, id) === false) break;
    const exists = stream.has(id);
    if (exists) deliverAgain(reader, group.findPending(id) as PendingPlace, context);
    entries.push({ id, exists });
    own = consumer.pendingAfter(own);
  }
  return entries;
}

function claimIdle(
  reader: Reader,
  { claimAfterMs, count: countMax }: ReadArguments,
  context: CommandContext,
): ReadEntry[] {
  if (claimAfterMs === null) return [];
  const { stream, group, limit } = reader;
  const idle = claimableEntries(stream, group, claimAfterMs, context.nowMs, countMax);
  const fitting = limit === null ? idle : idle.filter((id) => limit.admitsId(stream, id));
  return fitting.map((id) => {
    const place = group.findPending(id) as PendingPlace;
    const { timeMs, count } = group.pendingAt(place);
    deliverAgain(reader, place, context);
    const claimed = { idleMs: idleTime(timeMs, context.nowMs), count };
    return { id, exists: true, claimed };
  });
}

function deliverAgain(
  { group, consumer }: Reader,
  place: PendingPlace,
  { keyspace, nowMs }: CommandContext,
): void {
  group.claim(place, consumer, nowMs, countAfterDelivery(keyspace, group.pendingAt(place).count));
}
