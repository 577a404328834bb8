import {
  compareStreamIds,
  defaultRetention,
  fitUint64,
  longestRetention,
  recordsMax,
  streamIdMin,
  StreamValue,
} from '@kiwi/datatypes';
import type { ReadonlyProducers, ReadonlyStreamValue, StreamId } from '@kiwi/datatypes';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { MalformedPayload } from '../primitives/rdb-reader.ts';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import type { RdbWriter } from '../primitives/rdb-writer.ts';
import { rdbTypes } from './rdb-types.ts';
import { readStreamGroups, writeStreamGroup } from './stream-group-codec.ts';
import { readId, readIdKey, writeId, writeIdKey } from './stream-id-codec.ts';
import { readStreamNode, streamNodes } from './stream-node-codec.ts';
import type { PackedNode } from './stream-node-codec.ts';

/** Writes what a stream remembers to recognise a repeated XADD. */
function writeProducers(writer: RdbWriter, producers: ReadonlyProducers | null): void {
  const { seconds, recordsPerProducer } = producers?.retention ?? defaultRetention;
  const list = producers?.list() ?? [];
  writer.size(seconds);
  writer.size(recordsPerProducer);
  writer.size(list.length);
  for (const [producer, records] of list) {
    writer.string(producer);
    writer.size(records.length);
    for (const { message, id } of records) {
      writer.string(message);
      writeId(writer, id);
    }
  }
  writer.size(producers?.added ?? 0);
  writer.size(producers?.duplicates ?? 0);
}

/** Redis writes this for every stream. One that has never used it gets no producers. */
function readProducers(reader: RdbReader, stream: StreamValue): void {
  const seconds = readSetting(reader, longestRetention.seconds);
  const recordsPerProducer = readSetting(reader, longestRetention.recordsPerProducer);
  const isDefault =
    seconds === defaultRetention.seconds &&
    recordsPerProducer === defaultRetention.recordsPerProducer;
  if (!isDefault) stream.producersOrNew().retain({ seconds, recordsPerProducer });
  readRecords(reader, (producer, message, id) => {
    const producers = stream.producersOrNew();
    if (producers.size >= recordsMax) throw new MalformedPayload('too many idempotent messages');
    producers.record(producer, message, id);
  });
  const added = readCounter(reader);
  const duplicates = readCounter(reader);
  if (added + duplicates > 0) stream.producersOrNew();
  stream.producers?.setCounts(added, duplicates);
}

function skipProducers(reader: RdbReader): void {
  readCounter(reader);
  readCounter(reader);
  readRecords(reader, () => undefined);
  readCounter(reader);
  readCounter(reader);
}

function readRecords(
  reader: RdbReader,
  take: (producer: string, message: string, id: StreamId) => void,
): void {
  for (let producers = reader.size(); producers > 0; producers--) {
    const producer = reader.string();
    for (let records = reader.size(); records > 0; records--) {
      take(producer, reader.string(), readId(reader));
    }
  }
}

function readSetting(reader: RdbReader, max: number): number {
  const value = readCounter(reader);
  if (value < 1 || value > max) throw new MalformedPayload('a setting for idempotent producers');
  return value;
}

function readCounter(reader: RdbReader): number {
  return Math.min(Number(reader.bigSize()), Number.MAX_SAFE_INTEGER);
}

/** Whether a value is a stream with state that Redis 7 cannot hold. */
export function isLaterStream(value: ReadonlyValue): boolean {
  return typeof value === 'object' && value.type === 'stream' && value.hasLaterState;
}

/** Whether a value is a stream with a consumer whose last attempt to read was not successful. */
export function hasActiveTimes(value: ReadonlyValue): boolean {
  if (typeof value !== 'object' || value.type !== 'stream') return false;
  return value.groups.some((group) =>
    Array.from(group.consumers()).some(({ activeMs, seenMs }) => activeMs !== seenMs),
  );
}

/**
 * Writes the type and the stream. Uses the type of Redis 7.0, or that of 7.2 if the writer has
 * active times. A stream with idempotent producers or released entries gets the type of Redis 8.8,
 * unless the writer is for Redis 7.
 */
export function writeStream(writer: RdbWriter, stream: ReadonlyStreamValue): void {
  const nodes = [...streamNodes(stream)];
  writeStreamHead(writer, stream, nodes.length);
  for (const node of nodes) writeStreamNode(writer, node);
  writeStreamTail(writer, stream, stream);
}

const hasLaterType = (writer: RdbWriter, stream: ReadonlyStreamValue): boolean =>
  stream.hasLaterState && !writer.isForRedis7;

/** Writes the type. This many nodes must follow, and then the tail. */
export function writeStreamHead(
  writer: RdbWriter,
  stream: ReadonlyStreamValue,
  nodes: number,
): void {
  if (hasLaterType(writer, stream)) writer.type(rdbTypes.streamListpacks5);
  else writer.type(writer.hasActiveTimes ? rdbTypes.streamListpacks3 : rdbTypes.streamListpacks2);
  writer.size(nodes);
}

export function writeStreamNode(writer: RdbWriter, { firstId, listpack }: PackedNode): void {
  writer.size(16);
  writeIdKey(writer, firstId);
  writer.string(listpack);
}

/** Writes all that follows the entries. `stream` need not have them. */
export function writeStreamTail(
  writer: RdbWriter,
  stream: ReadonlyStreamValue,
  entries: Pick<ReadonlyStreamValue, 'length' | 'firstId'>,
): void {
  const isLater = hasLaterType(writer, stream);
  writer.size(entries.length);
  writeId(writer, stream.lastId);
  writeId(writer, entries.firstId);
  writeId(writer, stream.maxDeletedId);
  writer.size(stream.entriesAdded);
  writer.size(stream.groups.length);
  for (const group of stream.groups) writeStreamGroup(writer, group, isLater, stream.entriesAdded);
  if (isLater) writeProducers(writer, stream.producers);
}

/** Reads the types 15, 19, 21, 26 and 27. Each contains more than the one before. */
export function readStream(reader: RdbReader, type: number): StreamValue {
  return readStreamOfLength(reader, type, isEqual, true);
}

/** Works like {@link readStream}, but leaves out what the streams of the first revision lack. */
export function readPlainStream(reader: RdbReader, type: number): StreamValue {
  return readStreamOfLength(reader, type, isEqual, false);
}

const isEqual = (length: number, entries: number): boolean => length === entries;

/**
 * Works like {@link readStream}, for a file of Redis 5 or 6. These sometimes stored a wrong length.
 * The entries themselves are right.
 */
export function readOldStream(reader: RdbReader): StreamValue {
  const stream = readStreamOfLength(reader, rdbTypes.streamListpacks, () => true, false);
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
  hasLaterState: boolean,
): StreamValue {
  const stream = new StreamValue();
  const nodeCount = reader.size();
  for (let i = 0; i < nodeCount; i++) {
    if (reader.size() !== 16) throw new MalformedPayload('the key of a node is not an id');
    const firstId = readIdKey(reader);
    for (const { id, fields } of readStreamNode(firstId, reader.string(), reader)) {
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
  readStreamGroups(reader, type, stream, hasLaterState);
  if (type < rdbTypes.streamListpacks4) return stream;
  if (hasLaterState) readProducers(reader, stream);
  else skipProducers(reader);
  return stream;
}
