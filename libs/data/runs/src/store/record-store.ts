import type { ScratchFile } from '@kiwi/kernel';
import { busyError } from '../errors.ts';
import { decodeCatalog } from '../format/catalog.ts';
import { awaitedMax } from '../format/page-cache.ts';
import { noStacks } from '../format/stack.ts';
import { limitsWith } from '../limits.ts';
import type { RunLimits } from '../limits.ts';
import type { PageSource } from '../ports.ts';
import type { RunStatistics } from '../statistics.ts';
import { SectionState } from './section-state.ts';
import { Section } from './section.ts';
import { StoreCore } from './store-core.ts';
import { StoreCut } from './store-cut.ts';

export interface StoreOptions {
  readonly limits?: Partial<RunLimits>;
}

/** A log-structured merge store of opaque records, whose pages are those of a checkpoint. */
export class RecordStore {
  readonly statistics: RunStatistics;
  readonly #core: StoreCore;
  readonly #states = new Map<string, SectionState>();
  readonly #sections = new Map<string, Section>();
  /** The sections of the open cut. */
  #inCut: Map<string, SectionState> | null = null;
  #cutEnded: Promise<void> | null = null;
  #frozenBytes = 0;

  /** Creates an empty store. */
  constructor(options: StoreOptions = {}) {
    this.#core = new StoreCore(limitsWith(options.limits));
    this.statistics = this.#core.counters;
  }

  /**
   * Opens what a cut or a builder has written. It reads no page.
   *
   * @throws StorageError `KIWI_CHECKPOINT_CORRUPT` or `KIWI_STORAGE_FORMAT`
   */
  static open(catalog: Uint8Array, pages: PageSource, options: StoreOptions = {}): RecordStore {
    const decoded = decodeCatalog(catalog);
    const store = new RecordStore(options);
    for (const [name, stacks] of decoded.sections) store.#stateOf(name).stacks = stacks;
    store.#core.nextPage = decoded.nextPage;
    store.#core.adopt(decoded, pages);
    return store;
  }

  /** The bound for cached summaries and blocks, 64 MiB by default. */
  get cacheBytesMax(): number {
    return this.#core.reader.cache.bytesMax;
  }

  set cacheBytesMax(bytes: number) {
    this.#core.reader.cache.bytesMax = bytes;
  }

  /** The store reuses the memory of memtables up to this amount, instead of freeing it. */
  set memtableBytes(bytes: number) {
    this.#core.memory.keptBytes = bytes;
  }

  /**
   * Lets the records that are written after a cut move to scratch files, once they take more than
   * `bytesMax` of memory. They still count as dirty. With null, they all stay in memory.
   */
  overflowTo(open: (() => ScratchFile) | null, bytesMax: number): void {
    this.#core.memory.openScratch = open;
    this.#core.memory.newBytesMax = bytesMax;
  }

  /** Frees the scratch files of a store that is no longer needed. */
  closeScratch(): void {
    for (const overflow of this.#core.memory.overflows) overflow.close();
  }

  /** The cache keeps about this much of what is prefetched until it is used. */
  get prefetchBytesMax(): number {
    return this.#core.reader.cache.blockRoomBytes / 2;
  }

  /** The same as a number of lookups. */
  get prefetchesMax(): number {
    return Math.max(awaitedMax, Math.floor(this.prefetchBytesMax / this.#core.limits.blockBytes));
  }

  /** Resolves when the open cut is committed or abandoned. It is null while there is none. */
  get cutEnded(): Promise<void> | null {
    return this.#cutEnded;
  }

  /** The share of `statistics.dirtyBytes` that the open cut has frozen. */
  get frozenBytes(): number {
    return this.#frozenBytes;
  }

  /** About how much less the data take than at the last cut. It is negative if they have grown. */
  get freedBytes(): number {
    let bytes = this.#core.droppedBytes - this.statistics.dirtyBytes;
    for (const { active } of this.#states.values()) bytes += active.hiddenBytes;
    return bytes;
  }

  /** If false, an operation that needs the disk starts the read and throws a `PageMiss`. */
  get isBlocking(): boolean {
    return this.#core.isBlocking;
  }

  set isBlocking(isBlocking: boolean) {
    this.#core.isBlocking = isBlocking;
  }

  /** Runs a lookup only if the source is quick. Its reads do not count as blocking ones. */
  ifQuick(lookup: () => void): void {
    const { counters, pages, reader } = this.#core;
    if (pages.size === 0 || reader.source.isQuick?.() !== true) return;
    const { blockingReads } = counters;
    try {
      lookup();
    } finally {
      counters.blockingReads = blockingReads;
    }
  }

  /** The sections that may have records. */
  sectionNames(): string[] {
    return [...this.#states]
      .filter(
        ([, { stacks, active, frozen }]) =>
          stacks !== noStacks || !active.isEmpty || !frozen.isEmpty,
      )
      .map(([name]) => name);
  }

  /** The pages of the last committed cut. */
  pageNames(): string[] {
    return [...this.#core.pages.keys()];
  }

  /** Every name has a section, which is empty at first. */
  section(name: string): Section {
    let section = this.#sections.get(name);
    if (section === undefined) {
      section = new Section(this.#core, () => this.#stateOf(name));
      this.#sections.set(name, section);
    }
    return section;
  }

  /** Empties a section at once. The next cut drops its pages. */
  dropSection(name: string): void {
    const state = this.#stateOf(name);
    this.#core.droppedBytes += state.bytesWithin([-Infinity, Infinity]);
    state.isDropped = true;
    state.active.release();
    this.#states.delete(name);
    this.#sections.delete(name);
  }

  /**
   * Freezes the memtables. Reads still see them.
   *
   * @throws StorageError `KIWI_CHECKPOINT_BUSY` if the cut before has not ended
   */
  beginCut(): StoreCut {
    if (this.#inCut !== null) throw busyError('The previous cut of the records has not ended.');
    this.#inCut = new Map(this.#states);
    for (const state of this.#states.values()) state.freeze();
    this.#frozenBytes = this.statistics.dirtyBytes;
    this.#core.memory.newBytes = 0;
    let ended: () => void;
    this.#cutEnded = new Promise((resolve) => (ended = resolve));
    return new StoreCut(this.#core, {
      sections: this.#inCut,
      meet: (name) => this.#stateOf(name),
      onEnd: () => {
        this.#inCut = this.#cutEnded = null;
        this.#frozenBytes = 0;
        ended();
      },
    });
  }

  /** Lets the next `write` of a cut store this page again. It ignores an unknown name. */
  rewrite(page: string): void {
    const known = this.#core.pages.get(page);
    if (known !== undefined) this.#core.toRewrite.add(known);
  }

  #stateOf(name: string): SectionState {
    let state = this.#states.get(name);
    if (state === undefined) {
      state = new SectionState(this.#core);
      this.#states.set(name, state);
      if (this.#inCut?.has(name) === false) this.#inCut.set(name, state);
    }
    return state;
  }
}
