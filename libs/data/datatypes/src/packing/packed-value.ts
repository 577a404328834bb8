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
import { endOf } from '../string/element-bytes.ts';
import { packedElementsMax } from '../string/packed-elements.ts';
import type { Workspace } from '../string/workspace.ts';
import { kindMask, PackedHeader, packedKinds, packedValueBytesMax } from './packed-header.ts';

// A packed value is a `PackedHeader` and then the bytes in which its class holds few elements.
// Checkpoints store these bytes, so neither may ever change.

/** The collections that have a packed form while they are small. */
export type PackableValue = JsonValue | PackedCollection;
/** Those of them that work on their packed form. */
export type PackedCollection = HashValue | ListValue | SetValue | SortedSetValue;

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
  const { kind, textFrom, textTo } = header.read(bytes, from, to);
  const text = bytes.latin1Slice(textFrom, textTo);
  return kind === packedKinds.json ? JsonValue.unpacked(text) : collectionOf(header, text);
}

/** The collection with the figures of a header and the bytes that follow it. */
export function collectionOf(figures: PackedHeader, content: string | Workspace): PackedCollection {
  const { kind, size } = figures;
  switch (kind) {
    case packedKinds.hash:
      return HashValue.unpacked(content, size, figures);
    case packedKinds.list:
      return ListValue.unpacked(content, size);
    case packedKinds.set:
    case packedKinds.integers:
      return SetValue.unpacked(content, size, kind === packedKinds.integers, figures);
    case packedKinds.sortedSet:
      return SortedSetValue.unpacked(content, size, figures);
    default:
      throw unknownKind();
  }
}

function isPackable(collection: object): collection is PackableValue {
  return 'packedText' in collection;
}

/** The result is valid until the next call of a function of this file. */
export function headerOf(value: PackableValue): PackedHeader {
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

/** Whether the packed value at an offset is a list. */
export function isPackedList(bytes: Latin1Buffer, at: number): boolean {
  return ((bytes[at] as number) & kindMask) === packedKinds.list;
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
  if (kind === packedKinds.json) return isPackedJson(bytes.latin1Slice(textFrom, textTo));
  if (size === 0 || size > (kind === packedKinds.integers ? integersMax : packedElementsMax)) {
    return false;
  }
  if (kind === packedKinds.list) return hasElements(bytes, textFrom, textTo, size);
  if (Math.max(entries, integerEntries) < size) return false;
  switch (kind) {
    case packedKinds.hash:
      return hasElements(bytes, textFrom, textTo, 2 * size);
    case packedKinds.set:
      return !areIntegers(header) && hasElements(bytes, textFrom, textTo, size);
    case packedKinds.integers:
      return (textTo - textFrom) % size === 0 && textTo - textFrom <= size * integerBytesMax;
    case packedKinds.sortedSet:
      return isPackedText(bytes, textFrom, textTo, size);
    default:
      return false;
  }
}

function hasElements(bytes: Latin1Buffer, from: number, to: number, count: number): boolean {
  let at = from;
  let found = 0;
  for (; at < to; found++) at = endOf(bytes, at);
  return at === to && found === count;
}
