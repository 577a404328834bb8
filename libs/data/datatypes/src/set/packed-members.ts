import { bufferBytes, mapEntryBytes, objectBytes, stringBytes } from '../memory/heap-bytes.ts';
import { writeText } from '../string/byte-strings.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import type { ElementSink } from '../string/element-sink.ts';

/** Longer members are stored as separate strings, because changes move bytes. */
const packedLengthMax = 254;
/** Stored as the length if the member is a separate string. */
const isApart = 255;
/** log2 of the group size. Only the offset of each group's first member is recorded. */
const groupBits = 2;
const groupMembers = 2 ** groupBits;

const bytesMin = 64;
const groupsMin = 16;

const noBytes = Buffer.alloc(0) as Latin1Buffer;
const noStarts = new Uint32Array(0);

/** Memory without the members. */
export const packedMembersBytes = objectBytes(6) + 2 * bufferBytes(0);

/** Estimated memory of a member in bytes. */
export function packedMemberBytes({ length }: string): number {
  const place = 1 + Uint32Array.BYTES_PER_ELEMENT / groupMembers;
  return place + (length > packedLengthMax ? stringBytes(length) + mapEntryBytes : length);
}

/**
 * Byte strings by number, stored one after the other in a buffer, each after its length.
 *
 * Large sets spend most of their time waiting for memory. Comparing a member takes one memory
 * access here: its offset follows from its number if all have the same length, and otherwise from
 * the group offsets, which fit in the CPU cache. Separate strings took three accesses. They also
 * take almost twice the memory, and the garbage collector sees one object instead of hundreds.
 */
export class PackedMembers {
  private count = 0;
  private bytes = noBytes;
  /** The start of the free bytes. */
  private end = 0;
  private starts = noStarts;
  /** The size of each member with its length if all are equal; else 0. */
  private step = 0;
  private apart: Map<number, string> | null = null;

  /** Number of members. */
  get size(): number {
    return this.count;
  }

  /** The free bytes of its buffer. */
  get spareBytes(): number {
    return this.bytes.length - this.end;
  }

  /** The member with a number from 0 to below `size`. */
  at(number: number): string {
    const { bytes } = this;
    const start = this.startOf(number) + 1;
    const length = bytes[start - 1] as number;
    if (length === isApart) return this.apart?.get(number) as string;
    return bytes.latin1Slice(start, start + length);
  }

  /** Whether the member with this number equals `member`. */
  isAt(number: number, member: string): boolean {
    const { bytes } = this;
    const { length } = member;
    const start = this.startOf(number);
    const stored = bytes[start] as number;
    if (stored === isApart) return this.apart?.get(number) === member;
    if (stored !== length) return false;
    for (let i = length; i > 0; i--) {
      if (bytes[start + i] !== member.charCodeAt(i - 1)) return false;
    }
    return true;
  }

  /** A new array with all members. */
  all(): string[] {
    return Array.from({ length: this.count }, (_, number) => this.at(number));
  }

  writeAll(sink: ElementSink): void {
    const { bytes, count } = this;
    const view = new DataView(bytes.buffer, bytes.byteOffset, this.end);
    for (let number = 0, at = 0; number < count; number++) {
      const length = bytes[at++] as number;
      if (length === isApart || !sink.takesBytes) sink.text(this.at(number));
      else sink.bytes(view, at, at + length);
      at += packedLength(length);
    }
  }

  push(member: string): void {
    const number = this.count++;
    if (number % groupMembers === 0) this.beginGroup(number >> groupBits);
    const start = this.end;
    const size = this.sizeOf(member);
    if (number === 0) this.step = size;
    else if (size !== this.step) this.step = 0;
    this.makeRoom(start, 0, size);
    this.write(number, start, member);
  }

  /** Replaces a member. */
  set(number: number, member: string): void {
    const start = this.startOf(number);
    const before = 1 + packedLength(this.bytes[start] as number);
    const after = this.sizeOf(member);
    this.forget(number, start);
    if (before !== after) {
      this.step = 0;
      this.makeRoom(start, before, after);
      const groups = (this.count - 1) >> groupBits;
      for (let group = (number >> groupBits) + 1; group <= groups; group++) {
        this.starts[group] = (this.starts[group] as number) + after - before;
      }
    }
    this.write(number, start, member);
  }

  /** Removes the last member. */
  pop(): void {
    const number = --this.count;
    this.end = this.startOf(number);
    this.forget(number, this.end);
  }

  /** Releases unused room. Call it when no more members will follow. */
  trim(): void {
    if (this.end < this.bytes.length) this.resize(this.end);
  }

  /** Reserves as much room as another instance uses. Call it before adding members. */
  protected reserveAs({ end, starts }: PackedMembers): void {
    this.resize(end);
    this.starts = new Uint32Array(starts.length);
  }

  /** Copies the members of another instance. */
  protected copyFrom({ count, bytes, end, starts, step, apart }: PackedMembers): void {
    this.count = count;
    this.bytes = Buffer.from(bytes) as Latin1Buffer;
    this.end = end;
    this.starts = starts.slice();
    this.step = step;
    this.apart = apart === null ? null : new Map(apart);
  }

  private startOf(number: number): number {
    const { bytes, step } = this;
    if (step > 0) return number * step;
    let start = this.starts[number >> groupBits] as number;
    for (let before = number % groupMembers; before > 0; before--) {
      start += 1 + packedLength(bytes[start] as number);
    }
    return start;
  }

  /** The bytes of a member with its length. */
  private sizeOf({ length }: string): number {
    return length > packedLengthMax ? 1 : 1 + length;
  }

  private write(number: number, start: number, member: string): void {
    const { bytes } = this;
    const { length } = member;
    if (length > packedLengthMax) {
      bytes[start] = isApart;
      this.apart ??= new Map();
      this.apart.set(number, member);
      return;
    }
    bytes[start] = length;
    writeText(bytes, start + 1, member);
  }

  private forget(number: number, start: number): void {
    if (this.bytes[start] !== isApart) return;
    this.apart?.delete(number);
    if (this.apart?.size === 0) this.apart = null;
  }

  private beginGroup(group: number): void {
    const { starts } = this;
    if (group === starts.length) {
      this.starts = new Uint32Array(Math.max(groupsMin, 2 * group));
      this.starts.set(starts);
    }
    this.starts[group] = this.end;
  }

  /** Replaces `before` bytes at an offset with room for `after` bytes. */
  private makeRoom(start: number, before: number, after: number): void {
    const end = this.end + after - before;
    if (end > this.bytes.length) this.resize(end + Math.max(bytesMin, end >> 2));
    if (start + before < this.end) {
      this.bytes.copyWithin(start + after, start + before, this.end);
    }
    this.end = end;
  }

  private resize(length: number): void {
    const bytes = Buffer.allocUnsafeSlow(length) as Latin1Buffer;
    this.bytes.copy(bytes, 0, 0, this.end);
    this.bytes = bytes;
  }
}

/** The number of bytes after a length byte. */
function packedLength(length: number): number {
  return length === isApart ? 0 : length;
}
