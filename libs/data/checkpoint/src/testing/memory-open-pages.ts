import { StorageError } from '@kiwi/kernel';
import type { OpenPages } from '../checkpoint-files.ts';

/** A view of pages in memory, with the errors of the real one. */
export class MemoryOpenPages implements OpenPages {
  readonly #pages: ReadonlyMap<string, Uint8Array>;
  readonly #views: Set<OpenPages>;
  readonly #isDamaged: (page: string) => boolean;

  /** @param views contains this view until it is released */
  constructor(
    pages: ReadonlyMap<string, Uint8Array>,
    views: Set<OpenPages>,
    isDamaged: (page: string) => boolean,
  ) {
    this.#pages = pages;
    this.#views = views.add(this);
    this.#isDamaged = isDamaged;
  }

  names(): Iterable<string> {
    return this.#pages.keys();
  }

  has(page: string): boolean {
    return this.#pages.has(page);
  }

  lengthOf(page: string): number {
    return this.#dataOf(page).length;
  }

  readSync(page: string, offset: number, target: Uint8Array): void {
    target.set(this.#range(page, offset, target.length));
  }

  async read(page: string, offset: number, target: Uint8Array): Promise<void> {
    const bytes = this.#range(page, offset, target.length);
    // As with a disk, the target is not filled before the call returns.
    await Promise.resolve();
    target.set(bytes);
  }

  async readPage(page: string): Promise<Uint8Array> {
    return Buffer.from(this.#range(page, 0, this.lengthOf(page)));
  }

  async release(): Promise<void> {
    this.#views.delete(this);
  }

  #dataOf(page: string): Uint8Array {
    if (!this.#views.has(this)) throw pageError('KIWI_STORAGE_NOT_OPEN', page, 'was released');
    const data = this.#pages.get(page);
    if (data === undefined) throw pageError('KIWI_CHECKPOINT_RANGE', page, 'does not exist');
    return data;
  }

  #range(page: string, offset: number, bytes: number): Uint8Array {
    const data = this.#dataOf(page);
    if (!Number.isInteger(offset) || offset < 0 || offset + bytes > data.length) {
      throw pageError('KIWI_CHECKPOINT_RANGE', page, `has no ${bytes} bytes at offset ${offset}`);
    }
    if (this.#isDamaged(page)) throw pageError('KIWI_CHECKPOINT_CORRUPT', page, 'is damaged');
    return data.subarray(offset, offset + bytes);
  }
}

function pageError(code: StorageError['code'], page: string, what: string): StorageError {
  return new StorageError(code, `Page "${page}" ${what}.`, { details: { page } });
}
