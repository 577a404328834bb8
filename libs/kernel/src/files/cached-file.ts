/** How a device divides a file. Both units divide 4,096. */
export interface Geometry {
  /** A write makes whole blocks dirty, also with bytes that a failed sync has lost before. */
  readonly blockBytes: number;
  /** The unit that the device writes completely or not at all. */
  readonly sectorBytes: number;
}

/** Decides what a power loss leaves of the things that were not synced. */
export interface Survival {
  keepsChangeOfNames(): boolean;
  /** Without it, the first change of names that is lost takes all later ones along. */
  readonly reordersNames?: boolean;
  keptSize(syncedSize: number, size: number): number;
  keepsSector(): boolean;
}

/** The dirty bytes of a page, and the number of the write that made it dirty. */
interface Dirt {
  readonly write: number;
  from: number;
  to: number;
}

const pageBytes = 4096;
const zeroPage = Buffer.alloc(pageBytes);

/**
 * A file in the page cache and on the device. Pages of zeros take no memory, so a preallocated
 * segment costs almost nothing.
 */
export class CachedFile {
  readonly #geometry: Geometry;
  #size = 0;
  #durableSize = 0;
  #writes = 0;
  readonly #cached = new Map<number, Buffer>();
  /** It shares the buffers of clean pages with the cache. */
  readonly #durable = new Map<number, Buffer>();
  readonly #dirty = new Map<number, Dirt>();
  /** The buffer of a page that a sync has replaced. A new one costs more than the copy into it. */
  #spare: Buffer | undefined;

  constructor(geometry: Geometry) {
    this.#geometry = geometry;
  }

  get size(): number {
    return this.#size;
  }

  get content(): Buffer {
    const content = Buffer.alloc(this.#size);
    this.read(content, 0);
    return content;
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

  write(bytes: Uint8Array, position: number): void {
    this.#writes++;
    for (let done = 0; done < bytes.length;) {
      const offset = (position + done) % pageBytes;
      const number = (position + done - offset) / pageBytes;
      const piece = bytes.subarray(done, done + pageBytes - offset);
      const staysZero =
        !this.#cached.has(number) &&
        zeroPage.compare(piece, 0, piece.length, 0, piece.length) === 0;
      if (!staysZero) this.#dirtyPage(number, offset, offset + piece.length).set(piece, offset);
      done += piece.length;
    }
    if (bytes.length > 0) this.#size = Math.max(this.#size, position + bytes.length);
  }

  /** Replaces the content, in the cache and on the device. */
  reset(content: Uint8Array): void {
    for (const pages of [this.#cached, this.#durable, this.#dirty]) pages.clear();
    this.#size = this.#durableSize = 0;
    this.write(content, 0);
    this.beginSync()();
  }

  /**
   * Changes one bit, in the cache and on the device, and returns its offset. It leaves out pages of
   * zeros, which are mostly preallocated space. It returns null if the file has nothing else.
   */
  flipBit(random: { below(end: number): number }): number | null {
    if (this.#cached.size === 0) return null;
    const number = [...this.#cached.keys()][random.below(this.#cached.size)] as number;
    const offset = random.below(Math.min(pageBytes, this.#size - number * pageBytes));
    const mask = 1 << random.below(8);
    for (const page of new Set([this.#cached.get(number), this.#durable.get(number)])) {
      page?.writeUInt8(page.readUInt8(offset) ^ mask, offset);
    }
    return number * pageBytes + offset;
  }

  /** Returns the function that completes the sync. It need not cover writes that come later. */
  beginSync(): () => void {
    const writes = this.#writes;
    const size = this.#size;
    return () => {
      for (const [number, { write, from, to }] of this.#dirty) {
        if (write > writes) continue;
        const cached = this.#cached.get(number) as Buffer;
        const old = this.#durable.get(number);
        const page = to - from === pageBytes ? cached : Buffer.from(old ?? zeroPage);
        if (page !== cached) cached.copy(page, from, from, to);
        this.#spare = old;
        this.#durable.set(number, page);
        this.#dirty.delete(number);
      }
      this.#durableSize = Math.max(this.#durableSize, size);
    };
  }

  /** As in Linux, the pages count as clean: they can be read, but no later sync writes them. */
  failSync(): void {
    this.#dirty.clear();
  }

  /** The file that a power loss would leave. This one does not change. */
  afterPowerLoss(survival: Survival): CachedFile {
    const { sectorBytes } = this.#geometry;
    const size = survival.keptSize(this.#durableSize, this.#size);
    const pages = new Map([...this.#durable].map(([number, page]) => [number, Buffer.from(page)]));
    for (const [number, { from, to }] of this.#dirty) {
      const page = pages.get(number) ?? Buffer.alloc(pageBytes);
      for (let at = from; at < to; at += sectorBytes) {
        const end = Math.min(at + sectorBytes, to);
        if (survival.keepsSector()) this.#cached.get(number)?.copy(page, at, at, end);
      }
      pages.set(number, page);
    }
    const file = new CachedFile(this.#geometry);
    for (const [number, page] of pages) {
      const end = size - number * pageBytes;
      if (end <= 0) continue;
      file.#cached.set(number, page.fill(0, Math.min(end, pageBytes)));
      file.#durable.set(number, page);
    }
    file.#size = file.#durableSize = size;
    return file;
  }

  #dirtyPage(number: number, start: number, end: number): Buffer {
    const { blockBytes } = this.#geometry;
    const from = start - (start % blockBytes);
    const to = Math.ceil(end / blockBytes) * blockBytes;
    const cached = this.#cached.get(number);
    const dirt = this.#dirty.get(number);
    if (cached !== undefined && dirt !== undefined) {
      dirt.from = Math.min(dirt.from, from);
      dirt.to = Math.max(dirt.to, to);
      return cached;
    }
    const page = this.#spare ?? Buffer.allocUnsafeSlow(pageBytes);
    this.#spare = undefined;
    page.set(cached ?? zeroPage);
    this.#cached.set(number, page);
    this.#dirty.set(number, { write: this.#writes, from, to });
    return page;
  }
}
