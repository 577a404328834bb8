import { StorageError } from '@kiwi/kernel';
import {
  missingPageError,
  pageReadError,
  rangeError,
  releasedError,
  shortPageError,
} from './errors.ts';
import { rereading, rereadingSync } from './files/disk-files.ts';
import { frameBytes, frameHeadBytes } from './format/page-frame.ts';
import type { Generation } from './generation.ts';
import { verifiedData } from './segments/page-scanner.ts';
import { livesAt } from './segments/segment.ts';
import type { PageEntry } from './segments/segment.ts';
import type { StorageCore } from './storage-core.ts';

/**
 * Reads the pages of one checkpoint by name, in any order. They stay readable until `release`, even
 * if newer checkpoints replace them.
 *
 * Errors are a `StorageError` whose details have `path` and `page`: `KIWI_CHECKPOINT_RANGE` for an
 * unknown page or a range outside it, `KIWI_CHECKPOINT_CORRUPT`, `KIWI_STORAGE_READ_FAILED`, and
 * `KIWI_STORAGE_NOT_OPEN` after `release`. After an error, the content of `target` is undefined.
 */
export class OpenPages {
  readonly #core: StorageCore;
  readonly #generation: Generation;
  #reads = 0;
  #onIdle: (() => void) | null = null;
  #released: Promise<void> | null = null;

  constructor(core: StorageCore, generation: Generation) {
    this.#core = core;
    this.#generation = generation;
    generation.hold();
    core.openPages.add(this);
  }

  /** The keys of all pages, in the order on disk. */
  *names(): Iterable<string> {
    for (const { pages } of this.#generation.manifest.segments) {
      for (const entry of pages) {
        if (livesAt(entry, this.#generation.manifest.number)) yield entry.key;
      }
    }
  }

  has(page: string): boolean {
    return this.#lookUp(page) !== undefined;
  }

  /** The size of the page's data. */
  lengthOf(page: string): number {
    return this.#entryOf(page).dataBytes;
  }

  /** Fills `target` with the page's data from `offset` on. It blocks, and it verifies nothing. */
  readSync(page: string, offset: number, target: Uint8Array): void {
    const entry = this.#entryOf(page);
    const position = this.#positionOf(entry, offset, target.length);
    let filled: number;
    try {
      const { descriptors } = this.#core.files;
      filled = rereadingSync(() => descriptors.readSync(entry.segment.name, target, position));
    } catch (error) {
      throw this.#reported(pageReadError(this.#pathOf(entry), page, error));
    }
    if (filled < target.length) {
      throw this.#reported(shortPageError(this.#pathOf(entry), page, position + filled));
    }
  }

  /** Whether a small `readSync` now costs less than a `read`, and holds nobody up for long. */
  isQuick(): boolean {
    return this.#core.files.fileSystem.isQuick?.() ?? false;
  }

  /**
   * Where another thread finds the page's data until `release`. Returns null unless the file is one
   * of the operating system.
   */
  locate(page: string): { readonly path: string; readonly position: number } | null {
    if (this.#core.files.fileSystem.isNative !== true) return null;
    const entry = this.#entryOf(page);
    return { path: this.#pathOf(entry), position: this.#positionOf(entry, 0, 0) };
  }

  /** As `readSync`, without blocking. */
  async read(page: string, offset: number, target: Uint8Array): Promise<void> {
    const entry = this.#entryOf(page);
    await this.#fill(entry, target, this.#positionOf(entry, offset, target.length));
  }

  /** The whole data of a page in a new buffer, verified against its checksum. */
  async readPage(page: string): Promise<Uint8Array> {
    const entry = this.#entryOf(page);
    const frame = Buffer.allocUnsafeSlow(frameBytes(entry));
    await this.#fill(entry, frame, entry.offset);
    try {
      return verifiedData(entry, frame, 0, this.#pathOf(entry));
    } catch (error) {
      throw this.#reported(error);
    }
  }

  /**
   * The caller has checksums of its own, and has found a wrong one in this page. Returns the error
   * with the name of the file.
   */
  damaged(page: string, error: StorageError): StorageError {
    const entry = this.#generation.find(page);
    if (entry === undefined) return error;
    const path = this.#pathOf(entry);
    const message = `${error.message} It is in ${path}.`;
    return this.#reported(new StorageError(error.code, message, { details: { path, page } }));
  }

  /** Waits for reads in flight, and removes the files that only this view needed. Idempotent. */
  release(): Promise<void> {
    this.#released ??= this.#release();
    return this.#released;
  }

  async #release(): Promise<void> {
    if (this.#reads > 0) await new Promise<void>((resolve) => (this.#onIdle = resolve));
    await this.#generation.release();
    this.#core.openPages.delete(this);
  }

  async #fill(entry: PageEntry, target: Uint8Array, position: number): Promise<void> {
    let filled: number;
    this.#reads++;
    try {
      const { descriptors } = this.#core.files;
      filled = await rereading(() => descriptors.read(entry.segment.name, target, position));
    } catch (error) {
      throw this.#reported(pageReadError(this.#pathOf(entry), entry.key, error));
    } finally {
      if (--this.#reads === 0) this.#onIdle?.();
    }
    if (filled < target.length) {
      throw this.#reported(shortPageError(this.#pathOf(entry), entry.key, position + filled));
    }
  }

  #reported<T>(error: T): T {
    this.#core.readFailed(error);
    return error;
  }

  #lookUp(page: string): PageEntry | undefined {
    if (this.#released !== null) throw releasedError(this.#core.files.directory, page);
    return this.#generation.find(page);
  }

  #entryOf(page: string): PageEntry {
    const entry = this.#lookUp(page);
    if (entry === undefined) throw missingPageError(this.#core.files.directory, page);
    return entry;
  }

  #positionOf(entry: PageEntry, offset: number, bytes: number): number {
    if (!Number.isInteger(offset) || offset < 0 || offset + bytes > entry.dataBytes) {
      throw rangeError(this.#pathOf(entry), entry, offset, bytes);
    }
    return entry.offset + frameHeadBytes + entry.keyBytes + offset;
  }

  #pathOf({ segment }: PageEntry): string {
    return this.#core.files.path(segment.name);
  }
}
