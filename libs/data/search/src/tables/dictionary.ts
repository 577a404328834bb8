import { Blobs } from './blobs.ts';
import { Column } from './column.ts';

const { imul } = Math;

/**
 * Finds the number of a byte string. Its owner chooses the numbers, from 1 on. It uses linear
 * hashing, which splits or joins one bucket at a time, so it never pauses to rehash.
 */
export class Dictionary {
  /** The texts by number. */
  readonly texts = new Blobs();
  private readonly hashes = new Column();
  private readonly heads = new Column();
  private readonly nexts = new Column();
  private readonly seed: number;
  private buckets = 1;
  private size = 0;

  /** Clients must not know the seed, or they could fill one bucket. */
  constructor(seed: number) {
    this.seed = seed | 0;
  }

  get bytes(): number {
    return this.texts.bytes + this.hashes.bytes + this.heads.bytes + this.nexts.bytes;
  }

  /** The number of a text, or 0. */
  find(text: string): number {
    const hash = hashOf(text, this.seed);
    let id = this.heads.get(this.bucketOf(hash));
    while (id !== 0 && !(this.hashes.get(id) === hash && this.texts.hasText(id, text))) {
      id = this.nexts.get(id);
    }
    return id;
  }

  /** The text must be new. */
  add(id: number, text: string): void {
    this.texts.setText(id, text);
    this.hashes.set(id, hashOf(text, this.seed));
    this.link(id);
    if (++this.size <= this.buckets) return;
    const added = this.buckets++;
    this.spread(added - highestBit(added));
  }

  /** Lets `find` forget a text. It stays in `texts` until its owner removes it there. */
  unlink(id: number): void {
    const bucket = this.bucketOf(this.hashes.get(id));
    let before = this.heads.get(bucket);
    if (before === id) this.heads.set(bucket, this.nexts.get(id));
    else {
      while (this.nexts.get(before) !== id) before = this.nexts.get(before);
      this.nexts.set(before, this.nexts.get(id));
    }
    this.nexts.set(id, 0);
    this.hashes.set(id, 0);
    this.size--;
    while (this.buckets > 2 * this.size + 1) this.spread(--this.buckets);
  }

  remove(id: number): void {
    this.unlink(id);
    this.texts.resize(id, 0);
  }

  private bucketOf(hash: number): number {
    const half = highestBit(this.buckets);
    const bucket = hash & (2 * half - 1);
    return bucket < this.buckets ? bucket : bucket - half;
  }

  private link(id: number): void {
    const bucket = this.bucketOf(this.hashes.get(id));
    this.nexts.set(id, this.heads.get(bucket));
    this.heads.set(bucket, id);
  }

  /** Moves the entries of a bucket to where they belong with the present number of buckets. */
  private spread(bucket: number): void {
    let id = this.heads.get(bucket);
    this.heads.set(bucket, 0);
    while (id !== 0) {
      const next = this.nexts.get(id);
      this.link(id);
      id = next;
    }
  }
}

function highestBit(number: number): number {
  return 1 << (31 - Math.clz32(number));
}

/** FNV-1a with a seed, and MurmurHash3's final mixing. */
function hashOf(text: string, seed: number): number {
  let hash = seed;
  for (let i = 0; i < text.length; i++) hash = imul(hash ^ text.charCodeAt(i), 0x01000193);
  hash = imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
