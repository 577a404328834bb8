/**
 * The encoding of a file. `unknown`: one byte per character below 128, in a code page that the file
 * does not name.
 */
export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'unknown';

/**
 * Quotation marks and the no-break space have the same bytes in the Windows code pages 1250 to
 * 1258, but the other bytes from 128 on represent different letters in each.
 */
const commonToCodePages: Readonly<Record<number, string>> = {
  0x84: '„',
  0x91: '‘',
  0x92: '’',
  0x93: '“',
  0x94: '”',
  0xa0: '\u00A0',
};

/**
 * Detects the encoding by the byte-order mark, or by the zero bytes that UTF-16 has around ASCII.
 */
export function detectEncoding(bytes: Uint8Array): TextEncoding {
  const [first = 1, second = 1] = bytes;
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return 'utf-8';
  } catch {
    return 'unknown';
  }
}

/**
 * The text of a configuration file, without a byte-order mark. Ambiguous bytes become U+FFFD. They
 * are harmless in comments, and `parseConfig` refuses them in values.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = detectEncoding(bytes);
  if (encoding !== 'unknown') return new TextDecoder(encoding).decode(bytes);
  return Array.from(bytes, (byte) =>
    byte < 0x80 ? String.fromCharCode(byte) : (commonToCodePages[byte] ?? '\uFFFD'),
  ).join('');
}
