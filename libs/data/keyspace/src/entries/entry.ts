import { isPackedValue, packedValueBytesMax, unpackValue } from '@kiwi/datatypes';
import type { Latin1Buffer } from '../arena/bytes.ts';
import type { HeapValues } from '../arena/heap-values.ts';
import type { Value } from '../value.ts';

/**
 * The layout of an entry in memory. Checkpoint pages use it too, without flags:
 *
 *     kind and flags (1 byte), key length (1), value length (2, little-endian),
 *     deadline (8) and position in the expiry index (4) if the entry has a first deadline,
 *     rank (6) if it has one, key, value
 *
 * Longer keys and values stay on the heap. The entry then holds a number of four bytes that
 * `HeapValues` resolves.
 */
export const entryHeaderBytes = 4;

/** The value is text. */
export const textKind = 0;
/** The value is a double. */
export const numberKind = 1;
/** The value is on the heap. */
export const heapKind = 2;
/**
 * The value is a collection that commands are changing on the heap. It may be packed afterwards.
 */
export const openKind = 3;
/** The value is on disk, and the entry says where. */
export const storedKind = 4;
/** The value is a small collection in its packed form. */
export const packedKind = 6;
export const kindMask = 0x07;

/** The key was used since the cache last considered dropping it. */
export const usedFlag = 0x08;
/** The entry is newer than the cut that has yet to write its part. */
export const changedFlag = 0x10;
/** The entry has a rank: its position in the order of writing, which the first revisions show. */
export const rankFlag = 0x20;
/** The entry was deleted or moved. A sweep reclaims its bytes. */
export const tombstoneFlag = 0x40;
/** The key or one of its fields has a deadline. The earliest is its first deadline. */
export const anyDeadlineFlag = 0x80;

/** Keys up to this length are stored in the entry. */
export const inlineKeyMax = 254;
/** Stored as the key length if the key is longer. */
export const longKey = 255;
/** Strings up to this length are stored in the entry. */
export const inlineTextMax = packedValueBytesMax;
/** The same before the third revision. */
export const formerInlineTextMax = 1024;
/** The size of a number that refers to the heap. */
export const referenceBytes = 4;
export const numberBytes = 8;
export const firstDeadlineBytes = 12;
export const rankBytes = 6;
/** Offsets in an entry with a first deadline. The deadline is Infinity if only fields have one. */
export const deadlineOffset = entryHeaderBytes;
export const positionOffset = deadlineOffset + 8;

export function kindAt(bytes: Latin1Buffer, at: number): number {
  return (bytes[at] as number) & kindMask;
}

export function hasFlag(bytes: Latin1Buffer, at: number, flag: number): boolean {
  return ((bytes[at] as number) & flag) !== 0;
}

export function isOnHeap(kind: number): boolean {
  return kind === heapKind || kind === openKind;
}

export function valueLength(bytes: Latin1Buffer, at: number): number {
  return (bytes[at + 2] as number) | ((bytes[at + 3] as number) << 8);
}

/** The bytes of the key in the entry. */
export function keyCapacity(bytes: Latin1Buffer, at: number): number {
  const length = bytes[at + 1] as number;
  return length === longKey ? referenceBytes : length;
}

/** The bytes that a key would take in its entry. */
export function keyCapacityFor(key: string): number {
  return key.length > inlineKeyMax ? referenceBytes : key.length;
}

/** The bytes before the key in an entry with these flags. */
export function prefixBytes(flags: number): number {
  return entryHeaderBytes + (flags >> 7) * firstDeadlineBytes + ((flags >> 5) & 1) * rankBytes;
}

/** The offset of the key. */
export function keyStart(bytes: Latin1Buffer, at: number): number {
  return at + prefixBytes(bytes[at] as number);
}

/** The offset of the value. */
export function valueStart(bytes: Latin1Buffer, at: number): number {
  return keyStart(bytes, at) + keyCapacity(bytes, at);
}

/** The end of the entry. */
export function entryEnd(bytes: Latin1Buffer, at: number): number {
  return valueStart(bytes, at) + valueLength(bytes, at);
}

/** The rank of an entry; 0 if it has none. */
export function rankAt(bytes: Latin1Buffer, at: number): number {
  if (!hasFlag(bytes, at, rankFlag)) return 0;
  return bytes.readUIntLE(keyStart(bytes, at) - rankBytes, rankBytes);
}

/** Does nothing if the entry has no room for a rank. */
export function writeRank(bytes: Latin1Buffer, at: number, rank: number): void {
  if (!hasFlag(bytes, at, rankFlag)) return;
  bytes.writeUIntLE(rank, keyStart(bytes, at) - rankBytes, rankBytes);
}

/** Whether the entry has this key. */
export function holdsKey(bytes: Latin1Buffer, at: number, key: string, heap: HeapValues): boolean {
  const { length } = key;
  const from = keyStart(bytes, at);
  if (length > inlineKeyMax) {
    return bytes[at + 1] === longKey && heap.get(readReference(bytes, from)) === key;
  }
  if (bytes[at + 1] !== length) return false;
  for (let i = 0; i < length; i++) if (bytes[from + i] !== key.charCodeAt(i)) return false;
  return true;
}

export function readKey(bytes: Latin1Buffer, at: number, heap: HeapValues | null): string {
  const from = keyStart(bytes, at);
  const length = bytes[at + 1] as number;
  if (length !== longKey) return bytes.latin1Slice(from, from + length);
  return (heap as HeapValues).get(readReference(bytes, from)) as string;
}

export function readReference(bytes: Latin1Buffer, at: number): number {
  return (
    (bytes[at] as number) |
    ((bytes[at + 1] as number) << 8) |
    ((bytes[at + 2] as number) << 16) |
    ((bytes[at + 3] as number) << 24)
  );
}

export function writeReference(bytes: Latin1Buffer, at: number, reference: number): void {
  bytes[at] = reference;
  bytes[at + 1] = reference >> 8;
  bytes[at + 2] = reference >> 16;
  bytes[at + 3] = reference >> 24;
}

/** Whether entries of this kind hold the value itself. Checkpoints and runs copy such bytes. */
export function isInline(kind: number): boolean {
  return kind === textKind || kind === numberKind || kind === packedKind;
}

/** The value in these bytes. A collection is a new object, whose changes go nowhere. */
export function readInline(kind: number, bytes: Latin1Buffer, from: number, to: number): Value {
  if (kind === textKind) return bytes.latin1Slice(from, to);
  return kind === numberKind ? bytes.readDoubleLE(from) : unpackValue(bytes, from, to);
}

/** Whether stored bytes are a value of this kind. */
export function isValidInline(
  kind: number,
  bytes: Latin1Buffer,
  from: number,
  to: number,
): boolean {
  if (kind === numberKind) return to - from === numberBytes;
  return to - from <= inlineTextMax && (kind === textKind || isPackedValue(bytes, from, to));
}
