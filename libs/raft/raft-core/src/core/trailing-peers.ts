import type { CoreState } from './core-state.ts';
import type { Progress } from './progress.ts';
import type { LogIndex } from './types.ts';

/**
 * Number of messages that a trailing peer may receive immediately between two ticks: an append, and
 * its commit index.
 */
const messagesAtOnce = 2;
/**
 * A peer that waits for entries receives them immediately for this many heartbeat intervals. It
 * repeats its request.
 */
const awaitingIntervals = 2;
/**
 * Lost races in a row before an eager peer is replaced. A single race between equally fast peers is
 * random.
 */
const racesToLose = 3;

/**
 * Determines which peers a leader sends news immediately, and which ones wait for the next tick
 * (`RaftConfig.trailingPeers`).
 *
 * The peers that form a majority with the leader are enough to commit. These are eager, and the
 * others trail. Each message costs its receiver a sync, an answer and two wake-ups. So under high
 * load, trailing peers receive everything together, once per tick. Under low load, they receive it
 * immediately as well. Under high load, an eager peer learns the commit index with the next entries
 * or the next tick, so that it is not busy with a message when these entries arrive.
 *
 * The quickest peers are eager. At a tick, the leader marks the end of its log, which it sends to
 * trailing peers at the same time. The race ends when a majority has the log up to the mark. When
 * peers other than the eager ones have won three races in a row, they replace them. The leader's
 * own disk takes part in the race, so if it is slow, one more peer is eager. A slow or silent peer
 * is therefore replaced within a few ticks, and each of these ticks allows an entry to be committed
 * without it. No peer trails until the quickest ones are known: in a new term, during a change of
 * the members, and after the loss of an eager peer.
 *
 * A peer does not trail either while it waits for entries itself (because its clients do), when it
 * is the target of a leadership transfer, or when it lacks more than fits into one append, so that
 * nothing large is delayed. Trailing only delays messages and never changes their content, so
 * safety does not depend on it.
 */
export class TrailingPeers {
  readonly #state: CoreState;
  readonly #peers: () => Iterable<Progress>;
  readonly #send: (progress: Progress) => void;
  /** Whether the eager peers have been determined. */
  #known = false;
  /** The index that a majority has yet to reach. Null between two races. */
  #mark: LogIndex | null = null;
  #lastMark: LogIndex = -1;
  /** The voters that have reached the mark, in order. */
  #first: Progress[] = [];
  /** Number of consecutive races that the eager peers did not win. */
  #lost = 0;

  /** @param send sends a peer everything new, whether it trails or not */
  constructor(
    state: CoreState,
    peers: () => Iterable<Progress>,
    send: (progress: Progress) => void,
  ) {
    this.#state = state;
    this.#peers = peers;
    this.#send = send;
  }

  /** No peer trails until the quickest ones are known again. */
  reset(): void {
    this.#known = false;
    this.#mark = null;
    this.#lastMark = -1;
    this.#first = [];
    this.#lost = 0;
    for (const progress of this.#peers()) {
      progress.eager = false;
      this.release(progress);
    }
  }

  /** Whether news for the peer must wait. */
  holdsBack(progress: Progress): boolean {
    return !progress.eager && this.holdsBackCommit(progress);
  }

  /** Whether a message with only the commit index must wait. No commit depends on that one. */
  holdsBackCommit(progress: Progress): boolean {
    if (!this.#known || progress.mode !== 'replicate') return false;
    const { log, now, config } = this.#state;
    const lacksEntries = progress.nextIndex <= log.lastIndex;
    if (!lacksEntries && !progress.lacksCommitNews(log.commitIndex, now)) return false;
    if (progress.sendsLeft > 0 || now < progress.awaitsUntil) return false;
    if (progress.priority > config.priority) return false;
    if (log.appendedBytes - progress.sentBytes > config.limits.appendBytesMax) return false;
    progress.held = true;
    return true;
  }

  /** Sends held-back news to the peer. */
  release(progress: Progress): void {
    if (!progress.held) return;
    progress.held = false;
    this.#send(progress);
  }

  /** The peer waits for the next committed entries, so it does not trail for a while. */
  awaits(progress: Progress): void {
    const { now, config } = this.#state;
    if (!config.trailingPeers) return;
    progress.awaitsUntil = now + config.heartbeatIntervalMs * awaitingIntervals;
    this.release(progress);
  }

  tick(): void {
    if (!this.#state.config.trailingPeers) return;
    this.#setMark();
    for (const progress of this.#peers()) {
      progress.sendsLeft = progress.held ? 0 : messagesAtOnce;
      this.release(progress);
    }
  }

  /** The peer has more entries than before. */
  acknowledged(progress: Progress): void {
    const { matchIndex, id } = progress;
    if (this.#mark === null || matchIndex < this.#mark || progress.mode !== 'replicate') return;
    if (this.#first.includes(progress) || !this.#state.quorum.isVoter(id)) return;
    this.#first.push(progress);
  }

  /**
   * Ends the race when a majority has reached the mark. Called whenever any node, including this
   * one, has more entries than before.
   */
  settle(): void {
    const mark = this.#mark;
    if (mark === null) return;
    const { quorum, id, log } = this.#state;
    const first = this.#first;
    const isThere = (voter: string): boolean =>
      voter === id ? log.persistedIndex >= mark : first.some((progress) => progress.id === voter);
    if (!quorum.reached(isThere)) return;
    this.#mark = null;
    this.#first = [];
    if (this.#known && !this.#isLost(first)) return;
    this.#known = true;
    this.#lost = 0;
    for (const progress of this.#peers()) progress.eager = first.includes(progress);
    for (const progress of first) this.release(progress);
  }

  /** Appends to the peer can no longer be pipelined. */
  lost(progress: Progress): void {
    if (progress.eager || this.#first.includes(progress)) this.reset();
  }

  /** Whether the eager peers have now lost too many races. */
  #isLost(first: readonly Progress[]): boolean {
    let isSame = true;
    for (const progress of this.#peers()) {
      if (progress.eager !== first.includes(progress)) isSame = false;
    }
    this.#lost = isSame ? 0 : this.#lost + 1;
    return this.#lost >= racesToLose;
  }

  /** Starts a race, unless one is in progress or there are no new entries. */
  #setMark(): void {
    const { log, isMembershipSettled } = this.#state;
    if (this.#mark !== null || log.lastIndex === this.#lastMark) return;
    // All peers must learn of a change of the members immediately, especially the removed ones.
    if (!isMembershipSettled) return;
    this.#mark = log.lastIndex;
    this.#lastMark = log.lastIndex;
    this.settle();
    // Among peers that already have the entries, the order is unknown, so prefer the current eager
    // ones.
    const ranked = [...this.#peers()].sort((a, b) => this.#rank(b) - this.#rank(a));
    for (const progress of ranked) {
      this.acknowledged(progress);
      this.settle();
    }
  }

  /** Waiting peers receive everything immediately anyway. */
  #rank({ awaitsUntil, eager }: Progress): number {
    if (this.#state.now < awaitsUntil) return 2;
    return eager ? 1 : 0;
  }
}
