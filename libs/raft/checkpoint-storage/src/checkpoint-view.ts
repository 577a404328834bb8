import type { Generation } from './generation.ts';
import { scanPages } from './segments/page-scanner.ts';
import type { CheckpointPage, PagesOptions } from './segments/page-scanner.ts';
import type { Manifest } from './manifest/manifest-format.ts';
import type { StorageCore } from './storage-core.ts';

/**
 * Keeps one checkpoint readable while newer ones replace it. Its files are removed with the last
 * view.
 */
export class CheckpointView {
  readonly manifest: Manifest;
  readonly #core: StorageCore;
  readonly #generation: Generation;
  #released = false;

  constructor(core: StorageCore, generation: Generation) {
    this.#core = core;
    this.#generation = generation;
    this.manifest = generation.manifest;
    generation.hold();
  }

  pages(options?: PagesOptions): AsyncGenerator<readonly CheckpointPage[], void, undefined> {
    return scanPages(this.#core, this.manifest.segments, this.manifest.number, options);
  }

  /** A second call has no effect. */
  async release(): Promise<void> {
    if (this.#released) return;
    this.#released = true;
    await this.#generation.release();
  }
}
