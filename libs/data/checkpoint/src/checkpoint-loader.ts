import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { KeyspaceLoader } from '@kiwi/keyspace';
import type { LoadedKeyspace } from '@kiwi/keyspace';
import type { StoredUpload } from '@kiwi/state-machine';
import type { CheckpointPage } from './checkpoint-files.ts';
import { runAnother } from './checkpoint-meta.ts';
import type { CheckpointMeta } from './checkpoint-meta.ts';
import type { CheckpointStatus } from './checkpoint-status.ts';
import type { Slices } from './slices.ts';
import { UploadLoader } from './upload-pages.ts';

/** Interval between progress messages during a load. */
const progressMs = 1_000;

export interface CheckpointLoaderOptions {
  readonly hashSeed: number;
  /** Returns monotonic milliseconds. */
  readonly now: () => number;
  readonly status: CheckpointStatus;
  readonly logger: Logger;
}

/** The content of a checkpoint, in memory. */
export interface LoadedState {
  readonly keyspace: LoadedKeyspace;
  readonly uploads: readonly StoredUpload[];
}

/** Builds the state of a checkpoint, in slices between other work. */
export class CheckpointLoader {
  readonly #options: CheckpointLoaderOptions;
  #toldMs = 0;

  constructor(options: CheckpointLoaderOptions) {
    this.#options = options;
  }

  async load(
    { release, uploads }: CheckpointMeta,
    header: Uint8Array,
    batches: AsyncIterable<readonly CheckpointPage[]>,
    slices: Slices,
  ): Promise<LoadedState> {
    this.#toldMs = this.#options.now();
    const uploadLoader = new UploadLoader(uploads);
    try {
      const keyspace = await this.#loadPages(header, batches, uploadLoader, slices);
      return { keyspace, uploads: uploadLoader.finish() };
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== 'KIWI_STORAGE_FORMAT') throw error;
      const { code, message, details } = error;
      const cause = { cause: error, details };
      throw new StorageError(code, `${message} ${runAnother(release)}`, cause);
    }
  }

  async #loadPages(
    header: Uint8Array,
    batches: AsyncIterable<readonly CheckpointPage[]>,
    uploads: UploadLoader,
    slices: Slices,
  ): Promise<LoadedKeyspace> {
    const loader = new KeyspaceLoader(this.#options.hashSeed);
    loader.addHeader(header);
    for await (const pages of batches) {
      for (const { key, data } of pages) {
        if (!uploads.addPage(key, data)) await slices.run(loader.addPage(key, data));
        this.#options.status.pageLoaded(data.byteLength);
      }
      this.#tellProgress();
    }
    return slices.run(loader.finish());
  }

  #tellProgress(): void {
    const { loading } = this.#options.status;
    const now = this.#options.now();
    if (loading === null || now - this.#toldMs < progressMs) return;
    this.#toldMs = now;
    const percent = Math.floor((100 * loading.loadedBytes) / Math.max(1, loading.totalBytes));
    this.#options.logger.info('checkpoint_loading', { percent });
  }
}
