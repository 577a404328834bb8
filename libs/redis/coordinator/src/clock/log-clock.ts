import { clockLeadMaxMs, encodeClockEntry } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { MemberClocks } from './member-clocks.ts';

/** How often a leader checks whether its entry is applied. */
const lookEveryMs = 1;

export interface LogClockHost extends Host<'clock' | 'keyspace' | 'consensus' | 'turn' | 'logger'> {
  /** Decides which time this node assigns as leader. */
  readonly members: MemberClocks;
}

/**
 * The log's clock, by which keys expire. It is the latest timestamp that any leader assigned. If
 * that leader's clock was ahead, nothing would expire until real time had caught up. So a leader
 * that finds the log's clock ahead of its own appends an entry that sets it back.
 *
 * Batches wait in the meantime, because their times to live would otherwise count from the wrong
 * clock. This usually takes one entry. It takes more when many keys are due by the wrong clock,
 * because these are deleted first.
 */
export class LogClock {
  readonly #host: LogClockHost;
  #isUnderWay = false;
  /** How far the clock was ahead when setting it back began; 0 while it is not being set. */
  #foundAheadMs = 0;

  constructor(host: LogClockHost) {
    this.#host = host;
  }

  /**
   * How far the log's clock is ahead of this node's, in ms. Negative when it is behind, as it is
   * while nobody writes.
   */
  get aheadMs(): number {
    return this.#host.keyspace.clock.appliedMs - this.#host.members.now();
  }

  /**
   * The leader learns from it whether batches must wait because the clock is being set back. Starts
   * setting it back if needed.
   */
  isBeingSet(): boolean {
    if (this.aheadMs <= clockLeadMaxMs) return false;
    if (!this.#isUnderWay) this.#setBack();
    return true;
  }

  #setBack(): void {
    const { clock, consensus, members, logger, turn } = this.#host;
    if (this.#foundAheadMs === 0) {
      this.#foundAheadMs = this.aheadMs;
      const next = 'the leader deletes the keys that are due by it, then sets it back';
      logger.warn('log_clock_ahead', { aheadMs: this.#foundAheadMs, next });
    }
    const { raft } = consensus;
    if (raft.offer([encodeClockEntry(members.now())]) !== 'accepted') return;
    const { lastIndex } = raft.status;
    this.#isUnderWay = true;
    const look = (): void => {
      const isOver = !consensus.isLeader || consensus.isStopped;
      if (!isOver && raft.status.appliedIndex < lastIndex) {
        clock.schedule(lookEveryMs, look);
        return;
      }
      this.#isUnderWay = false;
      if (!isOver && this.isBeingSet()) return;
      if (!isOver) logger.warn('log_clock_set_back', { byMs: this.#foundAheadMs });
      this.#foundAheadMs = 0;
      // The log accepts batches again.
      turn.schedule();
    };
    clock.schedule(lookEveryMs, look);
  }
}
