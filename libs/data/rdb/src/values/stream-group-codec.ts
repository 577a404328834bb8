import {
  compareStreamIds,
  fitUint64,
  formatStreamId,
  releasedEntries,
  streamIdMin,
} from '@kiwi/datatypes';
import type {
  Consumer,
  ConsumerGroup,
  ReadonlyConsumerGroup,
  StreamId,
  StreamValue,
  Uint64,
} from '@kiwi/datatypes';
import { MalformedPayload } from '../primitives/rdb-reader.ts';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import type { RdbWriter } from '../primitives/rdb-writer.ts';
import { rdbTypes } from './rdb-types.ts';
import { readId, readIdKey, unknownCount, writeId, writeIdKey } from './stream-id-codec.ts';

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

/**
 * The consumer that holds released entries in a Redis without XNACK. XPENDING then shows the same
 * empty name for them as in Kiwi.
 */
export const releasedEntriesHolder = '';

interface WrittenConsumer extends Pick<Consumer, 'name' | 'seenMs' | 'activeMs'> {
  readonly ids: readonly StreamId[];
}

/**
 * @param isLater whether the stream has the type of Redis 8.8, and not that of Redis 7.0
 * @param entriesAdded Redis 8.10 refuses a whole file in which a group has read more than this
 */
export function writeStreamGroup(
  writer: RdbWriter,
  group: ReadonlyConsumerGroup,
  isLater: boolean,
  entriesAdded: Uint64,
): void {
  const { entriesRead } = group;
  const isLowered = writer.key !== null && entriesRead !== null && entriesRead > entriesAdded;
  writer.string(group.name);
  writeId(writer, group.lastId);
  writer.size(isLowered ? entriesAdded : (entriesRead ?? unknownCount));
  writer.size(group.pendingCount);
  let place = group.pendingFrom(streamIdMin);
  while (place !== null) {
    const { id, timeMs, count } = group.pendingAt(place);
    writeIdKey(writer, id);
    writer.uint64(BigInt(timeMs));
    writer.size(count);
    place = group.pendingAfter(place);
  }
  const released = releasedEntries(group)
    .sort((a, b) => a.turn - b.turn)
    .map(({ id }) => id);
  const own = Array.from(group.consumers(), writtenConsumer);
  const consumers = isLater || released.length === 0 ? own : withHolder(own, released);
  writer.size(consumers.length);
  for (const { name, seenMs, activeMs, ids } of consumers) {
    writer.string(name);
    writer.uint64(BigInt(seenMs));
    if (isLater || writer.hasActiveTimes) writer.uint64(BigInt.asUintN(64, BigInt(activeMs)));
    writeIds(writer, ids);
  }
  if (isLater) writeIds(writer, released);
}

function writtenConsumer(consumer: Consumer): WrittenConsumer {
  const ids: StreamId[] = [];
  let place = consumer.pendingFrom(streamIdMin);
  for (; place !== null; place = consumer.pendingAfter(place)) {
    ids.push(place.leaf.idAt(place.offset));
  }
  return { name: consumer.name, seenMs: consumer.seenMs, activeMs: consumer.activeMs, ids };
}

function withHolder(
  consumers: readonly WrittenConsumer[],
  released: readonly StreamId[],
): WrittenConsumer[] {
  const name = releasedEntriesHolder;
  const existing = consumers.find((consumer) => consumer.name === name);
  const ids = [...(existing?.ids ?? []), ...released].sort(compareStreamIds);
  const holder = { name, seenMs: 0, activeMs: -1, ...existing, ids };
  return [holder, ...consumers.filter((consumer) => consumer !== existing)];
}

function writeIds(writer: RdbWriter, ids: readonly StreamId[]): void {
  writer.size(ids.length);
  for (const id of ids) writeIdKey(writer, id);
}
