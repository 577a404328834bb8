// Pages in real files, laid out like a checkpoint's: a cut appends to new files and syncs them, and
// a file stays until its last page is dropped.
import { closeSync, fsync, openSync, read, readSync, rmSync, write } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

const [readAt, writeAt, sync] = [read, write, fsync].map(promisify);

export class FilePages {
  #directory;
  #pages = new Map();
  #files = new Set();
  #open = null;
  #created = 0;

  constructor(directory) {
    this.#directory = directory;
  }

  get bytes() {
    return [...this.#files].reduce((sum, file) => sum + file.bytes, 0);
  }

  async put(page, data) {
    if (this.#open === null) {
      const path = join(this.#directory, `${this.#created++}.pages`);
      this.#open = { path, descriptor: openSync(path, 'w+'), bytes: 0, pages: 0 };
      this.#files.add(this.#open);
    }
    const file = this.#open;
    this.#pages.set(page, { file, at: file.bytes });
    await writeAt(file.descriptor, data, 0, data.length, file.bytes);
    file.bytes += data.length;
    file.pages++;
  }

  drop(page) {
    this.#pages.get(page).file.pages--;
    this.#pages.delete(page);
  }

  async separate() {
    if (this.#open !== null) await sync(this.#open.descriptor);
    this.#open = null;
  }

  async commit() {
    await this.separate();
    for (const file of this.#files) {
      if (file.pages > 0) continue;
      closeSync(file.descriptor);
      rmSync(file.path);
      this.#files.delete(file);
    }
  }

  readSync(page, offset, target) {
    const { file, at } = this.#pages.get(page);
    readSync(file.descriptor, target, 0, target.length, at + offset);
  }

  async read(page, offset, target) {
    const { file, at } = this.#pages.get(page);
    await readAt(file.descriptor, target, 0, target.length, at + offset);
  }
}
