import { StorageError } from '@kiwi/kernel';
import { NodeIdentityStore } from '@kiwi/log-storage';
import { MemoryLogStorage } from '@kiwi/raft-core';
import type { StoredLog } from '@kiwi/raft-core';
import type { LogOptions, NodeLog } from './disk.ts';

/** The log of a node in memory, with the identity and the lock that a log on a disk has. */
export class MemoryLog extends MemoryLogStorage implements NodeLog {
  readonly identity: NodeIdentityStore;
  readonly #directory: string;

  constructor({ directory, wallClock }: LogOptions) {
    super();
    this.#directory = directory;
    this.identity = new NodeIdentityStore({
      directory,
      wallClock,
      // The store remembers what it writes, and lives as long as the log.
      writer: { enqueue: () => Promise.resolve() },
      stored: { claim: null, incarnation: 0 },
    });
  }

  /** @throws StorageError `KIWI_STORAGE_LOCKED` */
  override open(): Promise<StoredLog> {
    return super.open().catch((cause: unknown) => {
      const text = `The directory ${this.#directory} is in use by another node.`;
      throw new StorageError('KIWI_STORAGE_LOCKED', text, { cause });
    });
  }
}
