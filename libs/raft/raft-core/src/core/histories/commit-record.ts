import type { CoreState } from '../core-state.ts';
import type { LogIndex, MonotonicMs } from '../types.ts';

/**
 * Stores the commit index once the log is idle, because it is otherwise written only with the next
 * entry. After a restart, old copies could then replace the last write without anybody noticing.
 */
export class CommitRecord {
  readonly #state: CoreState;
  #index: LogIndex = 0;
  #since: MonotonicMs = 0;

  constructor(state: CoreState) {
    this.#state = state;
  }

  tick(): void {
    const { log, writes, now, config, membership } = this.#state;
    if (log.commitIndex !== this.#index) {
      this.#index = log.commitIndex;
      this.#since = now;
    }
    if (membership.directories === undefined || this.#index <= writes.writtenCommitIndex) return;
    if (now - this.#since >= config.electionTimeoutMinMs) writes.repeatHardState();
  }
}
