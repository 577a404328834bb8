import type { Latin1Buffer } from '../string/latin1-buffer.ts';
import { longLength } from '../string/packed-elements.ts';
import { kindMask, PackedHeader, packedKinds } from './packed-header.ts';

const header = new PackedHeader();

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
    const valueAt = endAt(bytes, at);
    const end = endAt(bytes, valueAt);
    if (isText(bytes, startAt(bytes, at), valueAt, field)) {
      return end - startAt(bytes, valueAt) === valueLength ? end - valueLength : -1;
    }
    at = end;
  }
  return -1;
}

// These work like those of `packed-elements.ts`, on bytes instead of a string.

function startAt(bytes: Latin1Buffer, at: number): number {
  return (bytes[at] as number) < longLength ? at + 1 : at + 2;
}

function endAt(bytes: Latin1Buffer, at: number): number {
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
