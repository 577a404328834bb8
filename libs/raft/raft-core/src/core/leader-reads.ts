import type { CoreState } from './core-state.ts';
import type { Heartbeats } from './heartbeats.ts';
import type { LeaderLease } from './leader-lease.ts';
import { ReadWindow } from './read-window.ts';
import type { LogIndex, MonotonicMs, NodeId, RequestId } from './types.ts';

/**
 * Maximum number of concurrent rounds among near nodes. With only one, a read that arrives just
 * after its start would wait for nearly two. With more, each would confirm hardly any reads.
 */
const roundsMax = 4;

interface RemoteRead {
  readonly from: NodeId;
  readonly id: number;
}

/** Reads confirmed by the same round of heartbeats. */
interface Batch {
  readonly round: number;
  readonly sentAt: MonotonicMs | null;
  readonly index: LogIndex;
  readonly local: readonly RequestId[];
  readonly remote: readonly RemoteRead[];
}

/**
 * ReadIndex on the leader (Raft thesis, section 6.4), batched: a window limits the concurrent
 * rounds of heartbeats, and all reads that arrive in the meantime share the next round, which
 * starts after their arrival. No read is served before an entry of the leader's own term is
 * committed, because until then the leader does not know how far the log is committed.
 *
 * No round is needed while the leader holds a lease. Nor is it needed for the request of a follower
 * that forms a majority with the leader, as in a cluster of three: the request itself shows that
 * its sender was still in this term after its reads had arrived. A leader of a later term was
 * elected, and committed anything, only after that.
 */
export class LeaderReads {
  readonly #state: CoreState;
  readonly #heartbeats: Heartbeats;
  readonly #lease: LeaderLease;
  readonly #window = new ReadWindow(roundsMax);
  #local: RequestId[] = [];
  #remote: RemoteRead[] = [];
  /** The batches are in the order of their rounds. */
  #underWay: Batch[] = [];
  #seenRound = 0;
  /** A round without reads whose answers are being timed. */
  #timed: Pick<Batch, 'round' | 'sentAt'> | null = null;

  constructor(state: CoreState, heartbeats: Heartbeats, lease: LeaderLease) {
    this.#state = state;
    this.#heartbeats = heartbeats;
    this.#lease = lease;
  }

  addLocal(id: RequestId): void {
    if (this.#local.length >= this.#state.config.limits.pendingReadsMax) {
      this.#state.respond(id, { type: 'overloaded' });
      return;
    }
    this.#local.push(id);
  }

  addRemote(from: NodeId, id: number): void {
    if (this.#remote.length >= this.#state.config.limits.pendingReadsMax) {
      this.#answerRemote({ from, id }, null);
      return;
    }
    this.#remote.push({ from, id });
  }

  /**
   * Answers confirmed reads, and starts the next round if reads wait. Called after every step of a
   * leader, with the start time of the step if it is known. This time is later than the arrival of
   * all waiting reads.
   */
  advance(now: MonotonicMs | null): void {
    const { log, term, quorum, id } = this.#state;
    this.#timeHeartbeats(now);
    this.#answerConfirmedRounds(now);
    if (this.#local.length === 0 && this.#remote.length === 0) return;
    if (log.termAt(log.commitIndex) !== term) return;
    this.#answerConfirmed();
    if (this.#local.length === 0 && this.#remote.length === 0) return;
    const isLeased = now !== null && this.#lease.isHeldAt(now);
    const isSure = isLeased || quorum.isOnly(id);
    if (!isSure && !this.#window.hasRoom(this.#underWay.length, now)) return;
    const round = isSure ? 0 : this.#heartbeats.beginSmall();
    const index = log.commitIndex;
    const batch = { round, sentAt: now, index, local: this.#local, remote: this.#remote };
    this.#local = [];
    this.#remote = [];
    if (isSure) return this.#answer(batch, isLeased);
    this.#underWay.push(batch);
    this.#seenRound = round;
    this.#window.sent(now);
  }

  /** The node no longer leads, so no read can be confirmed any more. */
  fail(): void {
    const { leader } = this.#state;
    for (const id of [...this.#underWay.flatMap(({ local }) => local), ...this.#local]) {
      this.#state.respond(id, { type: 'notLeader', leader });
    }
    for (const read of [...this.#underWay.flatMap(({ remote }) => remote), ...this.#remote]) {
      this.#answerRemote(read, null);
    }
    this.#timed = null;
    this.#underWay = [];
    this.#local = [];
    this.#remote = [];
  }

  /** Ordinary heartbeats show the round trip before a load of reads prolongs it. */
  #timeHeartbeats(now: MonotonicMs | null): void {
    if (this.#timed !== null && this.#heartbeats.isConfirmed(this.#timed.round)) {
      this.#window.answered(this.#timed.sentAt, now);
      this.#timed = null;
    }
    const { round } = this.#heartbeats;
    if (round > this.#seenRound) this.#timed ??= { round, sentAt: now };
    this.#seenRound = round;
  }

  #answerConfirmedRounds(now: MonotonicMs | null): void {
    for (;;) {
      const [first] = this.#underWay;
      if (first === undefined || !this.#heartbeats.isConfirmed(first.round)) return;
      this.#underWay.shift();
      this.#window.answered(first.sentAt, now);
      this.#answer(first);
    }
  }

  /** Answers the requests that need no round because they confirm themselves. */
  #answerConfirmed(): void {
    const { log, quorum, id } = this.#state;
    const unconfirmed: RemoteRead[] = [];
    for (const read of this.#remote) {
      if (quorum.reached((voter) => voter === id || voter === read.from)) {
        this.#answerRemote(read, log.commitIndex);
      } else unconfirmed.push(read);
    }
    this.#remote = unconfirmed;
  }

  #answer({ index, local, remote }: Batch, leased = false): void {
    for (const id of local) {
      const ready = { type: 'readReady', index, stamp: null } as const;
      this.#state.respond(id, leased ? { ...ready, leased: true } : ready);
    }
    for (const read of remote) this.#answerRemote(read, index);
  }

  #answerRemote({ from, id }: RemoteRead, index: LogIndex | null): void {
    const { term, writes } = this.#state;
    this.#state.send(
      from,
      { type: 'readIndexResponse', term, id, index, stamp: 0 },
      writes.termAndVote,
    );
  }
}
