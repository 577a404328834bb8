import type { CoreState } from './core-state.ts';
import type { Progress } from './progress.ts';
import type { LogIndex, MonotonicMs } from './types.ts';

/** With more voters, the leader and one follower are no majority. */
const votersMax = 3;
/** A forwarded write, or a late acknowledgement, counts for this many heartbeat intervals. */
const memoryIntervals = 2;

/**
 * The leader's part of `RaftConfig.followerCommit`. An offer tells a voter how far the leader has
 * synced, and so lets it commit what it has synced too. `docs/follower-commit.md` has the argument.
 */
export class CommitOffers {
  readonly #state: CoreState;
  readonly #peers: () => Iterable<Progress>;
  #highest: LogIndex = 0;
  /** Reads wait for offered entries, so there are offers only while a follower gains from them. */
  #wantedUntil: MonotonicMs = -Infinity;
  #pausedUntil: MonotonicMs = -Infinity;
  #commitAtTick: LogIndex = 0;

  constructor(state: CoreState, peers: () => Iterable<Progress>) {
    this.#state = state;
    this.#peers = peers;
  }

  /** No node has committed beyond this index in this term. */
  get readIndex(): LogIndex {
    return Math.max(this.#state.log.commitIndex, this.#highest);
  }

  /** A new term begins, whose log may lack entries that were offered before. */
  reset(): void {
    this.#highest = 0;
  }

  /** The peer has forwarded a write. */
  wantedBy(progress: Progress): void {
    if (this.#state.config.followerCommit !== true || !this.#takesOffers(progress)) return;
    this.#wantedUntil = this.#memoryEnd();
  }

  /** Makes no new offers for an election time-out. */
  pause(): void {
    this.#pausedUntil = this.#state.now + this.#state.config.electionTimeoutMinMs;
  }

  /** Offers what the leader has synced. Returns whether there is a new offer to send. */
  advance(): boolean {
    const { log, now } = this.#state;
    const index = log.persistedIndex;
    if (now >= this.#wantedUntil || now < this.#pausedUntil) return false;
    if (index <= this.readIndex || !this.#mayOffer()) return false;
    this.#highest = index;
    for (const progress of this.#peers()) {
      if (this.#takesOffers(progress)) progress.offeredIndex = index;
    }
    return true;
  }

  /**
   * Finds the peers that have not synced an offered entry a whole tick after its commit. Their
   * clients must not wait for their disks. Returns whether there are any.
   */
  tick(): boolean {
    const { log, now } = this.#state;
    let isAnyLate = false;
    for (const progress of this.#peers()) {
      if (progress.matchIndex < Math.min(this.#commitAtTick, progress.sentOfferedIndex)) {
        progress.lateUntil = this.#memoryEnd();
      }
      isAnyLate ||= now < progress.lateUntil;
    }
    this.#commitAtTick = log.commitIndex;
    return isAnyLate;
  }

  #mayOffer(): boolean {
    const { log, term, quorum, id, isMembershipSettled } = this.#state;
    if (log.termAt(log.commitIndex) !== term || !isMembershipSettled) return false;
    if (quorum.voters.length > votersMax || !quorum.isVoter(id)) return false;
    // The reads of a voter that takes no offers would need a second round trip.
    for (const peer of this.#peers()) {
      if (peer.followerCommit === false && quorum.isVoter(peer.id)) return false;
    }
    return true;
  }

  #takesOffers({ id, followerCommit }: Progress): boolean {
    return followerCommit === true && this.#state.quorum.isVoter(id);
  }

  #memoryEnd(): MonotonicMs {
    const { now, config } = this.#state;
    return now + memoryIntervals * config.heartbeatIntervalMs;
  }
}
