/** A Bloom filter of places. Both bits of a place are in one word, so a test waits for one load. */
export class PlaceFilter {
  readonly #words: Int32Array;

  /** @param bytes a power of two, from 4 bytes to 16 MiB */
  constructor(bytes: number) {
    this.#words = new Int32Array(bytes / 4);
  }

  get bytes(): number {
    return this.#words.byteLength;
  }

  add(place: number): void {
    const hash = hashOf(place);
    const at = hash & (this.#words.length - 1);
    this.#words[at] = (this.#words[at] as number) | bitsOf(hash);
  }

  mayHave(place: number): boolean {
    const hash = hashOf(place);
    return (bitsOf(hash) & ~(this.#words[hash & (this.#words.length - 1)] as number)) === 0;
  }
}

function hashOf(place: number): number {
  const hash = Math.imul(place | 0, 0x9e3779b1) ^ Math.imul((place / 2 ** 32) | 0, 0x85ebca6b);
  return hash ^ (hash >>> 15);
}

function bitsOf(hash: number): number {
  return (1 << (hash >>> 27)) | (1 << ((hash >>> 22) & 31));
}
