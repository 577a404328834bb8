import type { CoreState } from './core-state.ts';
import type { Progress } from './progress.ts';
import type { Replication } from './replication.ts';
import type { MonotonicMs } from './types.ts';

/** Heartbeat rounds from this one up to the next record's were sent at `sentAt` or later. */
interface SentRounds {
  readonly firstRound: number;
  readonly sentAt: MonotonicMs;
}

/**
 * Determines whether this leader is certainly the only one at a given time, so that it may answer
 * reads without a round of heartbeats (Raft thesis, section 6.4.1).
 *
 * A voter that answers a heartbeat refuses votes and does not campaign for `electionTimeoutMinMs`
 * after it received the heartbeat, by its own clock. So a lease granted by a majority starts when
 * the round was SENT, and must end before these promises do:
 *
 *     leader   sent |------- lease -------|   (shorter, for two reasons)
 *     voter        received |-------- refuses votes --------|
 *
 * The lease is shorter
 * - by the drift, because this clock may be slow and the voter's fast;
 * - by one heartbeat interval, because the voter knows the time of the heartbeat only from its last
 *   tick, and after a stall it counts at most this much of the time since then.
 *
 * A `timeoutNow` lets its receiver be elected in spite of all promises, whenever it arrives. So
 * once one is sent, there is no more lease in this term.
 */
export class LeaderLease {
  readonly #state: CoreState;
  readonly #replication: Replication;
  /** 0 means that leases are off and never held. */
  readonly #lengthMs: number;
  #sent: SentRounds[] = [];
  #voidTerm = -1;

  constructor(state: CoreState, replication: Replication) {
    this.#state = state;
    this.#replication = replication;
    const { leaseReads, electionTimeoutMinMs, heartbeatIntervalMs } = state.config;
    const drift = leaseReads?.maxClockDrift ?? 1;
    this.#lengthMs = ((electionTimeoutMinMs - heartbeatIntervalMs) * (1 - drift)) / (1 + drift);
  }

  /**
   * Records that a round is being sent. Its time is that of the last tick, which is not later than
   * now.
   */
  roundSent(round: number): void {
    if (this.#lengthMs === 0) return;
    const { clockAtTick: sentAt } = this.#state;
    const last = this.#sent[this.#sent.length - 1];
    if (last !== undefined && last.sentAt === sentAt) return;
    let expired = 0;
    while (sentAt - (this.#sent[expired]?.sentAt ?? Infinity) >= this.#lengthMs) expired++;
    if (expired > 0) this.#sent.splice(0, expired);
    this.#sent.push({ firstRound: round, sentAt });
  }

  /** Records a peer's answer to this round. Late and repeated answers change nothing. */
  roundAnswered(progress: Progress, round: number): void {
    for (let i = this.#sent.length - 1; i >= 0; i--) {
      const record = this.#sent[i];
      if (record === undefined || record.firstRound > round) continue;
      progress.leasedFrom = Math.max(progress.leasedFrom, record.sentAt);
      return;
    }
  }

  /**
   * Ends the lease for this term, because another node may now be elected in spite of all promises.
   */
  giveUp(): void {
    this.#voidTerm = this.#state.term;
  }

  /** Whether the lease is held at `now`, by the same clock as the ticks, including stalls. */
  isHeldAt(now: MonotonicMs): boolean {
    const { id, role, term, quorum } = this.#state;
    if (this.#lengthMs === 0 || role !== 'leader' || this.#voidTerm === term) return false;
    const since = now - this.#lengthMs;
    return quorum.reached(
      (voter) =>
        voter === id || (this.#replication.progress(voter)?.leasedFrom ?? -Infinity) > since,
    );
  }
}
