import type { DiskFiles } from './files/disk-files.ts';
import type { Manifest } from './manifest/manifest-format.ts';
import type { PageEntry, Segment } from './segments/segment.ts';

/**
 * One checkpoint in memory, which readers can hold while newer ones replace it. It shares the map
 * of pages with its successors and learns what they take away. Holding it therefore costs the same
 * for any number of pages and segments.
 */
export class Generation {
  /** A received checkpoint has the number 0 until it is committed. */
  manifest: Manifest;
  /** The pages of the newest checkpoint that descends from this one. */
  readonly directory: Map<string, PageEntry>;
  readonly #files: DiskFiles;
  /** Its pages that are no longer in the directory. */
  readonly #replaced = new Map<string, PageEntry>();
  /** Its segments that only readers still need. */
  readonly #pinned: Segment[] = [];
  #holders = 0;

  constructor(files: DiskFiles, manifest: Manifest, directory: Map<string, PageEntry>) {
    this.#files = files;
    this.manifest = manifest;
    this.directory = directory;
  }

  get isHeld(): boolean {
    return this.#holders > 0;
  }

  find(key: string): PageEntry | undefined {
    const entry = this.directory.get(key);
    return entry !== undefined && this.#has(entry.segment) ? entry : this.#replaced.get(key);
  }

  /** Call it before a successor takes the page out of the directory. */
  keepPage(entry: PageEntry): void {
    if (this.#has(entry.segment)) this.#replaced.set(entry.key, entry);
  }

  /** Call it before the file of a segment that a successor has given up is condemned. */
  keepSegment(segment: Segment): void {
    if (!this.#has(segment)) return;
    this.#files.pin(segment.name);
    this.#pinned.push(segment);
  }

  hold(): void {
    this.#holders++;
  }

  /** The last holder removes the files that nobody else needs. */
  async release(): Promise<void> {
    if (--this.#holders > 0) return;
    for (const { name } of this.#pinned.splice(0)) await this.#files.unpin(name);
  }

  #has(segment: Segment): boolean {
    return segment.bornAt <= this.manifest.number;
  }
}
