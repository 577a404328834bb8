import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { readsLiveState, snapshotPieces } from '@kiwi/raft-core';
import type {
  LogIndex,
  SnapshotMeta,
  SnapshotReader,
  SnapshotReceiver,
  SnapshotStore,
  AsyncSnapshottingStateMachine,
} from '@kiwi/raft-core';
import { CheckpointStorage } from '../checkpoint-storage.ts';
import { notOpenError, streamError } from '../errors.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { CheckpointPage } from '../segments/page-scanner.ts';
import type { ReceivedCheckpoint } from '../transfer/checkpoint-receiver.ts';
import { decodeSnapshotMeta, encodeSnapshotMeta } from './snapshot-meta.ts';

export interface FileSnapshotStoreOptions {
  /** Used by this store alone; no second process may open it. Created if it does not exist. */
  readonly directory: string;
  readonly stateMachine: AsyncSnapshottingStateMachine;
  /** The application's release, recorded in the files. Default: `unnamed`. */
  readonly release?: string;
  readonly fileSystem?: FileSystem;
  readonly logger?: Logger;
}

/**
 * Stores the snapshots of a Raft node in files, for any state machine that can write itself as
 * bytes. Each snapshot contains the whole state. A state machine that tracks its changes can
 * implement `SnapshotStore` on top of `CheckpointStorage` and write only these.
 *
 * @example
 * const store = new FileSnapshotStore({ directory: './data/snapshots', stateMachine });
 * const node = new RaftNode({ ...options, stateMachine, snapshots: { store } });
 */
export class FileSnapshotStore implements SnapshotStore {
  readonly #options: FileSnapshotStoreOptions;
  #storage: CheckpointStorage | null = null;
  #isStateOnDisk = false;

  constructor(options: FileSnapshotStoreOptions) {
    this.#options = options;
  }

  get readsLiveState(): boolean {
    return readsLiveState(this.#options.stateMachine);
  }

  /**
   * Loads the newest snapshot into the state machine.
   *
   * @throws what `CheckpointStorage.open` and its `pages` throw, and what the state machine's
   *   `restore` does
   */
  open(): Promise<SnapshotMeta | null> {
    return this.#open(0);
  }

  /** Works like `open`, but keeps a state on disk that is newer than the snapshot. */
  openKeeping(appliedIndex: LogIndex): Promise<SnapshotMeta | null> {
    this.#isStateOnDisk = true;
    return this.#open(appliedIndex);
  }

  async #open(appliedIndex: LogIndex): Promise<SnapshotMeta | null> {
    const { directory, release = 'unnamed', fileSystem, logger, stateMachine } = this.#options;
    // A missing `restore` would otherwise show only after the log has been shortened.
    if (typeof stateMachine?.restore !== 'function') {
      throw new TypeError('FileSnapshotStore needs a stateMachine with snapshot and restore');
    }
    const storage = await CheckpointStorage.open({
      directory,
      release,
      ...(fileSystem !== undefined && { fileSystem }),
      ...(logger !== undefined && { logger }),
    });
    this.#storage = storage;
    if (storage.current === null) return null;
    const meta = decodeSnapshotMeta(storage.current.meta, directory);
    if (appliedIndex <= meta.index) await this.#load();
    return meta;
  }

  #load(): Promise<void> {
    const { stateMachine, directory } = this.#options;
    return stateMachine.restore(bytesOf(this.#opened().pages(), directory));
  }

  /**
   * @throws StorageError `KIWI_STORAGE_WRITE_FAILED`, and what the state machine's `snapshot`
   * throws
   */
  save(meta: SnapshotMeta): Promise<void> {
    return this.#write(meta, snapshotPieces(this.#options.stateMachine));
  }

  async #write(
    meta: SnapshotMeta,
    pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const storage = this.#opened();
    const pagesBefore = storage.current?.pages ?? 0;
    const writer = await storage.begin();
    try {
      let number = 0;
      for await (const page of pagesOf(pieces)) await writer.put(pageKey(number++), page);
      for (; number < pagesBefore; number++) writer.drop(pageKey(number));
      await writer.commit(encodeSnapshotMeta(meta), new Uint8Array());
    } catch (error) {
      await writer.abort();
      throw error;
    }
  }

  async read(): Promise<SnapshotReader | null> {
    const reader = this.#opened().read();
    if (reader === null) return null;
    return {
      meta: decodeSnapshotMeta(reader.meta, this.#options.directory),
      next: (bytesMax) => reader.next(bytesMax),
      close: () => reader.close(),
    };
  }

  async receive(meta: SnapshotMeta): Promise<SnapshotReceiver> {
    const receiver = await this.#opened().receive();
    return {
      write: (chunk) => receiver.write(chunk),
      install: async () => this.#install(meta, await receiver.finish()),
      ...(this.#isStateOnDisk && { loadInstalled: () => this.#load() }),
      abort: () => receiver.abort(),
    };
  }

  /** A second call has no effect. */
  async close(): Promise<void> {
    await this.#storage?.close();
  }

  async #install(announced: SnapshotMeta, received: ReceivedCheckpoint): Promise<void> {
    const { stateMachine } = this.#options;
    const meta = decodeSnapshotMeta(received.meta, 'what a peer sent');
    if (meta.index !== announced.index || meta.term !== announced.term) {
      throw streamError(`is that of index ${meta.index}, and not of ${announced.index}`);
    }
    if (this.#isStateOnDisk) {
      await received.commit();
      return;
    }
    // Memory first, because only there can the old state be restored if the other half fails.
    const pieces = snapshotPieces(stateMachine);
    const before = this.readsLiveState ? await copiesOf(pieces) : pieces;
    try {
      await stateMachine.restore(bytesOf(received.pages(), 'what a peer sent'));
      await received.commit();
    } catch (error) {
      await stateMachine.restore(asAsync(before));
      throw error;
    }
  }

  #opened(): CheckpointStorage {
    if (this.#storage === null) throw notOpenError(this.#options.directory);
    return this.#storage;
  }
}

async function copiesOf(pieces: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> {
  const copies: Uint8Array[] = [];
  for await (const piece of pieces) copies.push(Buffer.from(piece));
  return copies;
}

async function* asAsync(
  pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  yield* pieces;
}

/** The size of a snapshot's pages, which is also the memory needed at once. */
const pageBytes = 1024 * 1024;

/** The key of page `number`, counted from 0. */
function pageKey(number: number): string {
  return `bytes-${number}`;
}

/** Splits bytes into pages. Each is valid until the next one is requested. */
async function* pagesOf(
  pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const page = Buffer.allocUnsafeSlow(pageBytes);
  let filled = 0;
  for await (const piece of pieces) {
    for (let taken = 0; taken < piece.byteLength;) {
      const part = piece.subarray(taken, taken + pageBytes - filled);
      page.set(part, filled);
      taken += part.byteLength;
      filled += part.byteLength;
      if (filled < pageBytes) continue;
      yield page;
      filled = 0;
    }
  }
  if (filled > 0) yield page.subarray(0, filled);
}

/**
 * The bytes of numbered pages.
 *
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT` if the pages do not belong to a snapshot
 */
async function* bytesOf(
  batches: AsyncIterable<readonly CheckpointPage[]>,
  place: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  let number = 0;
  for await (const batch of batches) {
    for (const { key, data } of batch) {
      if (key !== pageKey(number)) throw unexpectedPage(place, key, number);
      number++;
      yield data;
    }
  }
}

function unexpectedPage(place: string, key: string, number: number): StorageError {
  return new StorageError(
    'KIWI_CHECKPOINT_CORRUPT',
    `The snapshot in ${place} has page "${key}" where page "${pageKey(number)}" belongs. ` +
      'Was it written by another application?',
    { details: { path: place, page: key } },
  );
}
