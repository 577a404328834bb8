/** Which of the 256 byte values belong to a class: 1 for members. */
export type ByteSet = Uint8Array;

function setOf(contains: (byte: number) => boolean): ByteSet {
  return Uint8Array.from({ length: 256 }, (_, byte) => Number(contains(byte)));
}

const within = (byte: number, first: string, last: string): boolean =>
  byte >= first.charCodeAt(0) && byte <= last.charCodeAt(0);
const isDigit = (byte: number): boolean => within(byte, '0', '9');
const isLower = (byte: number): boolean => within(byte, 'a', 'z');
const isUpper = (byte: number): boolean => within(byte, 'A', 'Z');
const isLetter = (byte: number): boolean => isLower(byte) || isUpper(byte);
const isSpace = (byte: number): boolean => byte === 32 || (byte >= 9 && byte <= 13);

/** The classes of Lua's patterns, by their letters, in C's default locale. */
const classes: Readonly<Record<string, ByteSet>> = {
  a: setOf(isLetter),
  c: setOf((byte) => byte < 32 || byte === 127),
  d: setOf(isDigit),
  l: setOf(isLower),
  p: setOf((byte) => byte > 32 && byte < 127 && !isLetter(byte) && !isDigit(byte)),
  s: setOf(isSpace),
  u: setOf(isUpper),
  w: setOf((byte) => isLetter(byte) || isDigit(byte)),
  x: setOf((byte) => isDigit(byte) || within(byte, 'a', 'f') || within(byte, 'A', 'F')),
  z: setOf((byte) => byte === 0),
};

export const anyByte = setOf(() => true);

const singles = Array.from({ length: 256 }, (_, byte) => setOf((other) => other === byte));

export function single(byte: number): ByteSet {
  return singles[byte] as ByteSet;
}

const escapedClasses = singles.map((itself, byte) => {
  const character = String.fromCharCode(byte);
  const known = classes[character.toLowerCase()];
  if (known === undefined) return itself;
  return isLower(byte) ? known : complement(known.slice());
});

/** The class `%letter`; an upper-case letter is the complement, any other character itself. */
export function escapedClass(character: string): ByteSet {
  return escapedClasses[character.charCodeAt(0)] as ByteSet;
}

/** Turns a set into its complement, and returns it. */
export function complement(set: ByteSet): ByteSet {
  for (let byte = 0; byte < 256; byte++) set[byte] = 1 - (set[byte] as number);
  return set;
}

export function addAll(set: ByteSet, other: ByteSet): void {
  for (let byte = 0; byte < 256; byte++) set[byte] ||= other[byte] as number;
}
