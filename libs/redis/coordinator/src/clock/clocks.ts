import type { LogFields } from '@kiwi/kernel';
import { clockLeadMaxMs } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import { LogClock } from './log-clock.ts';
import { clockToleranceMs, MemberClocks } from './member-clocks.ts';
import { ScriptPace } from './script-pace.ts';

/** Shorter differences are not logged, because the members notice a step at different times. */
const lastingMs = 2_000;
/** Minimum time between two log lines of the same warning. */
const warnEveryMs = 600_000;

export interface ClocksHost extends Host<
  'clock' | 'keyspace' | 'stateMachine' | 'consensus' | 'peers' | 'turn' | 'logger'
> {
  /** Returns the time in Unix ms. */
  readonly wallClock: () => number;
}

/**
 * Compares the clocks of this node, of the other members and of the log, keeps them together, and
 * reports the wrong ones.
 */
export class Clocks {
  readonly members: MemberClocks;
  readonly pace: ScriptPace;
  readonly #host: ClocksHost;
  readonly #log: LogClock;
  /** The time since which each condition holds, by event. */
  readonly #sinceMs = new Map<string, number>();
  /** The time at which each event was last logged. */
  readonly #warnedMs = new Map<string, number>();

  constructor(host: ClocksHost) {
    this.#host = host;
    this.members = new MemberClocks(host);
    this.#log = new LogClock({ ...host, members: this.members });
    this.pace = new ScriptPace({ ...host, aheadMs: () => this.#log.aheadMs });
  }

  /**
   * The time that this node as leader assigns to log entries: an integer in Unix ms. It may go
   * back. Until the leader knows the members' time, it does not pass the log's clock.
   */
  now(): number {
    const { consensus, keyspace } = this.#host;
    const nowMs = this.members.now();
    if (!consensus.isLeader || this.members.isKnown) return nowMs;
    return Math.min(nowMs, keyspace.clock.appliedMs);
  }

  /** The time of a batch, in Unix microseconds. */
  nowUs(): number {
    return this.members.nowUs();
  }

  /**
   * The leader learns from it whether batches must wait, because it lacks the clocks of a quorum or
   * the log's clock is being set back.
   */
  isUnsettled(): boolean {
    return !this.members.isKnown || this.#log.isBeingSet();
  }

  /**
   * How far this node's clock is ahead of the other members' clocks, in ms; see
   * `MemberClocks.offsetMs`.
   */
  get offsetMs(): number | null {
    const { offsetMs } = this.members;
    return offsetMs === null ? null : Math.round(offsetMs);
  }

  /**
   * How far the log's clock, by which keys expire, is ahead of the members' clocks, in ms. Mostly
   * 0.
   */
  get logAheadMs(): number {
    return Math.max(0, this.#log.aheadMs);
  }

  /** One sentence for each wrong clock. */
  get warnings(): readonly string[] {
    const { offsetMs, logAheadMs } = this;
    const warnings: string[] = [];
    if (isWrong(offsetMs)) {
      const direction = offsetMs > 0 ? 'ahead of' : 'behind';
      warnings.push(`this node's clock is ${seconds(offsetMs)} ${direction} the other members'`);
    }
    if (logAheadMs > clockLeadMaxMs) {
      warnings.push(
        `the log's clock is ${seconds(logAheadMs)} ahead; keys expire late until the leader has set it back`,
      );
    }
    return warnings;
  }

  /** Call it ten times a second. */
  refresh(): void {
    const { offsetMs, logAheadMs } = this;
    this.members.refresh();
    this.pace.refresh();
    this.#warnIf('clock_differs', isWrong(offsetMs), () => ({ offsetMs }));
    this.#warnIf('log_clock_ahead', logAheadMs > clockLeadMaxMs, () => ({
      aheadMs: logAheadMs,
    }));
    // Batches trigger this themselves. Without batches, reads and expiry still depend on it.
    if (this.#host.consensus.isLeader) this.isUnsettled();
  }

  #warnIf(event: string, isSo: boolean, fields: () => LogFields): void {
    if (!isSo) {
      this.#sinceMs.delete(event);
      return;
    }
    const nowMs = this.#host.clock.now();
    const sinceMs = this.#sinceMs.get(event) ?? nowMs;
    this.#sinceMs.set(event, sinceMs);
    if (nowMs - sinceMs < lastingMs) return;
    if (nowMs - (this.#warnedMs.get(event) ?? -Infinity) < warnEveryMs) return;
    this.#warnedMs.set(event, nowMs);
    this.#host.logger.warn(event, fields());
  }
}

function isWrong(offsetMs: number | null): offsetMs is number {
  return offsetMs !== null && Math.abs(offsetMs) > clockToleranceMs;
}

function seconds(ms: number): string {
  return `${(Math.abs(ms) / 1000).toFixed(1)} s`;
}
