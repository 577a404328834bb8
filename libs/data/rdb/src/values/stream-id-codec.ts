import { fitUint64, streamIdMax } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import type { RdbWriter } from '../primitives/rdb-writer.ts';

/** Means "unknown" for the number of entries that a group has read. */
export const unknownCount = 2n ** 64n - 1n;

/** Writes an id as two numbers. */
export function writeId(writer: RdbWriter, { ms, seq }: StreamId): void {
  writer.size(ms);
  writer.size(seq);
}

/** Writes an id as 16 bytes that sort like the ids. */
export function writeIdKey(writer: RdbWriter, { ms, seq }: StreamId): void {
  writer.uint64BigEndian(BigInt(ms));
  writer.uint64BigEndian(BigInt(seq));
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
