import { busyError } from '../errors.ts';
import { encodeCatalog, pagesOf } from '../format/catalog.ts';
import type { Catalog } from '../format/catalog.ts';
import type { Page } from '../format/page.ts';
import { noStacks } from '../format/stack.ts';
import type { Pace, PageSink, PageSource } from '../ports.ts';
import type { Compactor } from '../thread/compactor.ts';
import { CutWriter } from '../writing/cut-writer.ts';
import type { CutWriterOptions } from '../writing/cut-writer.ts';
import type { SectionState } from './section-state.ts';
import type { Section } from './section.ts';
import type { StoreCore } from './store-core.ts';

type Phase = 'open' | 'being written' | 'written' | 'ended';

/** What a cut needs of its store. */
export interface CutOwner {
  /** The sections at the cut. The store adds a name that it meets for the first time. */
  readonly sections: ReadonlyMap<string, SectionState>;
  /** Makes sure that `sections` has this name. */
  meet(name: string): void;
  onEnd(): void;
}

/** The state of a store at one moment, on its way into a checkpoint. */
export class StoreCut {
  readonly #core: StoreCore;
  readonly #owner: CutOwner;
  readonly #newPages: Page[] = [];
  readonly #droppedBytes: number;
  #rewritten: Page[] = [];
  #catalog: Catalog | null = null;
  #phase: Phase = 'open';

  constructor(core: StoreCore, owner: CutOwner) {
    this.#core = core;
    this.#owner = owner;
    this.#droppedBytes = core.droppedBytes;
  }

  /** Takes late writes that belong to the frozen state, until `write`. Newer writes still win. */
  section(name: string): Pick<Section, 'put' | 'delete'> {
    this.#expect('open');
    if (!this.#owner.sections.has(name)) this.#owner.meet(name);
    const state = this.#owner.sections.get(name) as SectionState;
    return {
      put: (place, key, length) => {
        this.#expect('open');
        return state.put(state.frozen, place, key, length);
      },
      delete: (place, key) => {
        this.#expect('open');
        state.delete(state.frozen, place, key);
      },
    };
  }

  /**
   * Flushes, merges and drops the replaced pages. The sink must begin with the pages of the last
   * committed cut. It resolves with the catalog. After a failure, call `abandoned`.
   */
  async write(sink: PageSink, pace: Pace, compactor: Compactor | null = null): Promise<Uint8Array> {
    this.#expect('open');
    this.#phase = 'being written';
    const core = this.#core;
    const options = this.#writerOptions(sink, pace, compactor);
    const writer = new CutWriter(options);
    const sections = await writer.write(new Map(this.#owner.sections));
    this.#expect('being written');
    const catalog = { nextPage: core.nextPage, sections };
    const live = pagesOf(catalog);
    this.#rewritten = [...core.toRewrite].filter((page) => live.has(page));
    await writer.rewrite(this.#rewritten);
    const bytes = await encodeCatalog(catalog, options.pace);
    this.#expect('being written');
    for (const [name, page] of core.pages) if (!live.has(page)) sink.drop(name);
    this.#catalog = catalog;
    this.#phase = 'written';
    return bytes;
  }

  /** The names of all pages that the written catalog lists. */
  *pageNames(): Iterable<string> {
    this.#expect('written');
    for (const page of pagesOf(this.#catalog as Catalog)) yield* page.names();
  }

  /** Switches to the new runs in this source, and releases the frozen memtables. */
  committed(pages: PageSource): void {
    this.#expect('written');
    const catalog = this.#catalog as Catalog;
    for (const [name, state] of this.#owner.sections) {
      state.stacks = catalog.sections.get(name) ?? noStacks;
      state.frozen.release();
    }
    for (const page of this.#rewritten) this.#core.toRewrite.delete(page);
    this.#core.droppedBytes -= this.#droppedBytes;
    this.#core.adopt(catalog, pages);
    this.#end();
  }

  /**
   * Leaves the frozen records to the next cut. A `write` in progress rejects at its next step. It
   * does nothing if the cut has ended.
   */
  abandoned(): void {
    if (this.#phase === 'ended') return;
    for (const state of this.#owner.sections.values()) {
      if (state.isDropped) state.frozen.release();
      else state.thaw();
    }
    this.#core.reader.cache.bury(this.#newPages);
    this.#end();
  }

  /** The writer must not go on if the cut was abandoned while it waited. */
  #writerOptions(sink: PageSink, pace: Pace, compactor: Compactor | null): CutWriterOptions {
    const core = this.#core;
    const { limits, counters, reader } = core;
    const check = () => this.#expect('being written');
    const guarded = async (work: () => Promise<void> | void) => {
      check();
      await work();
    };

    return {
      limits,
      counters,
      numbers: core,
      check,
      compactor,
      locate: (page) => reader.source.locate?.(page.nameAt(0)) ?? null,
      read: (page, offset, target) => {
        counters.mergeBytesRead += target.length;
        return guarded(() => page.read(reader.source, offset, target));
      },
      sink: {
        put: (page, data) => {
          counters.bytesWritten += data.length;
          return guarded(() => sink.put(page, data));
        },
        drop: (page) => sink.drop(page),
        separate: () => guarded(() => sink.separate?.()),
      },
      pace: {
        get over() {
          return pace.over;
        },
        yield: () => guarded(() => pace.yield()),
      },
      onPage: (summary) => {
        this.#newPages.push(summary.page);
        reader.cache.addSummary(summary, false);
      },
    };
  }

  #end(): void {
    this.#phase = 'ended';
    this.#owner.onEnd();
  }

  #expect(phase: Phase): void {
    if (this.#phase !== phase)
      throw busyError(`The cut of the records is ${this.#phase}, not ${phase}.`);
  }
}
