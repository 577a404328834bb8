/** Which of the 256 byte values belong to a class: 1 for members. */
type ByteSet = Uint8Array;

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

const anyByte = setOf(() => true);

const singles = Array.from({ length: 256 }, (_, byte) =>
  new Uint8Array(256).fill(1, byte, byte + 1),
);

function single(byte: number): ByteSet {
  return singles[byte] as ByteSet;
}

const escapedClasses = singles.map((itself, byte) => {
  const character = String.fromCharCode(byte);
  const known = classes[character.toLowerCase()];
  if (known === undefined) return itself;
  return isLower(byte) ? known : complement(known.slice());
});

/** The class `%letter`; an upper-case letter is the complement, any other character itself. */
function escapedClass(character: string): ByteSet {
  return escapedClasses[character.charCodeAt(0)] as ByteSet;
}

/** Turns a set into its complement, and returns it. */
function complement(set: ByteSet): ByteSet {
  for (let byte = 0; byte < 256; byte++) set[byte] = 1 - (set[byte] as number);
  return set;
}

function addAll(set: ByteSet, other: ByteSet): void {
  for (let byte = 0; byte < 256; byte++) set[byte] ||= other[byte] as number;
}

/** A pattern that does not make sense. Lua reports it only when matching gets there. */
export class PatternError extends Error {}

export type PatternItem =
  | { readonly kind: 'bytes'; readonly set: ByteSet; readonly repeat: '' | '*' | '+' | '-' | '?' }
  | { readonly kind: 'open'; readonly isPosition: boolean }
  | { readonly kind: 'close' }
  | { readonly kind: 'back'; readonly capture: number }
  | { readonly kind: 'balance'; readonly open: number; readonly close: number }
  | { readonly kind: 'frontier'; readonly set: ByteSet }
  | { readonly kind: 'end' }
  | { readonly kind: 'fault'; readonly text: string };

export interface CompiledPattern {
  /** Whether it begins with `^`. */
  readonly isAnchored: boolean;
  readonly items: readonly PatternItem[];
}

/** A pattern without these characters is a plain text. */
export const specialCharacters = /[\^$*+?.([%-]/;

const fault = (text: string): PatternItem => ({ kind: 'fault', text });

/** Compiles a Lua pattern (Lua 5.1 Reference Manual, section 5.4.1). */
export function compilePattern(pattern: string): CompiledPattern {
  const isAnchored = pattern.startsWith('^');
  const items: PatternItem[] = [];
  let at = isAnchored ? 1 : 0;
  while (at < pattern.length) {
    const [item, next] = itemAt(pattern, at);
    items.push(item);
    if (item.kind === 'fault') break;
    at = next;
  }
  return { isAnchored, items };
}

function itemAt(pattern: string, at: number): [item: PatternItem, next: number] {
  const character = pattern[at] as string;
  if (character === '(') {
    const isPosition = pattern[at + 1] === ')';
    return [{ kind: 'open', isPosition }, at + (isPosition ? 2 : 1)];
  }
  if (character === ')') return [{ kind: 'close' }, at + 1];
  if (character === '$' && at + 1 === pattern.length) return [{ kind: 'end' }, at + 1];
  if (character === '%') {
    const escaped = pattern[at + 1];
    if (escaped === 'b') {
      if (at + 3 >= pattern.length) return [fault('unbalanced pattern'), at];
      const open = pattern.charCodeAt(at + 2);
      const close = pattern.charCodeAt(at + 3);
      return [{ kind: 'balance', open, close }, at + 4];
    }
    if (escaped === 'f') {
      if (pattern[at + 2] !== '[') return [fault("missing '[' after '%f' in pattern"), at];
      const bracket = bracketAt(pattern, at + 2);
      return bracket === null
        ? [fault("malformed pattern (missing ']')"), at]
        : [{ kind: 'frontier', set: bracket.set }, bracket.next];
    }
    if (escaped !== undefined && /[0-9]/.test(escaped)) {
      return [{ kind: 'back', capture: Number(escaped) }, at + 2];
    }
  }
  return bytesAt(pattern, at);
}

/** A class of bytes and its quantifier. */
function bytesAt(pattern: string, at: number): [item: PatternItem, next: number] {
  const character = pattern[at] as string;
  let set: ByteSet;
  let next = at + 1;
  if (character === '%') {
    const escaped = pattern[at + 1];
    if (escaped === undefined) return [fault("malformed pattern (ends with '%')"), at];
    set = escapedClass(escaped);
    next = at + 2;
  } else if (character === '[') {
    const bracket = bracketAt(pattern, at);
    if (bracket === null) return [fault("malformed pattern (missing ']')"), at];
    ({ set, next } = bracket);
  } else set = character === '.' ? anyByte : single(character.charCodeAt(0));
  const quantifier = pattern[next];
  if (quantifier === '*' || quantifier === '+' || quantifier === '-' || quantifier === '?') {
    return [{ kind: 'bytes', set, repeat: quantifier }, next + 1];
  }
  return [{ kind: 'bytes', set, repeat: '' }, next];
}

/** The set that begins with `[` at a position; null if it does not end. */
function bracketAt(pattern: string, start: number): { set: ByteSet; next: number } | null {
  let at = start + 1;
  const isComplement = pattern[at] === '^';
  if (isComplement) at++;
  const set = new Uint8Array(256);
  // A closing bracket in the first place is an element.
  for (let isFirst = true; isFirst || pattern[at] !== ']'; isFirst = false) {
    const character = pattern[at];
    if (character === undefined) return null;
    if (character === '%') {
      const escaped = pattern[at + 1];
      if (escaped === undefined) return null;
      addAll(set, escapedClass(escaped));
      at += 2;
    } else if (
      pattern[at + 1] === '-' &&
      pattern[at + 2] !== undefined &&
      pattern[at + 2] !== ']'
    ) {
      set.fill(1, character.charCodeAt(0), pattern.charCodeAt(at + 2) + 1);
      at += 3;
    } else {
      set[character.charCodeAt(0)] = 1;
      at++;
    }
  }
  return { set: isComplement ? complement(set) : set, next: at + 1 };
}
