import type { Piece, RecentElement } from '@kiwi/datatypes';

/** A leaf of a list or stream, or a piece of an indexed value. */
type CachedLeaf = Pick<Piece, 'contentBytes' | 'unload'>;

/** Who can bring the record of a leaf up to date. */
export interface LeafWriter<Leaf extends CachedLeaf = CachedLeaf> {
  /** Its leaves in the cache. The cache maintains this set. */
  readonly loaded: Set<Leaf>;
  writeLeaf(leaf: Leaf): void;
}

interface LoadedLeaf {
  readonly leaf: CachedLeaf;
  readonly writer: LeafWriter;
  bytes: number;
  isUsed: boolean;
}

/** The memory of a `LoadedLeaf` with its places in maps. */
const entryBytes = 160;
/** A command may hold this much, even without a budget. */
const workingBytesMin = 256 * 1024;
/** A cut writes all changed leaves without a pause, so there may not be more. */
const changedBytesMax = 8 * 1024 * 1024;
/** Leaves go in batches, because finding the first entry of a map is slow after deletions. */
const keptShare = 7 / 8;

/** The leaves of large values that have their content. The oldest unused ones lose it. */
export class LeafCache {
  bytesMax = 0;
  readonly recent: RecentElement = { last: null };
  readonly #loaded = new Map<CachedLeaf, LoadedLeaf>();
  /** These are newer than their records. */
  readonly #changed = new Set<LoadedLeaf>();
  #bytes = 0;
  #changedBytes = 0;
  /** The leaf that changed last. Its size is known only afterwards. */
  #changing: LoadedLeaf | null = null;

  get bytes(): number {
    this.#recount();
    return this.#bytes;
  }

  /** Returns false if the leaf is not loaded. */
  use(leaf: CachedLeaf, willChange: boolean): boolean {
    const loaded = this.#loaded.get(leaf);
    if (loaded === undefined) return false;
    loaded.isUsed = true;
    if (willChange && loaded !== this.#changing) this.#willChange(loaded);
    return true;
  }

  /** Registers a leaf that has got its content. No other leaf goes. */
  add<Leaf extends CachedLeaf>(leaf: Leaf, writer: LeafWriter<Leaf>, isChanged: boolean): void {
    const loaded: LoadedLeaf = {
      leaf,
      writer,
      bytes: entryBytes + leaf.contentBytes,
      isUsed: false,
    };
    this.#loaded.set(leaf, loaded);
    writer.loaded.add(leaf);
    this.#bytes += loaded.bytes;
    if (isChanged) this.#willChange(loaded);
  }

  /** Stops following a leaf, without writing it. */
  forget(leaf: CachedLeaf): void {
    const loaded = this.#loaded.get(leaf);
    if (loaded === undefined) return;
    this.#setUnchanged(loaded);
    this.#loaded.delete(leaf);
    loaded.writer.loaded.delete(leaf);
    this.#bytes -= loaded.bytes;
  }

  /** Writes a leaf if it has changed, and drops its content. */
  unload(leaf: CachedLeaf): void {
    const loaded = this.#loaded.get(leaf);
    if (loaded === undefined) return;
    if (this.#changed.has(loaded)) loaded.writer.writeLeaf(leaf);
    this.forget(leaf);
    leaf.unload();
  }

  /** Call it before a command loads a leaf. */
  makeRoom(): void {
    this.#shrinkTo(Math.max(this.bytesMax, workingBytesMin));
  }

  /** Call it between commands. */
  trim(): void {
    this.recent.last = null;
    this.#shrinkTo(this.bytesMax);
    if (this.#changedBytes > changedBytesMax) this.writeChanged(changedBytesMax * keptShare);
  }

  /** Writes the leaves that changed first, until this much is left. */
  writeChanged(bytesLeft = 0): void {
    this.#recount();
    for (const loaded of this.#changed) {
      if (this.#changedBytes <= bytesLeft) return;
      loaded.writer.writeLeaf(loaded.leaf);
      this.#setUnchanged(loaded);
    }
  }

  #shrinkTo(bytesMax: number): void {
    if (this.bytes <= bytesMax) return;
    for (const [leaf, loaded] of this.#loaded) {
      if (this.#bytes <= bytesMax * keptShare) return;
      if (loaded.isUsed) {
        // The loop meets it again at the end.
        loaded.isUsed = false;
        this.#loaded.delete(leaf);
        this.#loaded.set(leaf, loaded);
      } else this.unload(leaf);
    }
  }

  #willChange(loaded: LoadedLeaf): void {
    this.#recount();
    this.#changing = loaded;
    if (this.#changed.has(loaded)) return;
    this.#changed.add(loaded);
    this.#changedBytes += loaded.bytes;
  }

  #setUnchanged(loaded: LoadedLeaf): void {
    if (this.#changed.delete(loaded)) this.#changedBytes -= loaded.bytes;
    if (this.#changing === loaded) this.#changing = null;
  }

  #recount(): void {
    const loaded = this.#changing;
    if (loaded === null) return;
    const growth = entryBytes + loaded.leaf.contentBytes - loaded.bytes;
    loaded.bytes += growth;
    this.#bytes += growth;
    this.#changedBytes += growth;
  }
}
