import { bufferBytes } from '@kiwi/datatypes';

/** A set of small numbers, with one bit for each. */
export class Bitset {
  private words: Int32Array = new Int32Array(2);
  private count = 0;
  /** Whether another set has the same words, so that a change must copy them first. */
  private isShared = false;

  get size(): number {
    return this.count;
  }

  get bytes(): number {
    return 50 + bufferBytes(this.words.byteLength);
  }

  has(number: number): boolean {
    const at = number >>> 5;
    return at < this.words.length && ((this.words[at] as number) & (1 << number)) !== 0;
  }

  add(number: number): void {
    if (this.has(number)) return;
    this.flip(number);
    this.count++;
  }

  delete(number: number): void {
    if (!this.has(number)) return;
    this.flip(number);
    this.count--;
  }

  /** The lowest member from a number on, or -1. */
  next(from: number): number {
    const { words } = this;
    for (let at = from >>> 5, mask = -1 << from; at < words.length; at++, mask = -1) {
      const word = (words[at] as number) & mask;
      if (word !== 0) return 32 * at + lowestBit(word);
    }
    return -1;
  }

  /** The lowest number from this one on that is no member. */
  nextAbsent(from: number): number {
    const { words } = this;
    for (let at = from >>> 5, mask = -1 << from; at < words.length; at++, mask = -1) {
      const word = ~(words[at] as number) & mask;
      if (word !== 0) return 32 * at + lowestBit(word);
    }
    return Math.max(from, 32 * words.length);
  }

  /** An independent set with the same members. It costs nothing until one of the two changes. */
  copy(): Bitset {
    const copy = new Bitset();
    copy.words = this.words;
    copy.count = this.count;
    copy.isShared = this.isShared = true;
    return copy;
  }

  /** Says that nobody reads the copies any more, so that the next change need not spare them. */
  forgetCopies(): void {
    this.isShared = false;
  }

  private flip(number: number): void {
    const at = number >>> 5;
    const { length } = this.words;
    if (this.isShared || at >= length) {
      const words = new Int32Array(at < length ? length : at + (at >>> 1) + 1);
      words.set(this.words);
      this.words = words;
      this.isShared = false;
    }
    (this.words[at] as number) ^= 1 << number;
  }
}

function lowestBit(word: number): number {
  return 31 - Math.clz32(word & -word);
}
