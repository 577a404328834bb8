import type { PeerHealthMonitor } from '@kiwi/discovery';
import type { Clock } from '@kiwi/kernel';
import type { RaftNode } from '@kiwi/raft-core';

/** A preferred member examines itself this often. It must keep up with the log within this time. */
export const examineMs = 1_000;

export interface CandidacyOptions {
  readonly raft: Pick<RaftNode, 'status' | 'readIndex'>;
  readonly health: Pick<PeerHealthMonitor, 'health'>;
  readonly clock: Pick<Clock, 'now'>;
  /** Whether anything outside consensus speaks against this member, such as damage. */
  readonly isImpaired: () => boolean;
}

/** Finds out for how long this follower has been fit to lead. */
export class Candidacy {
  readonly #options: CandidacyOptions;
  #last = { term: 0, commitIndex: 0, atMs: -Infinity };
  #read: 'open' | 'failed' | 'answered' = 'failed';
  #fitSinceMs = 0;

  constructor(options: CandidacyOptions) {
    this.#options = options;
  }

  /** Call it every {@link examineMs}. Returns for how long the member has been fit, or 0. */
  examine(): number {
    const { raft, clock } = this.#options;
    const { term, commitIndex } = raft.status;
    const atMs = clock.now();
    const isUnbroken = term === this.#last.term && atMs - this.#last.atMs < 2 * examineMs;
    if (!isUnbroken || !this.#isFit()) this.#fitSinceMs = atMs;
    this.#last = { term, commitIndex, atMs };
    if (this.#read !== 'open') {
      // Only the leader knows how far the log goes. A read ends when this member has applied that.
      this.#read = 'open';
      raft.readIndex().then(
        () => (this.#read = 'answered'),
        () => (this.#read = 'failed'),
      );
    }
    return atMs - this.#fitSinceMs;
  }

  #isFit(): boolean {
    const { raft, health, isImpaired } = this.#options;
    const { id: own, membership, persistedIndex, isDiskSlow } = raft.status;
    const voters = membership.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
    const heard = voters.filter((id) => id === own || health.health(id)?.state === 'healthy');
    return (
      voters.includes(own) &&
      2 * heard.length > voters.length &&
      this.#read === 'answered' &&
      persistedIndex >= this.#last.commitIndex &&
      isDiskSlow !== true &&
      !isImpaired()
    );
  }
}
