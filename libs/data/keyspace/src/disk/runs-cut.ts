import type { Pace, PageSink, StoreCut } from '@kiwi/runs';
import type { Steps } from '../pages/steps.ts';
import type { DiskStore, RunPages } from './disk-store.ts';

/**
 * The changes of a keyspace on disk since the last checkpoint, as of the cut, while writes
 * continue. Write it, and then report whether the checkpoint succeeded.
 */
export class RunsCut {
  /** Whether the last checkpoint has no runs, so that its pages of keys and values must go. */
  readonly isFirst: boolean;
  readonly #disk: DiskStore;
  readonly #head: Uint8Array;
  readonly #records: StoreCut;
  readonly #ended: (isCommitted: boolean) => void;

  /** @param head the header up to the catalog */
  constructor(disk: DiskStore, head: Uint8Array, ended: (isCommitted: boolean) => void) {
    this.isFirst = !disk.hasPages;
    this.#disk = disk;
    this.#head = head;
    this.#ended = ended;
    disk.paging.writeChanges();
    this.#records = disk.records.beginCut();
    disk.changedParts.beginCut(this.#records);
  }

  /** Writes new runs and drops those that they replace. Resolves with the checkpoint's header. */
  async write(sink: PageSink, pace: Pace): Promise<Uint8Array> {
    const steps = this.#disk.changedParts.draw();
    while (steps.next().done !== true) if (pace.over) await pace.yield();
    const catalog = await this.#records.write(sink, pace, this.#disk.compactor);
    return Buffer.concat([this.#head, catalog]);
  }

  /** The names of all pages that the header lists. Call it after `write`. */
  pageNames(): Iterable<string> {
    return this.#records.pageNames();
  }

  /** Call it when the checkpoint is durable. Reads go to these pages from now on. */
  committed(pages: RunPages): void {
    this.#records.committed(pages);
    this.#disk.usePages(pages);
    this.#ended(true);
  }

  /** Call it when the checkpoint failed. No other cut may begin before the last step. */
  *abandoned(): Steps {
    yield* this.#disk.changedParts.draw();
    this.#records.abandoned();
    this.#ended(false);
  }
}

/** The first checkpoint on disk writes all data, so changes may grow to this share of them. */
const firstCutShare = 1 / 4;

/**
 * The changes since the present checkpoint began, as a multiple of their share of the memory. Above
 * 1, writes come faster than checkpoints. It is 0 while no checkpoint is being written, because
 * waiting would then free nothing.
 */
export function cutPressure(disk: DiskStore | null): number {
  if (disk === null || disk.records.cutEnded === null) return 0;
  const { frozenBytes, statistics } = disk.records;
  const newBytes = statistics.dirtyBytes - frozenBytes;
  if (newBytes <= 0) return 0;
  const pressure = (disk.backlog * newBytes) / statistics.dirtyBytes;
  return disk.hasPages ? pressure : Math.min(pressure, newBytes / (frozenBytes * firstCutShare));
}
