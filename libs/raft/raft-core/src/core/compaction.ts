import type { CoreState } from './core-state.ts';
import type { Replication } from './replication.ts';
import type { LogIndex } from './types.ts';

/**
 * Removes the beginning of the log once a snapshot covers it. Keeps entries that a peer will need
 * after the snapshot it is currently receiving.
 */
export class Compaction {
  readonly #state: CoreState;
  readonly #replication: Replication;
  #wanted: LogIndex = 0;

  constructor(state: CoreState, replication: Replication) {
    this.#state = state;
    this.#replication = replication;
  }

  /** A snapshot at `index` is durable. Entries up to `compactTo` may be removed. */
  saved(index: LogIndex, compactTo: LogIndex): void {
    // This snapshot was started before another one was installed.
    if (index < this.#state.snapshotIndex) return;
    this.#wanted = Math.max(this.#wanted, Math.min(compactTo, index));
    if (index === this.#state.snapshotIndex) return;
    this.#state.snapshotIndex = index;
    this.#state.notify({ type: 'snapshot', action: 'saved', index, peer: null });
  }

  /** Compacts as far as currently possible. */
  advance(): void {
    const { log } = this.#state;
    if (this.#wanted < log.firstIndex) return;
    const index = Math.min(this.#wanted, log.persistedIndex, this.#replication.neededFrom - 1);
    if (index < log.firstIndex) return;
    this.#replication.compacting(index);
    log.compact(index);
    const term = log.termAt(index) ?? 0;
    this.#state.emit({ type: 'compact', index, term });
    this.#state.notify({ type: 'compacted', index });
  }
}
