import { busyError } from '../errors.ts';
import { encodeCatalog } from '../format/catalog.ts';
import type { Page } from '../format/page.ts';
import { limitsWith } from '../limits.ts';
import type { RunLimits } from '../limits.ts';
import { Memtable } from '../memtable/memtable.ts';
import { MemtableMemory } from '../memtable/record-heap.ts';
import type { Pace, PageSink } from '../ports.ts';
import { Merger } from '../records/merger.ts';
import { beforeAll, compare, positionOf, Probe, RecordView } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';
import { RunOutput } from '../writing/run-writer.ts';
import { splitRuns } from '../writing/stack-layout.ts';
import type { StoreOptions } from './record-store.ts';
import type { Section } from './section.ts';

interface Load {
  readonly memtable: Memtable;
  readonly section: Pick<Section, 'put'>;
  /** The pages of each run, the newest run first. */
  readonly runs: Page[][];
  /** The last record of the newest run. */
  last: Position;
}

/** Writes the pages of a new store without reading any. Its sink must begin without run pages. */
export class RunBuilder {
  readonly #limits: RunLimits;
  readonly #counters = { dirtyBytes: 0, nextPage: 1 };
  readonly #memory = new MemtableMemory(this.#counters);
  readonly #probe = new Probe();
  readonly #view = new RecordView();
  readonly #loads = new Map<string, Load>();
  #isReady = true;

  constructor(options: StoreOptions = {}) {
    this.#limits = limitsWith(options.limits);
  }

  /** The memory that `spill` would free. */
  get dirtyBytes(): number {
    return this.#counters.dirtyBytes;
  }

  /** Takes records in any order. Ascending order gives the best layout. */
  section(name: string): Pick<Section, 'put'> {
    const known = this.#loads.get(name);
    if (known !== undefined) return known.section;
    const memtable = new Memtable(this.#memory);
    const put = (place: number, key: string, length: number) => {
      this.#checkReady();
      memtable.put(this.#probe.at(place, key), length, this.#view);
      return this.#view;
    };
    const section = { put };
    this.#loads.set(name, { memtable, section, runs: [], last: beforeAll });
    return section;
  }

  /** Writes the records so far. Wait for it before the next put. A failure ends the builder. */
  async spill(sink: PageSink, pace: Pace): Promise<void> {
    this.#checkReady();
    this.#isReady = false;
    const output = new RunOutput({ limits: this.#limits, numbers: this.#counters, sink, pace });
    for (const load of this.#loads.values()) if (!load.memtable.isEmpty) await spill(load, output);
    this.#isReady = true;
  }

  /** Writes the rest, and resolves with the catalog. */
  async finish(sink: PageSink, pace: Pace): Promise<Uint8Array> {
    await this.spill(sink, pace);
    this.#isReady = false;
    const sections = new Map(
      [...this.#loads].map(([name, { runs }]) => [name, splitRuns(runs, this.#limits)]),
    );
    return encodeCatalog({ nextPage: this.#counters.nextPage, sections }, pace);
  }

  #checkReady(): void {
    if (!this.#isReady)
      throw busyError('The builder of runs is writing, has failed or has finished.');
  }
}

/** Continues the newest run if the records lie behind it, and begins another one otherwise. */
async function spill(load: Load, output: RunOutput): Promise<void> {
  const { memtable, runs } = load;
  const first = memtable.cursor(beforeAll, null);
  first.next();
  const continues = runs.length > 0 && compare(first.record, load.last) > 0;
  const cursor = memtable.cursor(beforeAll, null);
  const after = continues ? load.last : beforeAll;
  const pages = await output.write({ records: new Merger([cursor]), after });
  if (continues) runs[0] = [...(runs[0] as Page[]), ...pages];
  else runs.unshift(pages);
  load.last = positionOf(cursor.record.place, cursor.record.key);
  memtable.release();
}
