import { idleTime, incrementUint64 } from '@kiwi/datatypes';
import type { ConsumerGroup, Int64, PendingEntry, Uint64 } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';

/** The delivery count with which XNACK marks an entry that no consumer can process. */
export const fatalCount = 2n ** 63n - 1n;

/** Whether the log has the rules under which streams work as in Redis 8.8. */
export function hasLaterStreams(keyspace: Keyspace): boolean {
  return keyspace.revision >= revision.second;
}

/** Call it before a command delivers entries, so that CLAIM finds them in that order. */
export function beginDeliveries(keyspace: Keyspace, group: ConsumerGroup): void {
  if (hasLaterStreams(keyspace)) group.countTurns();
}

/** The count after another delivery. The mark of a fatal entry stays. */
export function countAfterDelivery(keyspace: Keyspace, count: Uint64): Uint64 {
  if (count === fatalCount && hasLaterStreams(keyspace)) return count;
  return incrementUint64(count) ?? 0;
}

/** Whether an entry has been idle for this time. A released one passes every limit. */
export function isIdleFor(entry: PendingEntry, minIdleMs: Int64, nowMs: number): boolean {
  return entry.consumer === null || idleTime(entry.timeMs, nowMs) >= minIdleMs;
}
