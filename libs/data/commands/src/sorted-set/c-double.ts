import { parseDouble, parseInt64 } from '@kiwi/datatypes';

const leadingSpace = /^[ \t\n\v\f\r]+/;
const decimal = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;

/**
 * Reads a double as C's `strtod` does for a complete C string: it ends at a NUL byte, may begin
 * with spaces, and is 0 when empty. Overflow gives infinity. Null for any other text and for NaN.
 */
export function cDouble(text: string): number | null {
  const integer = parseInt64(text);
  if (integer !== null) return Number(integer);
  const cText = text.split('\0', 1)[0] as string;
  if (cText === '') return 0;
  const number = cText.replace(leadingSpace, '');
  return decimal.test(number) ? Number(number) : parseDouble(number);
}
