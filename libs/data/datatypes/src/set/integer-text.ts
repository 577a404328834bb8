import { parseInt64 } from '../number/int64.ts';
import { joined } from '../string/packed-elements.ts';

/**
 * The members of a set of integers as one string in numeric order, like Redis's intset. Each member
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

export function hasInteger(text: string, width: number, member: string): boolean {
  return placeOfInteger(text, width, member) >= 0;
}

/** The integer at an existing position. */
export function integerAt(text: string, width: number, position: number): string {
  const from = position * width;
  const end = from + width;
  const middle = width > exactBytes ? end - 4 : end;
  let high = text.charCodeAt(from) - signBit;
  for (let at = from + 1; at < middle; at++) high = high * 256 + text.charCodeAt(at);
  if (middle === end) return String(high);
  let low = 0;
  for (let at = middle; at < end; at++) low = low * 256 + text.charCodeAt(at);
  const value = high * wordValues + low;
  if (Number.isSafeInteger(value)) return String(value);
  return String(BigInt(high) * BigInt(wordValues) + BigInt(low));
}

/** The text with a new member. Throws a RangeError if it is not an integer in canonical form. */
export function withInteger(text: string, width: number, member: string): string {
  const needed = readInteger(member);
  const wide = needed > width ? resized(text, width, needed) : text;
  const at = searched(wide, Math.max(needed, width));
  return joined(wide.slice(0, at) + keyText(Math.max(needed, width)), wide.slice(at));
}

/** The text without a member; null if it does not exist. */
export function withoutInteger(text: string, width: number, member: string): string | null {
  const at = placeOfInteger(text, width, member);
  if (at < 0) return null;
  const end = at + width;
  // Only the first or the last integer can have determined the width.
  if (at > 0 && end < text.length) return joined(text.slice(0, at), text.slice(end));
  const rest = at === 0 ? text.slice(end) : text.slice(0, at);
  if (rest === '') return '';
  const needed = Math.max(neededAt(rest, 0, width), neededAt(rest, rest.length - width, width));
  // Copies the text, because a slice would keep all of it in memory.
  return needed === width ? joined(rest.charAt(0), rest.slice(1)) : resized(rest, width, needed);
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

/** The key with this number of bytes. */
function keyText(width: number): string {
  const first = bytesMax - width;
  let text = String.fromCharCode((key[first] as number) ^ signBit);
  for (let i = first + 1; i < bytesMax; i++) text += String.fromCharCode(key[i] as number);
  return text;
}

/** The offset of a member; -1 if it does not exist. */
function placeOfInteger(text: string, width: number, member: string): number {
  const needed = read(member);
  if (needed === 0 || needed > width) return -1;
  const at = searched(text, width);
  return at < text.length && difference(text, at, width) === 0 ? at : -1;
}

/** The offset where the key is or would be. */
function searched(text: string, width: number): number {
  let low = 0;
  let high = text.length / width;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (difference(text, middle * width, width) < 0) low = middle + 1;
    else high = middle;
  }
  return low * width;
}

/** Negative if the integer at an offset is below the key, positive if it is above. */
function difference(text: string, at: number, width: number): number {
  const first = bytesMax - width;
  let difference = text.charCodeAt(at) - ((key[first] as number) ^ signBit);
  for (let i = 1; difference === 0 && i < width; i++) {
    difference = text.charCodeAt(at + i) - (key[first + i] as number);
  }
  return difference;
}

/** The bytes that an integer needs. */
function neededAt(text: string, at: number, width: number): number {
  const byteAt = (i: number) => text.charCodeAt(at + i) ^ (i === 0 ? signBit : 0);
  const filling = byteAt(0) < signBit ? 0 : 0xff;
  let spare = 0;
  while (spare + 1 < width && byteAt(spare) === filling) {
    if (byteAt(spare + 1) < signBit !== (filling === 0)) break;
    spare++;
  }
  return width - spare;
}

/** The same integers with another width, which must be sufficient for each. */
function resized(text: string, before: number, width: number): string {
  if (text === '') return '';
  const missing = width - before;
  const bytes = Buffer.alloc((text.length / before) * width);
  let to = 0;
  for (let from = 0; from < text.length; from += before) {
    const filling = text.charCodeAt(from) < signBit ? 0xff : 0;
    for (let i = -missing; i < before; i++) {
      const byte = i < 0 ? filling : text.charCodeAt(from + i) ^ (i === 0 ? signBit : 0);
      bytes[to++] = i === -missing ? byte ^ signBit : byte;
    }
  }
  return bytes.toString('latin1');
}
