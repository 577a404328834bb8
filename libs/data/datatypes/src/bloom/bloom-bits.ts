import { bufferBytes, objectBytes } from '../memory/heap-bytes.ts';
import { PartList } from '../part/part-list.ts';
import type { NumberedPart } from '../part/part-list.ts';
import type { PartOwner } from '../part/part.ts';

/** An item changes up to one chunk for each of its bits, so chunks are small. */
const chunkShift = 12;
const chunkBytes = 1 << chunkShift;
const chunkOverheadBytes = objectBytes(5) + bufferBytes(0) + 20;

/** The bytes from `place * chunkBytes` on. */
export class BloomChunk implements NumberedPart {
  index = 0;
  epoch = 0;
  captured: readonly unknown[] | null = null;
  readonly place: number;
  bytes: Buffer;

  constructor(place: number, length: number) {
    this.place = place;
    this.bytes = Buffer.alloc(length);
  }
}

/**
 * The bytes of all layers of a filter, one layer after the other, in chunks. A chunk exists from
 * its first write on. The first chunk is part 0: it always exists, and is no longer than needed.
 */
export class BloomBits {
  readonly parts: PartList;
  readonly first = new BloomChunk(0, 0);
  private readonly chunks: (BloomChunk | null)[] = [this.first];
  private bytes = 0;

  constructor(owner: PartOwner) {
    this.parts = new PartList(owner, () => null);
    this.parts.add(this.first);
  }

  get length(): number {
    return this.bytes;
  }

  /** The memory that so many bytes take once all their chunks exist. */
  static memoryFor(length: number): number {
    return length + Math.ceil(length / chunkBytes) * chunkOverheadBytes;
  }

  /** Appends zeros. */
  grow(bytes: number): void {
    const { first, chunks } = this;
    this.parts.willChange(first);
    this.bytes += bytes;
    if (first.bytes.length < chunkBytes) {
      const longer = Buffer.alloc(Math.min(this.bytes, chunkBytes));
      longer.set(first.bytes);
      first.bytes = longer;
    }
    while (chunks.length * chunkBytes < this.bytes) chunks.push(null);
  }

  /** Bits count from the lowest of each byte. There are fewer than 2^32. */
  has(bit: number): boolean {
    const at = bit >>> 3;
    const byte = this.chunks[at >>> chunkShift]?.bytes[at & (chunkBytes - 1)] ?? 0;
    return (byte & (1 << (bit & 7))) !== 0;
  }

  set(bit: number): void {
    if (this.has(bit)) return;
    const { bytes } = this.chunkForWrite(bit >>> (3 + chunkShift));
    const at = (bit >>> 3) & (chunkBytes - 1);
    bytes[at] = (bytes[at] as number) | (1 << (bit & 7));
  }

  /** The bytes of a range that lies within the length. */
  read(from: number, end: number): string {
    const result = Buffer.alloc(end - from);
    for (let at = from; at < end; at += chunkBytes - (at % chunkBytes)) {
      this.chunks[at >>> chunkShift]?.bytes.copy(result, at - from, at % chunkBytes);
    }
    return result.toString('latin1');
  }

  /** Overwrites bytes. Throws a RangeError if they do not lie within the length. */
  write(from: number, text: string): void {
    const end = from + text.length;
    if (end > this.bytes) throw new RangeError('bits lie behind the end of a Bloom filter');
    for (let at = from; at < end; at += chunkBytes - (at % chunkBytes)) {
      const piece = text.slice(at - from, at - from + chunkBytes - (at % chunkBytes));
      this.chunkForWrite(at >>> chunkShift).bytes.write(piece, at % chunkBytes, 'latin1');
    }
  }

  /** The offset of a chunk and its bytes without trailing zeros, which `write` restores. */
  contentOf({ place, bytes }: BloomChunk): [offset: number, text: string] {
    let end = bytes.length;
    // One byte stays, so that `write` creates the chunk and the parts keep their numbers.
    while (end > 1 && bytes[end - 1] === 0) end--;
    return [place * chunkBytes, bytes.toString('latin1', 0, end)];
  }

  private chunkForWrite(place: number): BloomChunk {
    let chunk = this.chunks[place];
    if (chunk) this.parts.willChange(chunk);
    else {
      chunk = this.chunks[place] = new BloomChunk(place, chunkBytes);
      this.parts.add(chunk);
    }
    return chunk;
  }
}
