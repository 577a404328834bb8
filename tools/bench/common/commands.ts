import { randomBytes } from 'node:crypto';
import { at } from '../../common/lists.ts';

const poolLength = 1024 * 1024;
const longestValue = 64 * 1024;
/** Values are slices of random text, which cost little to create and do not compress. */
const pool = randomBytes(poolLength + longestValue).toString('base64');

/** Encodes a command of strings as clients do, as text in latin1. */
export function frame(...args: string[]) {
  let text = `*${args.length}\r\n`;
  for (const arg of args) text += `$${arg.length}\r\n${arg}\r\n`;
  return text;
}

/** A key of 16 bytes, as redis-benchmark names them. The prefix has three letters. */
export function keyOf(n: number, prefix = 'key') {
  return `${prefix}:${String(n).padStart(12, '0')}`;
}

/** The value of item `n`. It begins with its version, a digit, so that a reader can check it. */
export function valueOf(n: number, length: number, version = 0) {
  const start = (Math.imul(n * 10 + version, 0x9e3779b1) >>> 0) % poolLength;
  return `${version}${pool.slice(start, start + length - 1)}`;
}

/** A value for overwriting item `n`. */
export function laterValueOf(n: number, length: number) {
  return valueOf(n, length, 1 + randomBelow(9));
}

/** Whether the text is any version of the value of item `n`. */
export function isValueOf(text: unknown, n: number, length: number) {
  return typeof text === 'string' && text === valueOf(n, length, Number(text[0]));
}

export function randomBelow(limit: number) {
  return Math.floor(Math.random() * limit);
}

export function anyOf<T>(items: readonly T[]) {
  return at(items, randomBelow(items.length));
}
