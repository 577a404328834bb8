import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { convertToRuns, isRunsHeader, KeyspaceLoader, openRuns } from '@kiwi/keyspace';
import type { DiskSettings, Keyspace, LoadedKeyspace, NamedPages, Revision } from '@kiwi/keyspace';
import type { PageSink } from '@kiwi/runs';
import { revisionOf } from '@kiwi/state-machine';
import type { StoredUpload } from '@kiwi/state-machine';
import type {
  CheckpointFiles,
  CheckpointPage,
  CheckpointWriter,
  CurrentCheckpoint,
  OpenPages,
} from './checkpoint-files.ts';
import type { CheckpointStatus } from './checkpoint-status.ts';
import { lifetimeOf } from './keyspace-save.ts';
import { isListPage, readLists } from './list-pages.ts';
import type { PageDigests } from './list-pages.ts';
import type { CheckpointMeta, MetaRecord } from './meta/checkpoint-meta.ts';
import { runAnother } from './meta/meta-format.ts';
import type { Slices } from './slices.ts';
import { isUploadPage, pagesOf, readUploads, UploadLoader } from './upload-pages.ts';
import type { UploadHead } from './upload-pages.ts';

/** Interval between progress messages during a load. */
const progressMs = 1_000;

export interface CheckpointLoaderOptions {
  /** The keyspace that will take the state. */
  readonly keyspace: Pick<Keyspace, 'hashSeed' | 'diskSettings'>;
  /** Returns monotonic milliseconds. */
  readonly now: () => number;
  readonly status: CheckpointStatus;
  readonly logger: Logger;
}

/** A checkpoint on disk. */
export interface CheckpointSource {
  readonly header: Uint8Array;
  pages(): AsyncIterable<readonly CheckpointPage[]>;
  openPages(): OpenPages;
}

/** The current checkpoint of these files, which must exist. */
export function currentOf(files: CheckpointFiles): CheckpointSource & Conversion['source'] {
  const { meta, header } = files.current as CurrentCheckpoint;
  return { meta, header, pages: () => files.pages(), openPages: () => files.openPages() };
}

/** The content of a checkpoint, ready for use. */
export interface LoadedState {
  readonly keyspace: LoadedKeyspace;
  readonly uploads: readonly StoredUpload[];
}

/** The whole metadata of a checkpoint, and the pages that it was read from. */
export interface LoadedMeta {
  readonly meta: CheckpointMeta;
  readonly digests: PageDigests;
}

export async function loadMeta(
  record: MetaRecord,
  source: Pick<CheckpointSource, 'openPages'>,
): Promise<LoadedMeta> {
  const pages = source.openPages();
  const { lists, digests } = await readLists(record.paged, pages).finally(() => pages.release());
  return { meta: record.withLists(lists), digests };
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
    source: CheckpointSource,
    slices: Slices,
  ): Promise<LoadedState> {
    this.#toldMs = this.#options.now();
    try {
      if (isRunsHeader(source.header)) return await this.#openRuns(source, uploads);
      const uploadLoader = new UploadLoader(uploads);
      const keyspace = await this.#loadPages(source.header, source.pages(), uploadLoader, slices);
      return { keyspace, uploads: uploadLoader.finish() };
    } catch (error) {
      throw namingRelease(error, release);
    }
  }

  /** Makes a checkpoint of parts of about this size the current one, as runs. */
  async convert(
    { release, snapshot, uploads, features }: CheckpointMeta,
    conversion: Pick<Conversion, 'source' | 'files' | 'slices'>,
    totalBytes: number,
  ): Promise<void> {
    const { keyspace, status, logger, now } = this.#options;
    logger.info('checkpoint_converting', { index: snapshot.index, bytes: totalBytes });
    this.#toldMs = now();
    const progress = { totalBytes, loadedBytes: 0 };
    const onRead = (bytes: number): void => {
      progress.loadedBytes += bytes;
      status.pageLoaded(bytes);
      this.#tellProgress(progress);
    };
    const settings = keyspace.diskSettings;
    const revision = revisionOf(features);
    try {
      await convertCheckpoint({ ...conversion, uploads, revision, settings, onRead });
    } catch (error) {
      throw namingRelease(error, release);
    }
  }

  /** Keys stay on disk, so only the pages of uploads are read. */
  async #openRuns(source: CheckpointSource, heads: readonly UploadHead[]): Promise<LoadedState> {
    const pages = source.openPages();
    try {
      const uploads = await readUploads(heads, pages);
      return { keyspace: openRuns(source.header, pages, this.#options.keyspace), uploads };
    } catch (error) {
      await pages.release();
      throw error;
    }
  }

  async #loadPages(
    header: Uint8Array,
    batches: AsyncIterable<readonly CheckpointPage[]>,
    uploads: UploadLoader,
    slices: Slices,
  ): Promise<LoadedKeyspace> {
    const loader = new KeyspaceLoader(this.#options.keyspace.hashSeed);
    loader.addHeader(header);
    for await (const pages of batches) {
      for (const { key, data } of pages) {
        if (isUploadPage(key)) uploads.addPage(key, data);
        else if (!isListPage(key)) await slices.run(loader.addPage(key, data));
        this.#options.status.pageLoaded(data.byteLength);
      }
      this.#tellProgress(this.#options.status.loading);
    }
    return slices.run(loader.finish());
  }

  #tellProgress(loading: { totalBytes: number; loadedBytes: number } | null): void {
    const now = this.#options.now();
    if (loading === null || now - this.#toldMs < progressMs) return;
    this.#toldMs = now;
    const percent = Math.floor((100 * loading.loadedBytes) / Math.max(1, loading.totalBytes));
    this.#options.logger.info('checkpoint_loading', { percent });
  }
}

/** Adds to an error about an unknown format which release can read it. */
function namingRelease(error: unknown, release: string): unknown {
  if (!(error instanceof StorageError) || error.code !== 'KIWI_STORAGE_FORMAT') return error;
  const { code, message, details } = error;
  return new StorageError(code, `${message} ${runAnother(release)}`, { cause: error, details });
}

export interface Conversion {
  /** A checkpoint of parts: the current one of `files`, or one that they have received. */
  readonly source: {
    readonly meta: Uint8Array;
    readonly header: Uint8Array;
    openPages(): OpenPages;
  };
  /** The uploads that the source's metadata lists. */
  readonly uploads: readonly UploadHead[];
  /** The revision of the source's state. */
  readonly revision: Revision;
  readonly files: CheckpointFiles;
  readonly settings: DiskSettings;
  readonly slices: Slices;
  /** Hears the size of each page that was read. */
  readonly onRead: (bytes: number) => void;
}

/**
 * Replaces the current checkpoint with one that has the content of the source in runs. It is one
 * commit, so a crash or an error leaves the old one in force.
 */
async function convertCheckpoint(conversion: Conversion): Promise<void> {
  const { source, uploads, revision, files, settings, slices, onRead } = conversion;
  const pages = source.openPages();
  let writer: CheckpointWriter | null = null;
  try {
    writer = await files.begin();
    await dropAll(files, writer);
    const from = { header: source.header, pages: reporting(pages, onRead), revision };
    const header = await convertToRuns(from, separating(writer), slices, settings);
    for (const upload of await readUploads(uploads, pages)) {
      for (const { key, data } of pagesOf(upload)) await writer.put(key, data);
    }
    for (const key of [...pages.names()].filter(isListPage)) {
      await writer.put(key, await pages.readPage(key));
    }
    await writer.commit(source.meta, header);
  } catch (error) {
    await writer?.abort();
    throw explained(error);
  } finally {
    await pages.release();
  }
}

async function dropAll(files: CheckpointFiles, writer: CheckpointWriter): Promise<void> {
  const pages = files.openPages();
  for (const name of pages.names()) writer.drop(name);
  await pages.release();
}

function reporting(pages: OpenPages, onRead: (bytes: number) => void): NamedPages {
  return {
    names: () => pages.names(),
    has: (name) => pages.has(name),
    read: (name, offset, target) => pages.read(name, offset, target),
    readSync: (name, offset, target) => pages.readSync(name, offset, target),
    async readPage(name) {
      const data = await pages.readPage(name);
      onRead(data.byteLength);
      return data;
    },
  };
}

/** Later merges can then free one file after the other. */
function separating(writer: CheckpointWriter): PageSink {
  let lifetime = '';
  return {
    put(name, data) {
      if (lifetimeOf(name) !== lifetime) writer.separate();
      lifetime = lifetimeOf(name);
      return writer.put(name, data);
    },
    drop: (name) => writer.drop(name),
  };
}

function explained(error: unknown): unknown {
  if (!(error instanceof StorageError) || error.code !== 'KIWI_STORAGE_WRITE_FAILED') return error;
  const advice =
    'With storage.memory_bytes, a checkpoint of data in memory is written once more in another ' +
    'form, which needs as much free space again. Nothing was changed.';
  const { code, message, details } = error;
  return new StorageError(code, `${message} ${advice}`, { cause: error, details });
}
