import { hook, sumOf } from '@kiwi/kernel';
import type { Entry, LogIndex, LogStorage, LogWrite, StoredLog, Term } from '@kiwi/raft-core';

/**
 * A storage that is already open, because it contains the node's identity and incarnation, which
 * are needed before Raft starts. Nothing may have been written to the log in between. Once closed,
 * it is opened like any other.
 */
export class OpenedStorage implements LogStorage {
  /** While it is set, no entry leaves the disk. The next compaction removes them all. */
  keepsEntries = false;
  /** Tells the size of the entries in each write, in bytes. */
  readonly onWrite = hook<number>();
  readonly #storage: LogStorage;
  /** The result of the first `open`. Null afterwards. */
  #stored: StoredLog | null;

  constructor(storage: LogStorage, stored: StoredLog) {
    this.#storage = storage;
    this.#stored = stored;
  }

  open(): Promise<StoredLog> {
    const stored = this.#stored;
    this.#stored = null;
    return stored === null ? this.#storage.open() : Promise.resolve(stored);
  }

  write(write: LogWrite): Promise<void> {
    this.onWrite.emit(sumOf(write.entries, ({ data }) => data.length));
    return this.#storage.write(write);
  }

  read(from: LogIndex, to: LogIndex, bytesMax: number): Promise<readonly Entry[]> {
    return this.#storage.read(from, to, bytesMax);
  }

  compact(index: LogIndex, term: Term): Promise<void> {
    return this.keepsEntries ? Promise.resolve() : this.#storage.compact(index, term);
  }

  close(): Promise<void> {
    return this.#storage.close();
  }

  isPermanent(error: unknown): boolean {
    return this.#storage.isPermanent?.(error) ?? false;
  }
}
