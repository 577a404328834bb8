const largest = 2n ** 64n - 1n;
/** A number with more digits exceeds 64 bits in every base. */
const digitsMax = 64;

const isSpace = (code: number): boolean => code === 32 || (code >= 9 && code <= 13);

/** The value of a digit or a letter; Infinity for anything else. */
function digitOf(code: number): number {
  if (code >= 48 && code <= 57) return code - 48;
  const lower = code | 32;
  return lower >= 97 && lower <= 122 ? lower - 87 : Infinity;
}

/** As C's `strtoul` with 64 bits, in linear time. Null unless only spaces follow the number. */
export function parseInBase(text: string, base: number): number | null {
  let [at, end] = [0, text.length];
  while (isSpace(text.charCodeAt(at))) at++;
  while (end > at && isSpace(text.charCodeAt(end - 1))) end--;
  const isNegative = text[at] === '-';
  if (isNegative || text[at] === '+') at++;
  if (base === 16 && /^0x[0-9a-f]/i.test(text.slice(at, at + 3))) at += 2;
  if (at >= end) return null;
  let small = 0;
  for (let i = at; i < end; i++) {
    const digit = digitOf(text.charCodeAt(i));
    if (digit >= base) return null;
    small = small * base + digit;
  }
  if (!isNegative && Number.isSafeInteger(small)) return small;
  while (text[at] === '0') at++;
  if (end - at > digitsMax) return Number(largest);
  let value = 0n;
  for (; at < end; at++) value = value * BigInt(base) + BigInt(digitOf(text.charCodeAt(at)));
  if (value > largest) return Number(largest);
  return Number(isNegative ? BigInt.asUintN(64, -value) : value);
}
