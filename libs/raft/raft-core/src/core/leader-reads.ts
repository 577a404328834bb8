import type { CoreState } from './core-state.ts';
import type { Heartbeats } from './heartbeats.ts';
import type { LeaderLease } from './leader-lease.ts';
import { ReadWindow } from './read-window.ts';
import type { Replication } from './replication.ts';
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

/** Reads that get the same answer. */
interface Reads {
  readonly index: LogIndex;
  readonly local: readonly RequestId[];
  readonly remote: readonly RemoteRead[];
}

/** Reads confirmed by the same round of heartbeats. */
interface Batch extends Reads {
  readonly round: number;
  readonly sentAt: MonotonicMs | null;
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
  readonly #replication: Replication;
  readonly #heartbeats: Heartbeats;
  readonly #lease: LeaderLease;
  readonly #window = new ReadWindow(roundsMax);
  #local: RequestId[] = [];
  #remote: RemoteRead[] = [];
  /** The batches are in the order of their rounds. */
  #underWay: Batch[] = [];
  /** Confirmed reads whose index is offered but not committed yet, and their number. */
  #held: { readonly reads: Reads; readonly leased: boolean }[] = [];
  #heldCount = 0;
  #seenRound = 0;
  /** A round without reads whose answers are being timed. */
  #timed: Pick<Batch, 'round' | 'sentAt'> | null = null;

  constructor(
    state: CoreState,
    replication: Replication,
    heartbeats: Heartbeats,
    lease: LeaderLease,
  ) {
    this.#state = state;
    this.#replication = replication;
    this.#heartbeats = heartbeats;
    this.#lease = lease;
  }

  addLocal(id: RequestId): void {
    if (this.#local.length + this.#heldCount >= this.#state.config.limits.pendingReadsMax) {
      this.#state.respond(id, { type: 'overloaded' });
      return;
    }
    this.#local.push(id);
  }

  addRemote(from: NodeId, id: number): void {
    if (this.#remote.length + this.#heldCount >= this.#state.config.limits.pendingReadsMax) {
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
    this.#answerCommitted();
    this.#answerConfirmedRounds(now);
    if (this.#local.length === 0 && this.#remote.length === 0) return;
    if (log.termAt(log.commitIndex) !== term) return;
    this.#preferReads();
    this.#answerConfirmed();
    if (this.#local.length === 0 && this.#remote.length === 0) return;
    const isLeased = now !== null && this.#lease.isHeldAt(now);
    const isSure = isLeased || quorum.isOnly(id);
    if (!isSure && !this.#window.hasRoom(this.#underWay.length, now)) return;
    const round = isSure ? 0 : this.#heartbeats.beginSmall();
    const index = this.#replication.readIndex;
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
    const open = [...this.#held.map(({ reads }) => reads), ...this.#underWay];
    for (const id of [...open.flatMap(({ local }) => local), ...this.#local]) {
      this.#state.respond(id, { type: 'notLeader', leader });
    }
    for (const read of [...open.flatMap(({ remote }) => remote), ...this.#remote]) {
      this.#answerRemote(read, null);
    }
    this.#timed = null;
    this.#held = [];
    this.#heldCount = 0;
    this.#underWay = [];
    this.#local = [];
    this.#remote = [];
  }

  /** Between near nodes, an offer saves a write less than the sync that it may cost a read. */
  #preferReads(): void {
    const { log, clockAtTick } = this.#state;
    const mustWait = this.#replication.readIndex > log.commitIndex;
    if (mustWait && this.#window.isNearAt(clockAtTick)) this.#replication.pauseOffers();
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
      const first = this.#underWay[0];
      if (first === undefined || !this.#heartbeats.isConfirmed(first.round)) return;
      this.#underWay.shift();
      this.#window.answered(first.sentAt, now);
      this.#answer(first);
    }
  }

  /** Answers the requests that need no round because they confirm themselves. */
  #answerConfirmed(): void {
    const { quorum, id } = this.#state;
    const { readIndex } = this.#replication;
    const unconfirmed: RemoteRead[] = [];
    for (const read of this.#remote) {
      if (quorum.reached((voter) => voter === id || voter === read.from)) {
        const offeredIndex = this.#replication.progress(read.from)?.offeredIndex ?? 0;
        // A follower with the offer commits the index before this node does.
        if (offeredIndex >= readIndex) this.#answerRemote(read, readIndex);
        else this.#answer({ index: readIndex, local: [], remote: [read] });
      } else unconfirmed.push(read);
    }
    this.#remote = unconfirmed;
  }

  #answerCommitted(): void {
    for (;;) {
      const first = this.#held[0];
      if (first === undefined || first.reads.index > this.#state.log.commitIndex) return;
      this.#held.shift();
      this.#heldCount -= first.reads.local.length + first.reads.remote.length;
      this.#answer(first.reads, first.leased);
    }
  }

  #answer(reads: Reads, leased = false): void {
    const { index, local, remote } = reads;
    if (index > this.#state.log.commitIndex) {
      this.#held.push({ reads, leased });
      this.#heldCount += local.length + remote.length;
      return;
    }
    for (const id of local) {
      const ready = { type: 'readReady', index, stamp: null } as const;
      this.#state.respond(id, leased ? { leased: true, ...ready } : ready);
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
