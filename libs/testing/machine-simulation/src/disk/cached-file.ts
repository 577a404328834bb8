import type { SeededRandom } from '@kiwi/kernel/testing';

const pageBytes = 4096;
/** The unit that a device writes completely or not at all. */
const sectorBytes = 512;
const zeroPage = Buffer.alloc(pageBytes);

/**
 * A file in the page cache and on the device. Pages of zeros take no memory, so a preallocated
 * segment costs almost nothing.
 */
export class CachedFile {
  #size = 0;
  #durableSize = 0;
  #writes = 0;
  #cached = new Map<number, Buffer>();
  /** It shares the buffers of clean pages with the cache. */
  readonly #durable = new Map<number, Buffer>();
  /** For each dirty page, the number of the write that made it dirty. */
  readonly #dirty = new Map<number, number>();
  /** The buffer of a page that a sync has replaced. A new one costs more than the copy into it. */
  #spare: Buffer | undefined;

  get size(): number {
    return this.#size;
  }

  read(target: Uint8Array, position: number): number {
    const length = Math.max(0, Math.min(target.length, this.#size - position));
    for (let done = 0; done < length;) {
      const offset = (position + done) % pageBytes;
      const page = this.#cached.get((position + done - offset) / pageBytes) ?? zeroPage;
      done += page.copy(target, done, offset, Math.min(pageBytes, offset + length - done));
    }
    return length;
  }

  content(): Buffer {
    const content = Buffer.alloc(this.#size);
    this.read(content, 0);
    return content;
  }

  write(bytes: Uint8Array, position: number): void {
    this.#writes++;
    for (let done = 0; done < bytes.length;) {
      const offset = (position + done) % pageBytes;
      const number = (position + done - offset) / pageBytes;
      const piece = bytes.subarray(done, done + pageBytes - offset);
      const staysZero =
        !this.#cached.has(number) &&
        zeroPage.compare(piece, 0, piece.length, 0, piece.length) === 0;
      if (!staysZero) this.#dirtyPage(number).set(piece, offset);
      done += piece.length;
    }
    if (bytes.length > 0) this.#size = Math.max(this.#size, position + bytes.length);
  }

  /**
   * Changes one bit, in the cache and on the device, and returns its offset. It leaves out pages of
   * zeros, which are mostly preallocated space. It returns null if the file has nothing else.
   */
  flipBit(random: SeededRandom): number | null {
    if (this.#cached.size === 0) return null;
    const number = random.pick([...this.#cached.keys()]);
    const offset = random.below(Math.min(pageBytes, this.#size - number * pageBytes));
    const mask = 1 << random.below(8);
    for (const page of new Set([this.#cached.get(number), this.#durable.get(number)])) {
      page?.writeUInt8(page.readUInt8(offset) ^ mask, offset);
    }
    return number * pageBytes + offset;
  }

  /** Returns the function that completes the sync. It need not cover writes that come later. */
  beginSync(): () => void {
    const [writes, size] = [this.#writes, this.#size];
    return () => {
      for (const [number, write] of this.#dirty) {
        if (write > writes) continue;
        this.#spare = this.#durable.get(number);
        this.#durable.set(number, this.#cached.get(number) as Buffer);
        this.#dirty.delete(number);
      }
      this.#durableSize = Math.max(this.#durableSize, size);
    };
  }

  /** As in Linux, the pages count as clean: they can be read, but no later sync writes them. */
  failSync(): void {
    this.#dirty.clear();
  }

  /** Each dirty sector reaches the device with this probability. Returns whether any was dirty. */
  losePower(random: SeededRandom, survival: number): boolean {
    const wasDirty = this.#dirty.size > 0;
    const size = random.chance(survival) ? this.#size : this.#durableSize;
    for (const number of this.#dirty.keys()) {
      const page = Buffer.from(this.#durable.get(number) ?? zeroPage);
      for (let at = 0; at < pageBytes; at += sectorBytes) {
        if (random.chance(survival)) this.#cached.get(number)?.copy(page, at, at, at + sectorBytes);
      }
      this.#durable.set(number, page);
    }
    for (const [number, page] of this.#durable) {
      const end = size - number * pageBytes;
      if (end <= 0) this.#durable.delete(number);
      else if (end < pageBytes) page.fill(0, end);
    }
    this.#dirty.clear();
    this.#cached = new Map(this.#durable);
    this.#size = this.#durableSize = size;
    return wasDirty;
  }

  #dirtyPage(number: number): Buffer {
    const cached = this.#cached.get(number);
    if (cached !== undefined && this.#dirty.has(number)) return cached;
    const page = this.#spare ?? Buffer.allocUnsafeSlow(pageBytes);
    this.#spare = undefined;
    page.set(cached ?? zeroPage);
    this.#cached.set(number, page);
    this.#dirty.set(number, this.#writes);
    return page;
  }
}
