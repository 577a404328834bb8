import { HashValue } from '../hash/hash-value.ts';
import { JsonValue } from '../json/json-value.ts';
import { isPackedJson } from '../json/packed/packed-json.ts';
import { ListValue } from '../list/list-value.ts';
import type { PartedValue } from '../part/part.ts';
import { integersMax } from '../set/integer-text.ts';
import { areIntegers } from '../set/set-peaks.ts';
import { SetValue } from '../set/set-value.ts';
import { isPackedText } from '../sorted-set/packed-text.ts';
import { SortedSetValue } from '../sorted-set/sorted-set-value.ts';
import { writeText } from '../string/byte-strings.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import { endAt, longLength, packedElementsMax } from '../string/packed-elements.ts';
import { kindMask, PackedHeader, packedKinds, packedValueBytesMax } from './packed-header.ts';

// A packed value is a `PackedHeader` and then the one string in which its class holds few elements.
// Checkpoints store these bytes, so neither may ever change.

/** The collections that have a packed form while they are small. */
export type PackableValue = HashValue | JsonValue | ListValue | SetValue | SortedSetValue;

/** Each function fills it before it reads it. One object for all calls saves an allocation. */
const header = new PackedHeader();

/**
 * The number of bytes that {@link packValue} writes, from 4 to `packedValueBytesMax`. It is -1 if
 * the collection is empty or too large, has several parts or field deadlines, or is of another
 * type. Near the limits the answer depends on the history of the value, so no client may see it.
 */
export function packedLengthOf(collection: PartedValue & { readonly type: string }): number {
  if (!isPackable(collection)) return -1;
  const textBytes = collection.packedTextBytes();
  if (textBytes <= 0) return -1;
  const length = headerOf(collection).lengthWith(textBytes);
  return length <= packedValueBytesMax ? length : -1;
}

/** Writes a collection for which {@link packedLengthOf} is not -1. There must be room for it. */
export function packValue(
  collection: PartedValue & { readonly type: string },
  bytes: Latin1Buffer,
  at: number,
): void {
  if (!isPackable(collection)) throw new RangeError(`a ${collection.type} has no packed form`);
  const text = collection.packedText();
  writeText(bytes, headerOf(collection).write(bytes, at, text.length), text);
}

/**
 * A new, untracked collection that shares no memory with `bytes`. They must come from
 * {@link packValue} or have passed `isPackedValue`.
 */
export function unpackValue(bytes: Latin1Buffer, from: number, to: number): PackableValue {
  const { kind, size, textFrom, textTo } = header.read(bytes, from, to);
  const text = bytes.latin1Slice(textFrom, textTo);
  switch (kind) {
    case packedKinds.hash:
      return HashValue.unpacked(text, size, header);
    case packedKinds.list:
      return ListValue.unpacked(text, size);
    case packedKinds.set:
    case packedKinds.integers:
      return SetValue.unpacked(text, size, kind === packedKinds.integers, header);
    case packedKinds.sortedSet:
      return SortedSetValue.unpacked(text, size, header);
    case packedKinds.json:
      return JsonValue.unpacked(text);
    default:
      throw unknownKind();
  }
}

function isPackable(collection: object): collection is PackableValue {
  return 'packedText' in collection;
}

function headerOf(value: PackableValue): PackedHeader {
  switch (value.type) {
    case 'hash':
    case 'zset': {
      const kind = value.type === 'hash' ? packedKinds.hash : packedKinds.sortedSet;
      const { elementBytes, entries } = value.peaks;
      return header.set(kind, value.size, elementBytes, entries, 0);
    }
    case 'set': {
      const kind = value.isIntegerText ? packedKinds.integers : packedKinds.set;
      const { elementBytes, entries, integerEntries } = value.peaks;
      return header.set(kind, value.size, elementBytes, entries, integerEntries);
    }
    case 'list':
      return header.set(packedKinds.list, value.size, 0, 0, 0);
    case 'ReJSON-RL':
      return header.set(packedKinds.json, 0, 0, 0, 0);
  }
}

function unknownKind(): RangeError {
  return new RangeError('a packed value is of no known kind');
}

/**
 * The offset of a field's value in a packed hash, if that value has this length. Another value of
 * that length can then be written over it. It is -1 in every other case, also for another type.
 */
export function packedFieldAt(
  bytes: Latin1Buffer,
  from: number,
  to: number,
  field: string,
  valueLength: number,
): number {
  if (((bytes[from] as number) & kindMask) !== packedKinds.hash) return -1;
  const { textFrom, textTo } = header.read(bytes, from, to);
  for (let at = textFrom; at < textTo;) {
    const valueAt = endInBytes(bytes, at);
    const end = endInBytes(bytes, valueAt);
    if (isText(bytes, startAt(bytes, at), valueAt, field)) {
      return end - startAt(bytes, valueAt) === valueLength ? end - valueLength : -1;
    }
    at = end;
  }
  return -1;
}

// These work like those of `packed-elements.ts`, on bytes instead of a string.

export function startAt(bytes: Latin1Buffer, at: number): number {
  return (bytes[at] as number) < longLength ? at + 1 : at + 2;
}

export function endInBytes(bytes: Latin1Buffer, at: number): number {
  const first = bytes[at] as number;
  if (first < longLength) return at + 1 + first;
  return at + 2 + ((first & ~longLength) << 8) + (bytes[at + 1] as number);
}

function isText(bytes: Latin1Buffer, from: number, to: number, text: string): boolean {
  if (to - from !== text.length) return false;
  for (let i = text.length - 1; i >= 0; i--) {
    if (bytes[from + i] !== text.charCodeAt(i)) return false;
  }
  return true;
}

const integerBytesMax = 8;

/**
 * Whether a range of bytes has the structure of a packed value, so that `unpackValue` and the
 * methods of its result are safe. It takes one step per element. It does not replace a checksum:
 * changed or repeated elements pass.
 */
export function isPackedValue(bytes: Latin1Buffer, from: number, to: number): boolean {
  if (from < 0 || to > bytes.length || to <= from || to - from > packedValueBytesMax) return false;
  const { kind, size, entries, integerEntries, textFrom, textTo } = header.read(bytes, from, to);
  if (textTo <= textFrom || header.lengthWith(textTo - textFrom) !== to - from) return false;
  const text = bytes.latin1Slice(textFrom, textTo);
  if (kind === packedKinds.json) return isPackedJson(text);
  if (size === 0 || size > (kind === packedKinds.integers ? integersMax : packedElementsMax)) {
    return false;
  }
  if (kind === packedKinds.list) return hasElements(text, size);
  if (Math.max(entries, integerEntries) < size) return false;
  switch (kind) {
    case packedKinds.hash:
      return hasElements(text, 2 * size);
    case packedKinds.set:
      return !areIntegers(header) && hasElements(text, size);
    case packedKinds.integers:
      return text.length % size === 0 && text.length <= size * integerBytesMax;
    case packedKinds.sortedSet:
      return isPackedText(text, size);
    default:
      return false;
  }
}

function hasElements(text: string, count: number): boolean {
  let at = 0;
  let found = 0;
  for (; at < text.length; found++) at = endAt(text, at);
  return at === text.length && found === count;
}
