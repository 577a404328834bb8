import { fitUint64, formatStreamId } from '@kiwi/datatypes';
import type { Consumer, ConsumerGroup, StreamId, StreamValue, Uint64 } from '@kiwi/datatypes';
import { MalformedPayload } from '../primitives/malformed-payload.ts';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import { rdbTypes } from './rdb-types.ts';
import { readId, readIdKey, unknownCount } from './stream-id-codec.ts';

interface Delivery {
  readonly timeMs: number;
  readonly count: Uint64;
}

/** Reads the consumer groups of a stream whose entries are already read. */
export function readStreamGroups(
  reader: RdbReader,
  type: number,
  stream: StreamValue,
  hasLaterState: boolean,
): void {
  const groupCount = reader.size();
  for (let i = 0; i < groupCount; i++) {
    const name = reader.string();
    const lastId = readId(reader);
    const read = type === rdbTypes.streamListpacks ? unknownCount : reader.bigSize();
    if (stream.group(name) !== undefined) throw new MalformedPayload('a group comes twice');
    const entriesRead = read === unknownCount ? null : fitUint64(read);
    const group = stream.createGroup(name, lastId, entriesRead);
    const deliveries = readDeliveries(reader);
    readConsumers(reader, type, group, deliveries);
    if (type >= rdbTypes.streamListpacks5) readReleased(reader, group, deliveries, hasLaterState);
    if (deliveries.size > 0) throw new MalformedPayload('a pending entry has no consumer');
  }
}

/** The pending entries of a group, by id. */
function readDeliveries(reader: RdbReader): Map<string, Delivery> {
  const deliveries = new Map<string, Delivery>();
  const count = reader.size();
  for (let i = 0; i < count; i++) {
    const id = formatStreamId(readIdKey(reader));
    if (deliveries.has(id)) throw new MalformedPayload('an entry is pending twice');
    const timeMs = readTime(reader);
    const deliveryCount = fitUint64(reader.bigSize()) ?? 0;
    deliveries.set(id, { timeMs, count: deliveryCount });
  }
  return deliveries;
}

function readConsumers(
  reader: RdbReader,
  type: number,
  group: ConsumerGroup,
  deliveries: Map<string, Delivery>,
): void {
  const count = reader.size();
  for (let i = 0; i < count; i++) {
    const name = reader.string();
    if (group.consumer(name) !== undefined) throw new MalformedPayload('a consumer comes twice');
    const seenMs = readTime(reader);
    // Older types lack the active time. As in Redis, the time when the consumer was last seen is
    // the best guess.
    const activeMs = type >= rdbTypes.streamListpacks3 ? readActiveTime(reader) : seenMs;
    const consumer = group.createConsumer(name, seenMs);
    if (activeMs >= 0) {
      group.seen(consumer, activeMs, true);
      group.seen(consumer, seenMs, false);
    }
    const pendingCount = reader.size();
    readPending(reader, pendingCount, group, consumer, deliveries);
  }
}

/**
 * Reads the pending entries that a consumer gave back with XNACK, in the order of their release.
 * Where a stream may not hold such entries, they go to the first consumer.
 */
function readReleased(
  reader: RdbReader,
  group: ConsumerGroup,
  deliveries: Map<string, Delivery>,
  hasLaterState: boolean,
): void {
  const count = reader.size();
  if (count === 0) return;
  if (hasLaterState) return readPending(reader, count, group, null, deliveries);
  const [first] = group.consumers();
  readPending(reader, count, group, first ?? group.createConsumer('released', 0), deliveries);
}

function readPending(
  reader: RdbReader,
  count: number,
  group: ConsumerGroup,
  consumer: Consumer | null,
  deliveries: Map<string, Delivery>,
): void {
  for (let i = 0; i < count; i++) {
    const id: StreamId = readIdKey(reader);
    const text = formatStreamId(id);
    const delivery = deliveries.get(text);
    if (delivery === undefined) throw new MalformedPayload('a pending entry is unknown');
    deliveries.delete(text);
    if (consumer === null) group.release(id, delivery.count);
    else group.addPending(id, consumer, delivery.timeMs, delivery.count);
  }
}

function readTime(reader: RdbReader): number {
  const time = reader.int64();
  if (time < 0n || time >= Number.MAX_SAFE_INTEGER) throw new MalformedPayload('a time');
  return Number(time);
}

/** -1 means never. */
function readActiveTime(reader: RdbReader): number {
  const time = reader.int64();
  if (time < -1n || time >= Number.MAX_SAFE_INTEGER) throw new MalformedPayload('a time');
  return Number(time);
}
