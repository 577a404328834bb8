import type { SnapshotTransfer } from './snapshot-transfer.ts';
import type { PeerStatus } from './status.ts';
import type { DirectoryId, LogIndex, MonotonicMs, NodeId, PeerMode } from './types.ts';

/** A peer that lacks at most this many committed entries has caught up. */
const caughtUpEntriesMax = 1000;

interface Inflight {
  readonly lastIndex: LogIndex;
  readonly bytes: number;
}

/** A removed peer that has not been notified yet. */
interface Parting {
  /** Index of the membership without the peer. */
  readonly index: LogIndex;
  readonly until: MonotonicMs;
  /** The first heartbeat round that told the peer that this membership is committed. */
  toldRound: number | null;
}

/**
 * A leader's state for one peer.
 *
 * Invariant: `matchIndex < nextIndex`. The modes determine what is sent:
 * - `probe`: it is not known whether the peer's log matches at `nextIndex - 1`. There is one append
 *   at a time, and `probing` is set while it is in flight.
 * - `replicate`: the log matches. Appends are pipelined, `nextIndex` advances as they are sent, and
 *   `inflight` limits them.
 * - `snapshot`: the peer needs entries from before the start of the leader's log. A snapshot is
 *   sent chunk by chunk.
 */
export class Progress {
  readonly id: NodeId;
  mode: PeerMode = 'probe';
  matchIndex: LogIndex = 0;
  nextIndex: LogIndex;
  /**
   * In probe mode: whether an append is in flight. Cleared by its answer or by the next heartbeat.
   */
  probing = false;
  /**
   * In probe mode: an acknowledgement below this index belongs to an earlier message than the
   * current probe.
   */
  probeIndex: LogIndex = 0;
  /**
   * In replicate mode: maximum number of appends in flight, in addition to the configured limits. A
   * refusal sets it to one, and every acknowledgement doubles it. Otherwise each message lost by an
   * overloaded peer or transport would cause a whole window of new ones.
   */
  window = Infinity;
  /** First index requested from storage by `loadEntries` and not yet answered, or null. */
  loadingFrom: LogIndex | null = null;
  /** The highest commit index sent to the peer in this mode. */
  sentCommitIndex: LogIndex = 0;
  /** Whether the peer takes offers; see `CommitOffers`. Null until it answers a heartbeat. */
  followerCommit: boolean | null = null;
  /** The highest offer for the peer, and the highest one sent to it in this mode. */
  offeredIndex: LogIndex = 0;
  sentOfferedIndex: LogIndex = 0;
  /** The time until which it gets the commit index in spite of an offer. */
  lateUntil: MonotonicMs = -Infinity;
  /**
   * In replicate mode: `RaftLog.appendedBytes` when the whole log had last been sent. -Infinity:
   * not yet.
   */
  sentBytes = -Infinity;
  /** Whether it is one of the peers that commits wait for; see `TrailingPeers`. */
  eager = false;
  /** The time until which the peer waits for entries itself. */
  awaitsUntil: MonotonicMs = -Infinity;
  /** While it trails: whether there is something new to send. */
  held = false;
  /** While it trails: number of messages that may be sent immediately before the next tick. */
  sendsLeft = 0;
  lastContact: MonotonicMs;
  /** When it last gave a signal that it is busy. Only CheckQuorum counts that. */
  busyAt: MonotonicMs = -Infinity;
  /** The highest heartbeat round that the peer has answered. */
  ackedRound = 0;
  /**
   * When the newest heartbeat answered by the peer was sent, by the ticks' clock. Only used for
   * leases.
   */
  leasedFrom: MonotonicMs = -Infinity;
  /** When a heartbeat answer last triggered a check of this peer, and its `matchIndex` then. */
  checkedAt: MonotonicMs;
  checkedMatchIndex: LogIndex = 0;
  /** In snapshot mode: the current transfer. */
  transfer: SnapshotTransfer | null = null;
  /** Number of consecutive failed transfers, and the earliest time for the next one. */
  failedTransfers = 0;
  transferFrom: MonotonicMs = -Infinity;
  /** The priority that the peer has reported. */
  priority = 1;
  /** Set when the peer has been removed from the members. */
  parting: Parting | null = null;
  /**
   * The progress of a new directory from which this voter answers. It gets the log instead of the
   * recorded one, and counts for nothing.
   */
  replacement: Progress | null = null;
  /** In a replacement: its directory. */
  directory: DirectoryId | undefined;
  #inflight: Inflight[] = [];
  #inflightBytes = 0;

  constructor(id: NodeId, nextIndex: LogIndex, now: MonotonicMs) {
    this.id = id;
    this.nextIndex = nextIndex;
    this.lastContact = now;
    this.checkedAt = now;
  }

  /** The progress of the directory that gets the entries. */
  get receiver(): Progress {
    return this.replacement ?? this;
  }

  get inflight(): number {
    return this.#inflight.length;
  }
  get inflightBytes(): number {
    return this.#inflightBytes;
  }

  hasCaughtUp(commitIndex: LogIndex): boolean {
    return this.mode === 'replicate' && this.matchIndex + caughtUpEntriesMax >= commitIndex;
  }

  /** Whether an append without entries would let the peer commit more, or sooner. */
  lacksCommitNews(commitIndex: LogIndex, now: MonotonicMs): boolean {
    if (this.offeredIndex > Math.max(this.sentOfferedIndex, commitIndex)) return true;
    if (this.sentCommitIndex >= commitIndex) return false;
    if (this.sentOfferedIndex < commitIndex) return true;
    return now < this.lateUntil && this.matchIndex < commitIndex;
  }

  becomeProbe(): void {
    this.mode = 'probe';
    this.nextIndex = this.matchIndex + 1;
    this.#reset();
    this.probeIndex = this.nextIndex;
  }

  becomeReplicate(): void {
    this.mode = 'replicate';
    this.nextIndex = this.matchIndex + 1;
    this.#reset();
  }

  becomeSnapshot(): void {
    this.mode = 'snapshot';
    this.#reset();
  }

  /** Entries up to `lastIndex` were sent in replicate mode. */
  sent(lastIndex: LogIndex, bytes: number): void {
    this.#inflight.push({ lastIndex, bytes });
    this.#inflightBytes += bytes;
    this.nextIndex = lastIndex + 1;
  }

  /**
   * The peer has everything up to `index`. Late and repeated acknowledgements change nothing.
   * Returns whether `index` is new.
   */
  acknowledged(index: LogIndex): boolean {
    this.received(index);
    if (index <= this.matchIndex) return false;
    this.matchIndex = index;
    this.window *= 2;
    return true;
  }

  /** The entries up to `index` are no longer in flight. They need not be durable. */
  received(index: LogIndex): void {
    let done = 0;
    for (const { lastIndex, bytes } of this.#inflight) {
      if (lastIndex > index) break;
      this.#inflightBytes -= bytes;
      done++;
    }
    if (done > 0) this.#inflight.splice(0, done);
    if (index >= this.nextIndex) this.nextIndex = index + 1;
  }

  status(now: MonotonicMs, judgesDisks: boolean): PeerStatus {
    // Nobody may rely on what a replacement holds.
    if (this.replacement !== null) return { ...this.replacement.status(now, false), matchIndex: 0 };
    return {
      id: this.id,
      mode: this.mode,
      matchIndex: this.matchIndex,
      nextIndex: this.nextIndex,
      inflight: this.#inflight.length,
      inflightBytes: this.#inflightBytes,
      lastContactMs: now - this.lastContact,
      ...(judgesDisks && this.priority === 0 && { isDiskSlow: true }),
    };
  }

  #reset(): void {
    this.probing = false;
    this.probeIndex = 0;
    this.loadingFrom = null;
    this.sentCommitIndex = 0;
    this.sentOfferedIndex = 0;
    this.sentBytes = -Infinity;
    this.held = false;
    this.#inflight = [];
    this.#inflightBytes = 0;
  }
}
