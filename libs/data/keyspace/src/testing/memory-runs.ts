import { MemoryPages, tinyLimits, unpaced } from '@kiwi/runs/testing';
import { inMemory } from '../disk/disk-settings.ts';
import type { DiskSettings } from '../disk/disk-settings.ts';
import type { RunPages } from '../disk/disk-store.ts';
import { openRuns } from '../disk/open-runs.ts';
import type { RunsCut } from '../disk/runs-cut.ts';
import type { Keyspace } from '../keyspace.ts';

/** Settings with this budget, and with runs so small that specs reach their merges. */
export function onDisk(memoryBytes: number): DiskSettings {
  const limits = { ...tinyLimits, blockBytes: 512, pageBytes: 8192, stackBytes: 65_536 };
  return { ...inMemory, memoryBytes, limits };
}

/** The committed runs of a keyspace in memory, for specs. It works like `MemoryCheckpoint`. */
export class MemoryRuns {
  pages = new MemoryPages();
  isQuick = false;
  #header: Uint8Array = new Uint8Array();

  /** Writes a cut and commits it. */
  async write(cut: RunsCut, pace = unpaced): Promise<void> {
    const pages = this.pages.fork();
    this.#header = await cut.write(pages, pace);
    this.pages = pages;
    cut.committed(this.#view());
  }

  /** Writes all changes of a keyspace whose data are on disk. */
  save(keyspace: Keyspace): Promise<void> {
    return this.write(keyspace.beginRunsCut() as RunsCut);
  }

  loadInto(keyspace: Keyspace): void {
    keyspace.replaceWith(openRuns(this.#header, this.#view(), keyspace));
  }

  #view(): RunPages {
    const { pages } = this;
    return {
      readSync: (page, offset, target) => pages.readSync(page, offset, target),
      read: (page, offset, target) => pages.read(page, offset, target),
      isQuick: () => this.isQuick,
      release: () => Promise.resolve(),
    };
  }
}
