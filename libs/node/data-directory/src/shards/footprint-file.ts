import { join } from 'node:path';
import { onSharedTimer } from '@kiwi/kernel';
import type { Cancel } from '@kiwi/kernel';
import type { Footprint } from '@kiwi/memory';
import { readText } from '../disk/disk.ts';
import type { DataWorld, Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

const lookMs = 1_000;
/** The file is written again when the data have changed by this share, and so many bytes. */
const changeShare = 1 / 128;
const changeBytesMin = 4 * 2 ** 20;

/** The least that any member needs. It stands for one whose size is not known. */
const least: Footprint = { baseBytes: 16 * 2 ** 20, keyBytes: 0, residentBytes: 0, heapBytes: 0 };

/** The file is only a hint, so one that is missing or damaged stops no start. */
export async function readFootprint(directory: string, disk: Disk): Promise<Footprint> {
  try {
    const text = await readText(disk, join(directory, dataFiles.footprint));
    const stored = { ...least, ...(JSON.parse(text ?? '{}') as object) };
    return Object.values(stored).every(Number.isFinite) ? stored : least;
  } catch {
    return least;
  }
}

/** Records the memory that a member needs, so that a start can tell before it loads anything. */
export class FootprintFile {
  readonly #directory: string;
  readonly #disk: Disk;
  readonly #measure: () => Footprint | null;
  readonly #cancel: Cancel;
  #stored: Footprint | null = null;
  #saving: Promise<void> = Promise.resolve();

  /** @param measure returns null while the member loads its data */
  constructor(directory: string, { disk, clock }: DataWorld, measure: () => Footprint | null) {
    this.#directory = directory;
    this.#disk = disk;
    this.#measure = measure;
    this.#cancel = onSharedTimer(clock, lookMs, () => this.refresh());
  }

  /** After a failure, as on a full disk, the next call tries again. */
  refresh(): void {
    this.#saving = this.#saving.then(() => this.#save()).catch(() => undefined);
  }

  stop(): Promise<void> {
    this.#cancel();
    return this.#saving;
  }

  async #save(): Promise<void> {
    this.#stored ??= await readFootprint(this.#directory, this.#disk);
    const present = this.#measure();
    if (present === null) return;
    const { keyBytes, residentBytes } = this.#stored;
    const change =
      Math.abs(present.keyBytes - keyBytes) + Math.abs(present.residentBytes - residentBytes);
    if (change < Math.max(changeBytesMin, (keyBytes + residentBytes) * changeShare)) return;
    const path = join(this.#directory, dataFiles.footprint);
    await this.#disk.replaceFile(path, `${JSON.stringify(present)}\n`);
    this.#stored = present;
  }
}
