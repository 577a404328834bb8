import { parseInt64 } from './int64.ts';

/** A Redis string as it is stored: a `number` represents its decimal form. */
export type EncodedString = string | number;

/** Digits and sign of the longest safe integer, -9007199254740991. */
const safeIntegerCharacters = 17;

/**
 * Turns the canonical decimal form of a safe integer into a number, and returns any other byte
 * string unchanged. As in Redis, a string that could be encoded (after APPEND, for example) may
 * also stay as it is.
 */
export function encodeString(text: string): EncodedString {
  const { length } = text;
  if (length === 0 || length > safeIntegerCharacters) return text;
  const value = parseInt64(text);
  return typeof value === 'number' ? value : text;
}

/** The bytes of an encoded string. */
export function decodeString(value: EncodedString): string {
  return typeof value === 'number' ? String(value) : value;
}
