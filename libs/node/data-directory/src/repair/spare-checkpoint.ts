import { join } from 'node:path';
import { decodeCheckpointMeta, lifetimeOf } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { release, StorageError } from '@kiwi/kernel';
import type { SnapshotMeta } from '@kiwi/raft-core';
import { exists } from '../disk/disk.ts';
import type { DataWorld } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

/** What a checkpoint must be to take the place of a damaged one. */
export interface WantedCheckpoint {
  /** The node's own log continues from this index or any later one. */
  readonly indexMin: number;
  /** It is empty if the node knows none. */
  readonly clusterId: string;
}

/**
 * The checkpoint of another member, in a folder beside the damaged one. It takes that one's place
 * only when it is complete and verified, so a repair that fails loses nothing.
 */
export class SpareCheckpoint {
  readonly #world: DataWorld;
  readonly #dataDirectory: string;
  readonly #own: string;
  readonly #spare: string;
  readonly #replaced: string;

  constructor(dataDirectory: string, world: DataWorld) {
    this.#world = world;
    this.#dataDirectory = dataDirectory;
    this.#own = join(dataDirectory, dataFiles.checkpoint);
    this.#spare = join(dataDirectory, dataFiles.spareCheckpoint);
    this.#replaced = join(dataDirectory, dataFiles.replacedCheckpoint);
  }

  /** Stores the stream of a checkpoint durably, or nothing. */
  async receive(chunks: AsyncIterable<Uint8Array>, wanted: WantedCheckpoint): Promise<void> {
    await this.discard();
    try {
      await this.#opened(async (storage) => {
        const receiver = await storage.receive({ lifetimeOf });
        for await (const chunk of chunks) await receiver.write(chunk);
        const received = await receiver.finish();
        if (snapshotIfWanted(received.meta, wanted) === null) {
          const text = 'The checkpoint that a peer sent is too old, or of another cluster.';
          throw new StorageError('KIWI_CHECKPOINT_STREAM', text);
        }
        await received.commit();
      });
    } catch (error) {
      await this.discard();
      throw error;
    }
  }

  /** Where the stored one ends. It is null if there is none that can be used. */
  async snapshot(wanted: WantedCheckpoint): Promise<SnapshotMeta | null> {
    if (!(await this.isThere())) return null;
    return this.#opened(
      async ({ current }) => current && snapshotIfWanted(current.meta, wanted),
    ).catch(() => null);
  }

  isThere(): Promise<boolean> {
    return exists(this.#world.disk, this.#spare);
  }

  discard(): Promise<void> {
    return this.#world.disk.removeAll(this.#spare);
  }

  /** Moves the damaged checkpoint away. From then on, every start completes the exchange. */
  async beginExchange(): Promise<void> {
    const { disk } = this.#world;
    await disk.createDirectory(this.#own);
    await disk.rename(this.#own, this.#replaced);
    await disk.syncDirectory(this.#dataDirectory);
  }

  isExchanging(): Promise<boolean> {
    return exists(this.#world.disk, this.#replaced);
  }

  async completeExchange(): Promise<void> {
    const { disk } = this.#world;
    if (!(await exists(disk, this.#own))) await disk.rename(this.#spare, this.#own);
    await disk.syncDirectory(this.#dataDirectory);
    await disk.removeAll(this.#replaced);
    await disk.syncDirectory(this.#dataDirectory);
  }

  async #opened<T>(use: (storage: CheckpointStorage) => Promise<T>): Promise<T> {
    const { disk: fileSystem, clock } = this.#world;
    const directory = this.#spare;
    const storage = await CheckpointStorage.open({ directory, fileSystem, clock, release });
    return use(storage).finally(() => storage.close());
  }
}

function snapshotIfWanted(meta: Uint8Array, wanted: WantedCheckpoint): SnapshotMeta | null {
  const { snapshot, clusterId } = decodeCheckpointMeta(meta);
  // A checkpoint may be older than the id. Its donor has named the right cluster then.
  const isOwnCluster = wanted.clusterId === '' || [wanted.clusterId, ''].includes(clusterId);
  return isOwnCluster && snapshot.index >= wanted.indexMin ? snapshot : null;
}
