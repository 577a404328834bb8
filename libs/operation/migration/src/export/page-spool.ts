import { open, rm } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import type { CheckpointPage } from '@kiwi/checkpoint-storage';
import { largeValueOfPage } from '@kiwi/keyspace';

interface Place {
  readonly key: string;
  readonly at: number;
  readonly length: number;
}

/** Keeps the pages of large values in a file until their value is wanted. */
export class PageSpool {
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #places = new Map<number, Place[]>();
  #length = 0;

  private constructor(path: string, file: FileHandle) {
    this.#path = path;
    this.#file = file;
  }

  static async create(path: string): Promise<PageSpool> {
    return new PageSpool(path, await open(path, 'w+'));
  }

  /** Adds those of the pages that belong to large values. */
  async add(pages: readonly CheckpointPage[]): Promise<void> {
    const added: Uint8Array[] = [];
    for (const { key, data } of pages) {
      const id = largeValueOfPage(key);
      if (id === null) continue;
      const places = this.#places.get(id) ?? [];
      this.#places.set(id, places);
      places.push({ key, at: this.#length, length: data.length });
      this.#length += data.length;
      added.push(data);
    }
    if (added.length > 0) await this.#file.appendFile(Buffer.concat(added));
  }

  /** All pages of a large value. */
  async pagesOf(id: number): Promise<readonly CheckpointPage[]> {
    const pages: CheckpointPage[] = [];
    for (const { key, at, length } of this.#places.get(id) ?? []) {
      const data = Buffer.allocUnsafeSlow(length);
      await this.#file.read(data, 0, length, at);
      pages.push({ key, data });
    }
    return pages;
  }

  async remove(): Promise<void> {
    await this.#file.close();
    await rm(this.#path, { force: true });
  }
}
