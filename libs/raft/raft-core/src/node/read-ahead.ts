import type { Entry, LogIndex } from '../core/types.ts';
import type { LogStorage } from '../ports/log-storage.ts';

/**
 * Reads the log in batches, each while the caller is still processing the previous one. Holds at
 * most one batch.
 */
export class ReadAhead {
  readonly #storage: LogStorage;
  readonly #bytesMax: number;
  #ahead: { readonly from: LogIndex; readonly batch: Promise<readonly Entry[]> } | null = null;

  /** @param bytesMax size of a batch */
  constructor(storage: LogStorage, bytesMax: number) {
    this.#storage = storage;
    this.#bytesMax = bytesMax;
  }

  /** Returns the batch that begins with entry `from`. Rejects like the storage. */
  read(from: LogIndex, to: LogIndex): Promise<readonly Entry[]> {
    const ahead = this.#ahead;
    this.#ahead = null;
    return ahead?.from === from ? ahead.batch : this.#storage.read(from, to, this.#bytesMax);
  }

  /** Starts to read the next batch. */
  begin(from: LogIndex, to: LogIndex): void {
    const batch = this.#storage.read(from, to, this.#bytesMax);
    // The caller of `read` gets the error.
    batch.catch(() => undefined);
    this.#ahead = { from, batch };
  }

  /** Drops the batch that was read ahead. */
  drop(): void {
    this.#ahead = null;
  }
}
