import { byteStringOf, hexEscape, textOf } from '../view/byte-text.ts';

/** The pattern for a search. Without a wildcard, people mean a part of the name. */
export const patternOfSearch = (search: string): string =>
  /[*?[\]]/.test(search) ? search : search === '' ? '*' : `*${search}*`;

/** The pattern for exactly the keys with this prefix, as a user would type it. */
export function patternOfPrefix(prefix: string): string {
  const literal = prefix.replace(/[*?[\]\\]/g, '\\$&');
  const text = textOf(literal)?.replace(/\p{Cc}/gu, hexEscape);
  return `${text ?? literal.replace(/[^ -~]/g, hexEscape)}*`;
}

/** The argument of MATCH for a typed pattern, in which `\xff` stands for that byte. */
export const matchArgument = (pattern: string): string =>
  byteStringOf(pattern).replace(/\\(?:x([\da-fA-F]{2})|.)/gs, (escape, hex?: string) =>
    hex === undefined ? escape : `\\${String.fromCharCode(parseInt(hex, 16))}`,
  );
