import type { PendingEntry } from './consumer-group.ts';
import { streamIdMin } from './stream-id.ts';
import type { ReadonlyConsumerGroup } from './stream-value.ts';

/** The pending entries of a group that no consumer holds, ordered by id. */
export function releasedEntries(group: ReadonlyConsumerGroup): PendingEntry[] {
  const found: PendingEntry[] = [];
  let place = group.pendingFrom(streamIdMin);
  while (place !== null && found.length < group.releasedCount) {
    const entry = group.pendingAt(place);
    if (entry.consumer === null) found.push(entry);
    place = group.pendingAfter(place);
  }
  return found;
}
