import { StorageError } from '@kiwi/kernel';
import type { PageLocation, PageSink, PageSource } from '../ports.ts';

/** The pages of a checkpoint in memory. */
export class MemoryPages implements PageSource, PageSink {
  readonly pages: Map<string, Uint8Array>;
  /** A read fails if this returns true. */
  fails: (page: string) => boolean = () => false;

  constructor(pages: Iterable<[string, Uint8Array]> = []) {
    this.pages = new Map(pages);
  }

  /** The start of the next checkpoint. What is put into it or dropped leaves this one as it is. */
  fork(): MemoryPages {
    return new MemoryPages(this.pages);
  }

  put(page: string, data: Uint8Array): void {
    this.pages.set(page, new Uint8Array(data));
  }

  drop(page: string): void {
    this.pages.delete(page);
  }

  /** Each page counts as a file. */
  locate(page: string): PageLocation {
    return { path: page, position: 0 };
  }

  readSync(page: string, offset: number, target: Uint8Array): void {
    const data = this.pages.get(page);
    if (data === undefined || offset + target.length > data.length || this.fails(page)) {
      throw new StorageError('KIWI_STORAGE_READ_FAILED', `Reading the page ${page} failed.`);
    }
    target.set(data.subarray(offset, offset + target.length));
  }

  async read(page: string, offset: number, target: Uint8Array): Promise<void> {
    await Promise.resolve();
    this.readSync(page, offset, target);
  }
}
