import type { Section, StoredRecord } from '@kiwi/runs';
import { copyBytes, viewOf } from '../../arena/bytes.ts';
import type { Latin1Buffer } from '../../arena/bytes.ts';
import {
  firstDeadlineBytes,
  entryHeaderBytes,
  isInline,
  isValidInline,
  kindMask,
  storedKind,
} from '../../entries/entry.ts';
import { MalformedPage } from '../../pages/page-reader.ts';
import { revision } from '../../revision.ts';
import type { Revision } from '../../revision.ts';
import { bucketBytes, expiryIndexBytes } from '../../table/table-memory.ts';
import { keyPlace } from './sections.ts';

/**
 * The record of a key holds the same bytes as its entry in memory:
 *
 *     kind and flag (1 byte), the deadline if the flag is set (8), the value
 *
 * With `storedKind`, the value is a {@link LargeReference}.
 */
const deadlineFlag = 0x80;
const deadlineBytes = 8;

/** What the record of a key says about a value that has records of its own. */
export interface LargeReference {
  /** The tag of the collection's codec; 0 for a string. */
  readonly tag: number;
  /** It is unique within the table. */
  readonly id: number;
  /** It is 0 for an indexed value. */
  readonly parts: number;
  /** The memory that the value takes when all of it is loaded. */
  readonly bytes: number;
  /** The earliest deadline of a field; Infinity if there is none. */
  readonly fieldMs: number;
  /** See `lengthOf`. Records from before the fourth revision lack it. */
  readonly length?: number | undefined;
}

/** Layout: tag (1), id (6), parts (4), bytes (8), deadline of a field (8), perhaps length (6). */
const largeReferenceBytes = 27;
const lengthBytes = 6;

export function readLargeReference(bytes: Latin1Buffer, at: number, to = at): LargeReference {
  const lengthAt = at + largeReferenceBytes;
  return {
    tag: bytes[at] as number,
    id: bytes.readUIntLE(at + 1, 6),
    parts: bytes.readUInt32LE(at + 7),
    bytes: bytes.readDoubleLE(at + 11),
    fieldMs: bytes.readDoubleLE(at + 19),
    length: to > lengthAt ? bytes.readUIntLE(lengthAt, lengthBytes) : undefined,
  };
}

export function encodeLargeReference(reference: LargeReference, length?: number): Latin1Buffer {
  const size = largeReferenceBytes + (length === undefined ? 0 : lengthBytes);
  const bytes = Buffer.allocUnsafe(size) as Latin1Buffer;
  if (length !== undefined) bytes.writeUIntLE(length, largeReferenceBytes, lengthBytes);
  bytes[0] = reference.tag;
  bytes.writeUIntLE(reference.id, 1, 6);
  bytes.writeUInt32LE(reference.parts, 7);
  bytes.writeDoubleLE(reference.bytes, 11);
  bytes.writeDoubleLE(reference.fieldMs, 19);
  return bytes;
}

/** About the size of the record of one part. */
export function partBytesOf({ bytes, parts }: LargeReference): number {
  return Math.floor(bytes / Math.max(1, parts));
}

/** The record of a key, taken apart. One object serves many records in turn. */
export class KeyRecord {
  kind = 0;
  /** Infinity if the key has none. */
  deadlineMs = Infinity;
  /** The value is in these bytes, which belong to somebody else. */
  bytes = Buffer.alloc(0) as Latin1Buffer;
  from = 0;
  to = 0;
  /** A view of `bytes`, if their owner has one. It copies a short value several times faster. */
  #view: DataView | null = null;

  /** Null unless the kind is `storedKind`. */
  get large(): LargeReference | null {
    return this.kind === storedKind ? readLargeReference(this.bytes, this.from, this.to) : null;
  }

  /** The earliest deadline of the key or a field; Infinity if there is none. */
  get firstDeadlineMs(): number {
    return Math.min(this.deadlineMs, this.large?.fieldMs ?? Infinity);
  }

  /** What the key counts for `maxmemory`: about the memory that it takes when it is loaded. */
  logicalBytes(key: string): number {
    const earliestDeadline =
      this.firstDeadlineMs === Infinity ? 0 : firstDeadlineBytes + expiryIndexBytes;
    const value = this.large?.bytes ?? this.to - this.from;
    return entryHeaderBytes + bucketBytes + earliestDeadline + key.length + value;
  }

  set(
    kind: number,
    deadlineMs: number,
    bytes: Latin1Buffer,
    from: number,
    to: number,
    view: DataView | null = null,
  ): this {
    this.#view = view;
    this.kind = kind;
    this.deadlineMs = deadlineMs;
    this.bytes = bytes;
    this.from = from;
    this.to = to;
    return this;
  }

  /** @param rules the revision in force. Members without the fourth one cannot read a length. */
  setLarge(deadlineMs: number, reference: LargeReference, rules: Revision = revision.third): this {
    const length = rules >= revision.fourth ? reference.length : undefined;
    const bytes = encodeLargeReference(reference, length);
    return this.set(storedKind, deadlineMs, bytes, 0, bytes.length);
  }

  /** @throws MalformedPage */
  read(record: StoredRecord): this {
    const { bytes, to } = record;
    const kind = (bytes[record.from] as number) & kindMask;
    const deadlineMs = deadlineOfRecord(record);
    const from = record.from + (deadlineMs === Infinity ? 1 : 1 + deadlineBytes);
    const extraBytes = to - from - largeReferenceBytes;
    const isValid = isInline(kind)
      ? from <= to && isValidInline(kind, bytes, from, to)
      : kind === storedKind && (extraBytes === 0 || extraBytes === lengthBytes);
    if (!isValid) throw new MalformedPage('its value has the wrong form');
    return this.set(kind, deadlineMs, bytes, from, to);
  }

  write(keys: Pick<Section, 'put'>, slotIndex: number, key: string, formerBytes = 0): void {
    const hasDeadline = this.deadlineMs !== Infinity;
    const headBytes = hasDeadline ? 1 + deadlineBytes : 1;
    const length = headBytes + this.to - this.from;
    const { bytes, from } = keys.put(keyPlace(slotIndex, key), key, length, formerBytes);
    bytes[from] = hasDeadline ? this.kind | deadlineFlag : this.kind;
    if (hasDeadline) bytes.writeDoubleLE(this.deadlineMs, from + 1);
    if (this.#view === null) this.bytes.copy(bytes, from + headBytes, this.from, this.to);
    else copyBytes(this.#view, this.from, viewOf(bytes), from + headBytes, this.to - this.from);
  }
}

/** The deadline in the record of a key; Infinity if there is none. */
export function deadlineOfRecord({ bytes, from, to }: StoredRecord): number {
  const hasDeadline = ((bytes[from] as number) & deadlineFlag) !== 0;
  return hasDeadline && to - from > deadlineBytes ? bytes.readDoubleLE(from + 1) : Infinity;
}
