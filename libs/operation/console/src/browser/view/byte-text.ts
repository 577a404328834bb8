// Keys and values arrive as byte strings: one character for each byte.

/** Control characters, except line breaks and tabs. A screen does not show them. */
const invisible = /[^\P{Cc}\n\t]/u;

const bytesOf = (byteString: string): Uint8Array =>
  Uint8Array.from(byteString, (character) => character.charCodeAt(0));

/** The text that a byte string encodes in UTF-8, or null if it is something else. */
export function textOf(byteString: string): string | null {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(
      bytesOf(byteString),
    );
    return invisible.test(text) ? null : text;
  } catch {
    return null;
  }
}

export const hexEscape = (character: string): string =>
  `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;

/** For people: text as it is, and other bytes as `\x00`. */
export function shown(byteString: string): string {
  return textOf(byteString) ?? byteString.replace(/[^ -[\]-~]/g, hexEscape);
}

export function byteStringOf(text: string): string {
  let byteString = '';
  for (const byte of new TextEncoder().encode(text)) byteString += String.fromCharCode(byte);
  return byteString;
}
