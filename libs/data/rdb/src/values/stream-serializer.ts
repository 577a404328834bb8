import {
  compareStreamIds,
  fitUint64,
  streamIdMax,
  streamIdMin,
  StreamValue,
} from '@kiwi/datatypes';
import type { ReadonlyConsumerGroup, ReadonlyStreamValue, StreamId } from '@kiwi/datatypes';
import { MalformedPayload } from '../primitives/malformed-payload.ts';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import { rdbTypes } from './rdb-types.ts';
import type { RdbWriter } from '../primitives/rdb-writer.ts';
import { readStreamGroups } from './stream-group-reader.ts';
import { readStreamNode, streamNodes } from './stream-node-codec.ts';

/** Means "unknown" for the number of entries that a group has read. */
const unknownCount = 2n ** 64n - 1n;

/**
 * Writes the type and the stream. Uses the type of Redis 7.0, which does not store when consumers
 * were last active.
 */
export function writeStream(writer: RdbWriter, stream: ReadonlyStreamValue): void {
  writer.type(rdbTypes.streamListpacks2);
  const nodes = [...streamNodes(stream)];
  writer.size(nodes.length);
  for (const { firstId, listpack } of nodes) {
    writer.size(16);
    writeIdKey(writer, firstId);
    writer.string(listpack);
  }
  writer.size(stream.length);
  writeId(writer, stream.lastId);
  writeId(writer, stream.firstId);
  writeId(writer, stream.maxDeletedId);
  writer.size(stream.entriesAdded);
  writer.size(stream.groups.length);
  for (const group of stream.groups) writeGroup(writer, group);
}

function writeGroup(writer: RdbWriter, group: ReadonlyConsumerGroup): void {
  writer.string(group.name);
  writeId(writer, group.lastId);
  writer.size(group.entriesRead ?? unknownCount);
  writer.size(group.pendingCount);
  let place = group.pendingFrom(streamIdMin);
  while (place !== null) {
    const { id, timeMs, count } = group.pendingAt(place);
    writeIdKey(writer, id);
    writer.uint64(BigInt(timeMs));
    writer.size(count);
    place = group.pendingAfter(place);
  }
  writer.size(group.consumerCount);
  for (const consumer of group.consumers()) {
    writer.string(consumer.name);
    writer.uint64(BigInt(consumer.seenMs));
    writer.size(consumer.pendingCount);
    let pending = consumer.pendingFrom(streamIdMin);
    while (pending !== null) {
      writeIdKey(writer, pending.leaf.idAt(pending.offset));
      pending = consumer.pendingAfter(pending);
    }
  }
}

/** Writes an id as two numbers. */
function writeId(writer: RdbWriter, { ms, seq }: StreamId): void {
  writer.size(ms);
  writer.size(seq);
}

/** Writes an id as 16 bytes that sort like the ids. */
function writeIdKey(writer: RdbWriter, { ms, seq }: StreamId): void {
  writer.uint64BigEndian(BigInt(ms));
  writer.uint64BigEndian(BigInt(seq));
}

/** Reads the types 15, 19, 21, 26 and 27. Each contains more than the one before. */
export function readStream(reader: RdbReader, type: number): StreamValue {
  return readStreamOfLength(reader, type, (length, entries) => length === entries);
}

/**
 * Works like {@link readStream}, for a file of Redis 5 or 6. These sometimes stored a wrong length.
 * The entries themselves are right.
 */
export function readOldStream(reader: RdbReader): StreamValue {
  const stream = readStreamOfLength(reader, rdbTypes.streamListpacks, () => true);
  countEntriesRead(stream);
  return stream;
}

/**
 * Sets the number of entries that each group has read, which Redis 5 and 6 do not store. It follows
 * from the stream for some positions.
 */
export function countEntriesRead(stream: StreamValue): void {
  for (const group of stream.groups) {
    group.setPosition(group.lastId, stream.entriesUpTo(group.lastId));
  }
}

function readStreamOfLength(
  reader: RdbReader,
  type: number,
  isRight: (length: number, entries: number) => boolean,
): StreamValue {
  const stream = new StreamValue();
  const nodeCount = reader.size();
  for (let i = 0; i < nodeCount; i++) {
    if (reader.size() !== 16) throw new MalformedPayload('the key of a node is not an id');
    const firstId = readIdKey(reader);
    for (const { id, fields } of readStreamNode(firstId, reader.string())) {
      if (compareStreamIds(id, stream.lastId) <= 0) throw new MalformedPayload('ids do not ascend');
      stream.append(id, fields, 0);
    }
  }
  if (!isRight(reader.size(), stream.length)) {
    throw new MalformedPayload('another number of entries');
  }
  const lastId = readId(reader);
  if (compareStreamIds(lastId, stream.lastId) < 0) throw new MalformedPayload('the last id');
  if (type === rdbTypes.streamListpacks) {
    stream.setCounts(lastId, stream.length, streamIdMin);
  } else {
    // Skip the first id. It follows from the entries.
    readId(reader);
    const maxDeletedId = readId(reader);
    const entriesAdded = fitUint64(reader.bigSize());
    if (entriesAdded === null || entriesAdded < stream.length) {
      throw new MalformedPayload('fewer entries added than there are');
    }
    stream.setCounts(lastId, entriesAdded, maxDeletedId);
  }
  readStreamGroups(reader, type, stream);
  if (type >= rdbTypes.streamListpacks4) skipProducers(reader);
  return stream;
}

/** Skips what Redis 8.6 remembers to recognise repeated XADDs. Kiwi has no such option. */
function skipProducers(reader: RdbReader): void {
  reader.bigSize(); // The time to remember an id
  reader.bigSize(); // The ids to remember
  for (let producers = reader.size(); producers > 0; producers--) {
    reader.string();
    for (let ids = reader.size(); ids > 0; ids--) {
      reader.string();
      readId(reader);
    }
  }
  reader.bigSize(); // Ids added
  reader.bigSize(); // Ids that came again
}

export function readId(reader: RdbReader): StreamId {
  return streamIdOf(reader.bigSize(), reader.bigSize());
}

export function readIdKey(reader: RdbReader): StreamId {
  return streamIdOf(reader.uint64BigEndian(), reader.uint64BigEndian());
}

function streamIdOf(ms: bigint, seq: bigint): StreamId {
  return { ms: fitUint64(ms) ?? streamIdMax.ms, seq: fitUint64(seq) ?? streamIdMax.seq };
}
