import { writeText } from '../string/byte-strings.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';

// A packed element of a sorted set consists of the member's length, the number of bytes of the
// score, the score and the member. An integer score is doubled, plus one if it is negative, and
// stored lowest byte first.

/** The length of a member is stored in one byte. */
export const memberBytesMax = 255;
/** Stored as the size of the score if a double follows. */
export const doubleTag = 8;
/** Integers up to this many bytes can be read with bitwise operations. */
const smallBytes = 3;
/** Larger integers are stored as doubles, because twice the value must be exact. */
const integerMax = 2 ** 51;

const double = new Float64Array(1);
const doubleBytes = new Uint8Array(double.buffer);

/** The length of a packed element. */
export function elementBytes(member: string, score: number): number {
  return 2 + scoreBytes(score) + member.length;
}

/** Writes an element. There must be room for it. */
export function putScored(bytes: Latin1Buffer, at: number, member: string, score: number): void {
  const size = scoreBytes(score);
  bytes[at] = member.length;
  bytes[at + 1] = size;
  if (size === doubleTag) {
    double[0] = score;
    for (let i = 0; i < size; i++) bytes[at + 2 + i] = doubleBytes[i] as number;
  } else {
    let rest = integerForm(score);
    for (let i = 0; i < size; i++, rest = Math.floor(rest / 256)) bytes[at + 2 + i] = rest & 0xff;
  }
  writeText(bytes, at + 2 + size, member);
}

/** The score of the element at an offset. */
export function scoreAt(bytes: Latin1Buffer, at: number): number {
  const size = bytes[at + 1] as number;
  if (size > smallBytes) return longScoreAt(bytes, at + 2, size);
  let value = 0;
  for (let i = size + 1; i > 1; i--) value = (value << 8) | (bytes[at + i] as number);
  return value & 1 ? -(value >> 1) : value >> 1;
}

export function memberStart(bytes: Latin1Buffer, at: number): number {
  return at + 2 + (bytes[at + 1] as number);
}

/** The end of the member, which is the offset of the next element. */
export function memberEnd(bytes: Latin1Buffer, at: number): number {
  return memberStart(bytes, at) + (bytes[at] as number);
}

/** Whether the member of the element at an offset sorts after this one. */
export function isMemberAfter(bytes: Latin1Buffer, at: number, member: string): boolean {
  const start = memberStart(bytes, at);
  const length = bytes[at] as number;
  for (let i = 0; i < length && i < member.length; i++) {
    const difference = (bytes[start + i] as number) - member.charCodeAt(i);
    if (difference !== 0) return difference > 0;
  }
  return length > member.length;
}

function longScoreAt(bytes: Latin1Buffer, from: number, size: number): number {
  if (size === doubleTag) {
    for (let i = 0; i < size; i++) doubleBytes[i] = bytes[from + i] as number;
    return double[0] as number;
  }
  let value = 0;
  for (let i = size - 1; i >= 0; i--) value = 256 * value + (bytes[from + i] as number);
  const magnitude = Math.floor(value / 2);
  return (bytes[from] as number) & 1 ? -magnitude : magnitude;
}

function scoreBytes(score: number): number {
  if (!Number.isInteger(score) || Math.abs(score) > integerMax || Object.is(score, -0)) {
    return doubleTag;
  }
  let bytes = 0;
  for (let rest = integerForm(score); rest > 0; rest = Math.floor(rest / 256)) bytes++;
  return bytes;
}

function integerForm(score: number): number {
  return score < 0 ? -2 * score + 1 : 2 * score;
}
