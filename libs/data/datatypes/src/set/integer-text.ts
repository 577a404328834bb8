import { parseInt64 } from '../number/int64.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import type { Workspace } from '../string/workspace.ts';

/**
 * The members of a set of integers as bytes in numeric order, like Redis's intset. Each member
 * takes as many bytes as the largest needs. This is the `width` of the text: its length divided by
 * the number of members, or 0 if it is empty. The highest byte comes first, with its highest bit
 * inverted, so that the byte order equals the numeric order.
 */

/** A larger set uses another form, because each change rewrites the whole text. */
export const integersMax = 512;
const signBit = 0x80;
const bytesMax = 8;
/** Digits and sign of the longest 64-bit integer. */
const charactersMax = 20;
/** Integers up to this size are exact as numbers. */
const exactBytes = 6;
const wordValues = 2 ** 32;

/** The last integer that was read, in two's complement. */
const key = new Uint8Array(bytesMax);
const words = new DataView(key.buffer);

/**
 * Requires distinct members. Throws a RangeError if one of them is not an integer in canonical
 * form.
 */
export function integerText(members: readonly string[]): string {
  const width = members.reduce((most, member) => Math.max(most, readInteger(member)), 0);
  const keys = members.map((member) => {
    read(member);
    return keyText(width);
  });
  return keys.sort().join('');
}

export function hasInteger(space: Workspace, width: number, member: string): boolean {
  return placeOfInteger(space, width, member) >= 0;
}

/** The integer at an existing position. It is a number if that is exact. */
export function integerAt(space: Workspace, width: number, position: number): number | bigint {
  const { bytes } = space;
  const from = space.from + position * width;
  const end = from + width;
  const middle = width > exactBytes ? end - 4 : end;
  let high = (bytes[from] as number) - signBit;
  for (let at = from + 1; at < middle; at++) high = high * 256 + (bytes[at] as number);
  if (middle === end) return high;
  const low = space.view.getUint32(middle);
  const value = high * wordValues + low;
  return Number.isSafeInteger(value) ? value : BigInt(high) * BigInt(wordValues) + BigInt(low);
}

/** Adds a new member. Throws a RangeError if it is not an integer in canonical form. */
export function addInteger(space: Workspace, formerWidth: number, member: string): void {
  const width = Math.max(readInteger(member), formerWidth);
  changeWidth(space, formerWidth, width);
  const place = searched(space, width);
  const at = space.splice(place, place, width);
  for (let i = 0; i < width; i++) space.bytes[at + i] = keyByte(width, i);
}

/** Removes an existing member. */
export function removeInteger(space: Workspace, width: number, member: string): void {
  const at = placeOfInteger(space, width, member);
  space.splice(at, at + width, 0);
  const { bytes, from, to } = space;
  if (from === to) return;
  // The first or the last integer is the widest.
  const needed = Math.max(neededAt(bytes, from, width), neededAt(bytes, to - width, width));
  changeWidth(space, width, needed);
}

/** Stores a member in `key` and returns the bytes it needs; 0 if it is not an integer. */
function read(member: string): number {
  const value = member.length <= charactersMax ? parseInt64(member) : null;
  if (value === null) return 0;
  const isNumber = typeof value === 'number';
  const high = isNumber ? Math.floor(value / wordValues) : Number(value >> 32n);
  const low = isNumber ? value | 0 : Number(BigInt.asIntN(32, value));
  words.setInt32(0, high);
  words.setInt32(4, low);
  const isShort = high === low >> 31;
  const upper = isShort ? low : high;
  let bytes = isShort ? 1 : 5;
  for (let limit = 128; upper >= limit || upper < -limit; limit *= 256) bytes++;
  return bytes;
}

/** Works like {@link read}, but throws a RangeError if the member is not an integer. */
function readInteger(member: string): number {
  const bytes = read(member);
  if (bytes === 0) throw new RangeError('a member is no integer');
  return bytes;
}

/** One byte of the key in its stored form. */
function keyByte(width: number, i: number): number {
  return (key[bytesMax - width + i] as number) ^ (i === 0 ? signBit : 0);
}

/** The key with this number of bytes. */
function keyText(width: number): string {
  let text = '';
  for (let i = 0; i < width; i++) text += String.fromCharCode(keyByte(width, i));
  return text;
}

/** The offset of a member; -1 if it does not exist. */
function placeOfInteger(space: Workspace, width: number, member: string): number {
  const needed = read(member);
  if (needed === 0 || needed > width) return -1;
  const at = searched(space, width);
  return at < space.to && difference(space.bytes, at, width) === 0 ? at : -1;
}

/** The offset where the key is or would be. */
function searched({ bytes, from, length }: Workspace, width: number): number {
  let low = 0;
  let high = length / width;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (difference(bytes, from + middle * width, width) < 0) low = middle + 1;
    else high = middle;
  }
  return from + low * width;
}

/** Negative if the integer at an offset is below the key, positive if it is above. */
function difference(bytes: Latin1Buffer, at: number, width: number): number {
  let difference = 0;
  for (let i = 0; difference === 0 && i < width; i++) {
    difference = (bytes[at + i] as number) - keyByte(width, i);
  }
  return difference;
}

/** The bytes that an integer needs. */
function neededAt(bytes: Latin1Buffer, at: number, width: number): number {
  const byteAt = (i: number) => (bytes[at + i] as number) ^ (i === 0 ? signBit : 0);
  const filling = byteAt(0) < signBit ? 0 : 0xff;
  let spare = 0;
  while (spare + 1 < width && byteAt(spare) === filling) {
    if (byteAt(spare + 1) < signBit !== (filling === 0)) break;
    spare++;
  }
  return width - spare;
}

/** Gives the integers another width, which must be sufficient for each. */
function changeWidth(space: Workspace, before: number, width: number): void {
  const missing = width - before;
  if (missing === 0 || space.length === 0) return;
  const text = space.toText();
  let to = space.splice(space.from, space.to, (text.length / before) * width);
  const { bytes } = space;
  for (let from = 0; from < text.length; from += before) {
    const filling = text.charCodeAt(from) < signBit ? 0xff : 0;
    for (let i = -missing; i < before; i++) {
      const byte = i < 0 ? filling : text.charCodeAt(from + i) ^ (i === 0 ? signBit : 0);
      bytes[to++] = i === -missing ? byte ^ signBit : byte;
    }
  }
}
