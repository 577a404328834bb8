import { cutPressure, describeCheckpoint, fitsTables, isPartPage } from '@kiwi/keyspace';
import type { Keyspace, KeyspaceCut, RunsCut, Steps } from '@kiwi/keyspace';
import { isRunPage } from '@kiwi/runs';
import type { CheckpointFiles, CheckpointWriter, OpenPages } from './checkpoint-files.ts';
import type { Slices } from './slices.ts';

export type PageOutput = Pick<CheckpointWriter, 'put' | 'drop' | 'separate'>;

/** Runs are numbered as they are written, so this many neighbours tend to die together. */
const runPagesPerFile = 16;

/** The part of a checkpoint that holds the keyspace, in either of its two forms. */
export interface KeyspaceSave {
  /** Puts and drops pages. Resolves with the header. */
  write(writer: PageOutput, slices: Slices): Promise<Uint8Array>;
  /** See `SlicePace`. */
  urgency(): number;
  /** What the header says about the pages. Call it after `write`. */
  expected(): ExpectedPages;
  /** Must be called as soon as the checkpoint is the current one. */
  committed(slices: Slices): Promise<void>;
  abandoned(slices: Slices): Promise<void>;
}

/** Takes the cut. */
export function beginSave(keyspace: Keyspace, files: CheckpointFiles): KeyspaceSave {
  const runs = keyspace.beginRunsCut();
  return runs === null ? saveParts(keyspace.beginCut()) : saveRuns(runs, files, keyspace);
}

function saveParts(cut: KeyspaceCut): KeyspaceSave {
  return {
    async write(writer, slices) {
      while (!cut.isDrawn) {
        const page = cut.nextPage();
        if (page !== null) await writer.put(page.key, page.data);
        if (slices.over) await slices.yield();
      }
      for (const key of cut.droppedPages()) {
        if (key !== null) writer.drop(key);
        if (slices.over) await slices.yield();
      }
      return cut.header;
    },
    urgency: () => 0,
    expected: () => expectedParts(cut.header),
    committed: (slices) => slices.run(cut.committed()),
    abandoned: (slices) => slices.run(cut.abandoned()),
  };
}

function saveRuns(cut: RunsCut, files: CheckpointFiles, keyspace: Keyspace): KeyspaceSave {
  return {
    async write(writer, slices) {
      if (cut.isFirst) await dropParts(files, writer);
      return cut.write(writer, slices);
    },
    urgency: () => cutPressure(keyspace.disk),
    expected: () => ({ listed: cut.pageNames() }),
    committed: () => Promise.resolve(cut.committed(files.openPages())),
    abandoned: (slices) => slices.run(cut.abandoned()),
  };
}

async function dropParts(files: CheckpointFiles, writer: PageOutput): Promise<void> {
  const pages = files.openPages();
  for (const name of pages.names()) if (isPartPage(name)) writer.drop(name);
  await pages.release();
}

/** The header names the tables. Only their keys know which large values there are. */
function expectedParts(header: Uint8Array): ExpectedPages {
  const tables = new Set(describeCheckpoint(header).databases.map(({ tableId }) => tableId));
  return { listed: [], allows: (name) => fitsTables(name, tables) };
}

/** Received pages with the same result may share a file. */
export function lifetimeOf(page: string): string {
  return isRunPage(page) ? String(Math.floor(Number(page.slice(1)) / runPagesPerFile)) : '';
}

/** A step over this many names takes about 0.1 ms. */
const namesPerStep = 1024;

/** What a part of the metadata of a checkpoint says about the names of its pages. */
export interface ExpectedPages {
  /** The pages that it lists one by one. */
  readonly listed: Iterable<string>;
  /** Whether it has a place for a page that it does not list. */
  readonly allows?: (name: string) => boolean;
}

interface Mismatch {
  readonly missing: readonly string[];
  readonly stale: readonly string[];
}

/** Passes pages on to a writer, and knows which names the new checkpoint will have. */
export class RecordingOutput implements PageOutput {
  /** The totals of the pages that were put. */
  readonly written = { pages: 0, bytes: 0 };
  readonly #output: PageOutput;
  /** True for a page that was put, and false for one that was dropped. */
  readonly #changes = new Map<string, boolean>();

  constructor(output: PageOutput) {
    this.#output = output;
  }

  put(key: string, data: Uint8Array): Promise<void> | void {
    this.written.pages++;
    this.written.bytes += data.byteLength;
    this.#changes.set(key, true);
    return this.#output.put(key, data);
  }

  drop(key: string): void {
    this.#changes.set(key, false);
    this.#output.drop(key);
  }

  separate(): void {
    this.#output.separate();
  }

  /**
   * Compares the names with the metadata. It reads no page, and takes a fraction of the time that
   * the manifest needs to list the same names.
   *
   * @param base the checkpoint that the writer changes
   */
  *compare(
    base: Pick<OpenPages, 'names' | 'has'>,
    expected: readonly ExpectedPages[],
  ): Steps<Mismatch> {
    const has = (name: string): boolean => this.#changes.get(name) ?? base.has(name);
    const listed = new Set<string>();
    const missing: string[] = [];
    const stale = new Set<string>();
    let count = 0;
    for (const part of expected) {
      for (const name of part.listed) {
        if (++count % namesPerStep === 0) yield;
        listed.add(name);
        if (!has(name)) missing.push(name);
      }
    }
    for (const names of [base.names(), this.#changes.keys()]) {
      for (const name of names) {
        if (++count % namesPerStep === 0) yield;
        const isExpected = expected.some(({ allows }) => allows?.(name)) || listed.has(name);
        if (!isExpected && has(name)) stale.add(name);
      }
    }
    return { missing, stale: [...stale] };
  }
}
