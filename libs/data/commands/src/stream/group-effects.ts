import { formatStreamId } from '@kiwi/datatypes';
import type { ConsumerGroup, StreamId, StreamValue } from '@kiwi/datatypes';
import { releasedEntriesHolder } from '@kiwi/rdb';

/** The state of a group before a command that delivers entries to one of its consumers. */
export interface GroupBefore {
  readonly hasConsumer: boolean;
  readonly lastId: StreamId;
}

export function groupBefore(group: ConsumerGroup, consumer: string): GroupBefore {
  return { hasConsumer: group.consumer(consumer) !== undefined, lastId: group.lastId };
}

/**
 * What a delivery did to a group, as commands that depend neither on the time nor on the entries
 * that are in the stream later.
 * @param delivered ids of entries that were delivered to the consumer
 * @param dropped ids that are no longer pending
 */
export function groupEffects(
  key: string,
  group: ConsumerGroup,
  consumer: string,
  before: GroupBefore,
  delivered: readonly StreamId[],
  dropped: readonly StreamId[] = [],
): (readonly string[])[] {
  const { name, lastId, entriesRead } = group;
  const effects: (readonly string[])[] = [];
  if (!before.hasConsumer) effects.push(['XGROUP', 'CREATECONSUMER', key, name, consumer]);
  if (dropped.length > 0) effects.push(['XACK', key, name, ...dropped.map(formatStreamId)]);
  for (const [delivery, ids] of byDelivery(group, delivered)) {
    const [time = '', count = ''] = delivery.split(' ');
    const options = ['TIME', time, 'RETRYCOUNT', count, 'FORCE', 'JUSTID'];
    effects.push(['XCLAIM', key, name, consumer, '0', ...ids, ...options]);
  }
  if (formatStreamId(lastId) !== formatStreamId(before.lastId)) {
    const read = entriesRead === null ? [] : ['ENTRIESREAD', String(entriesRead)];
    effects.push(['XGROUP', 'SETID', key, name, formatStreamId(lastId), ...read]);
  }
  return effects;
}

/**
 * Released entries for a Redis that has no XNACK: a consumer of their own holds them, with the
 * longest idle time. XCLAIM would drop one that the stream no longer has, so that one is left out.
 */
export function releaseEffects(
  key: string,
  stream: StreamValue,
  group: ConsumerGroup,
  ids: readonly StreamId[],
): (readonly string[])[] {
  const before = { hasConsumer: true, lastId: group.lastId };
  const existing = ids.filter((id) => stream.has(id));
  return groupEffects(key, group, releasedEntriesHolder, before, existing);
}

/** The ids that are pending, by the time and number of their deliveries. */
function byDelivery(group: ConsumerGroup, ids: readonly StreamId[]): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const id of ids) {
    const place = group.findPending(id);
    if (place === null) continue;
    const { timeMs, count } = group.pendingAt(place);
    const delivery = `${timeMs} ${count}`;
    const same = found.get(delivery);
    if (same === undefined) found.set(delivery, [formatStreamId(id)]);
    else same.push(formatStreamId(id));
  }
  return found;
}
