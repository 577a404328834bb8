import { pagesOf } from '../format/catalog.ts';
import type { Catalog } from '../format/catalog.ts';
import type { Page } from '../format/page.ts';
import { bytesOf } from '../format/stack.ts';
import type { RunLimits } from '../limits.ts';
import { MemtableMemory } from '../memtable/record-heap.ts';
import type { PageSource } from '../ports.ts';
import { PageReader } from '../reading/page-reader.ts';
import { RunLookup } from '../reading/run-lookup.ts';
import { Probe, RecordView } from '../records/record-view.ts';
import { Counters } from '../statistics.ts';
import { backlogOf } from '../writing/merge-policy.ts';

/** What the sections and cuts of one store share. */
export class StoreCore {
  readonly limits: RunLimits;
  readonly counters = new Counters();
  readonly memory = new MemtableMemory(this.counters);
  readonly reader: PageReader;
  readonly lookup: RunLookup;
  /** The reused argument and result of the current call. */
  readonly probe = new Probe();
  readonly view = new RecordView();
  isBlocking = true;
  /** The size of the pages that were discarded or dropped, until a cut has removed them. */
  droppedBytes = 0;
  /** An abandoned cut does not give its numbers back, so a name never means two contents. */
  nextPage = 1;
  /** The pages of the last committed cut, by the names of their pieces. */
  readonly pages = new Map<string, Page>();
  /** The pages that the next cut writes again. */
  readonly toRewrite = new Set<Page>();

  constructor(limits: RunLimits) {
    this.limits = limits;
    this.reader = new PageReader(limits, this.counters);
    this.lookup = new RunLookup(this.reader);
  }

  /** Switches to the pages of a checkpoint. */
  adopt(catalog: Catalog, source: PageSource): void {
    const { counters, pages } = this;
    const live = pagesOf(catalog);
    const dead = new Set<Page>();
    for (const [name, page] of pages) {
      if (live.has(page)) continue;
      dead.add(page);
      pages.delete(name);
      this.toRewrite.delete(page);
    }
    for (const page of live) {
      if (!pages.has(page.nameAt(0))) for (const name of page.names()) pages.set(name, page);
    }
    this.reader.source = source;
    this.reader.cache.bury(dead);

    const stacks = [...catalog.sections.values()].flat().filter(({ runs }) => runs.length > 0);
    counters.storedBytes = bytesOf([...live]);
    counters.pages = pages.size;
    counters.stacks = stacks.length;
    counters.runs = stacks.reduce((sum, { runs }) => sum + runs.length, 0);
    counters.mergeBacklogBytes = stacks.reduce(
      (sum, stack) => sum + backlogOf(stack, this.limits),
      0,
    );
  }
}
