import type { Uint64 } from '../number/int64.ts';

const oneCharacter = Array.from({ length: 256 }, (_, code) => String.fromCharCode(code));

/** Seven groups of seven bits are a safe integer. */
const safeGroups = 7;
/** This many groups hold 64 bits. */
const groupsMax = 10;

/**
 * An integer as a varint: characters with seven bits each, lowest first. The eighth bit means that
 * another one follows.
 */
export function integerText(value: Uint64): string {
  if (value < 0x80) return oneCharacter[Number(value)] as string;
  let text = '';
  let rest = value;
  while (typeof rest === 'bigint') {
    text += oneCharacter[Number(rest & 0x7fn) | 0x80] as string;
    rest >>= 7n;
    if (rest <= Number.MAX_SAFE_INTEGER) rest = Number(rest);
  }
  // Four groups at once spare the small strings between them, and the division of a large number.
  while (rest >= 2 ** 28) {
    const low = rest | 0;
    text += String.fromCharCode(
      groupOf(low),
      groupOf(low >> 7),
      groupOf(low >> 14),
      groupOf(low >> 21),
    );
    rest = Math.floor(rest / 2 ** 28);
  }
  while (rest >= 0x80) {
    text += oneCharacter[groupOf(rest)] as string;
    rest >>= 7;
  }
  return text + (oneCharacter[rest] as string);
}

/** The lowest seven bits, and the bit that says that more follow. */
function groupOf(bits: number): number {
  return (bits & 0x7f) | 0x80;
}

/** The length and characters of a byte string. */
export function stringText(value: string): string {
  return integerText(value.length) + value;
}

/**
 * Reads what {@link integerText} and {@link stringText} wrote. Throws a RangeError for invalid
 * input and at the end of the text.
 */
export class TextReader {
  at = 0;
  private text: string;

  constructor(text: string) {
    this.text = text;
  }

  moveTo(text: string, at: number): void {
    this.text = text;
    this.at = at;
  }

  get isAtEnd(): boolean {
    return this.at >= this.text.length;
  }

  uint64(): Uint64 {
    const first = this.text.charCodeAt(this.at);
    if (first < 0x80) {
      this.at++;
      return first;
    }
    return this.longer();
  }

  /** Reads a count or a length. */
  size(): number {
    const value = this.uint64();
    if (typeof value === 'bigint') throw new RangeError('a length is out of range');
    return value;
  }

  string(): string {
    const from = this.skip(this.size());
    return this.text.slice(from, this.at);
  }

  /** Skips `length` characters and returns the previous position. */
  skip(length: number): number {
    const from = this.at;
    if (length > this.text.length - from) throw new RangeError('an entry ends too early');
    this.at = from + length;
    return from;
  }

  private longer(): Uint64 {
    let value = 0;
    let scale = 1;
    for (let group = 0; group < safeGroups; group++) {
      const code = this.code();
      value += (code & 0x7f) * scale;
      if (code < 0x80) return value;
      scale *= 0x80;
    }
    return this.longest(BigInt(value), BigInt(scale));
  }

  private longest(lower: bigint, scaleOfNext: bigint): Uint64 {
    let value = lower;
    let scale = scaleOfNext;
    for (let group = safeGroups; group < groupsMax; group++) {
      const code = this.code();
      value += BigInt(code & 0x7f) * scale;
      scale *= 0x80n;
      if (code >= 0x80) continue;
      if (value >= 2n ** 64n) break;
      const number = Number(value);
      return Number.isSafeInteger(number) ? number : value;
    }
    throw new RangeError('a number is out of range');
  }

  private code(): number {
    const code = this.text.charCodeAt(this.at++);
    if (Number.isNaN(code)) throw new RangeError('an entry ends too early');
    return code;
  }
}
