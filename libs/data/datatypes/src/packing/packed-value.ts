import { HashValue } from '../hash/hash-value.ts';
import { JsonValue } from '../json/json-value.ts';
import { ListValue } from '../list/list-value.ts';
import type { PartedValue } from '../part/part.ts';
import { SetValue } from '../set/set-value.ts';
import { SortedSetValue } from '../sorted-set/sorted-set-value.ts';
import { writeText } from '../string/latin1-buffer.ts';
import type { Latin1Buffer } from '../string/latin1-buffer.ts';
import { PackedHeader, packedKinds, packedValueBytesMax } from './packed-header.ts';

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
