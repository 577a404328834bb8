import type { CoreState } from './core-state.ts';
import type { LogIndex, MonotonicMs, WriteTicket } from './types.ts';

/** A write is late when it takes this many times as long as the majority needs for an entry. */
const lateFactor = 5;
/** A shorter write is never late, however quick the others are. */
const lateMinMs = 250;
/**
 * The same in heartbeat intervals. A write may take two turns of a busy event loop, and each turn
 * counts for up to one interval (`CoreState.now`).
 */
const lateMinIntervals = 2.5;
/** A disk counts as slow until it has not been late for this many time-outs. */
const probationTimeouts = 15;

/** A write that is being timed, and the end of the log when it began. */
interface TimedWrite {
  readonly ticket: WriteTicket;
  readonly index: LogIndex;
  readonly since: MonotonicMs;
  isLate: boolean;
}

/**
 * Judges whether this node's disk is much slower than a majority's
 * (`RaftConfig.slowDiskTimeoutMs`), and sets `CoreState.isDiskSlow`.
 *
 * It needs no reports: an entry that is committed before it is durable here has reached the disks
 * of a majority of the others. So a node that every commit waits for is never slow, and neither is
 * one among equals. One write and one commit are timed at a time.
 */
export class DiskPace {
  readonly #state: CoreState;
  readonly #timeoutMs: number;
  #lastIndex: LogIndex;
  #write: TimedWrite | null = null;
  #writtenAt: MonotonicMs = 0;
  /** The entry whose commit is being timed, or 0, and when it arrived. */
  #awaitedIndex: LogIndex = 0;
  #awaitedSince: MonotonicMs = 0;
  /** How long the last timed commit took. */
  #commitMs = 0;
  /** For how long writes have been late since the last one that was not. */
  #lateMs = 0;
  #lateAt: MonotonicMs = 0;
  #tickAt: MonotonicMs = 0;

  constructor(state: CoreState) {
    this.#state = state;
    this.#timeoutMs = state.config.slowDiskTimeoutMs ?? 0;
    this.#lastIndex = state.log.lastIndex;
  }

  /** Call it after every step that may have changed the log. */
  advance(): void {
    if (this.#timeoutMs === 0) return;
    const { log, writes, now } = this.#state;
    if (this.#awaitedIndex > 0 && log.commitIndex >= this.#awaitedIndex) {
      this.#awaitedIndex = 0;
      this.#commitMs = now - this.#awaitedSince;
    }
    if (this.#write !== null && writes.isPersisted(this.#write.ticket)) this.#written(this.#write);
    // An entry that arrives committed, as when this node catches up, has no time to compare with.
    const isNews = log.lastIndex > this.#lastIndex && log.lastIndex > log.commitIndex;
    this.#lastIndex = log.lastIndex;
    if (!isNews) return;
    this.#timeWrite();
    if (this.#awaitedIndex > 0) return;
    this.#awaitedIndex = log.lastIndex;
    this.#awaitedSince = now;
  }

  tick(): void {
    const { now, isDiskSlow } = this.#state;
    const passedMs = now - this.#tickAt;
    this.#tickAt = now;
    const write = this.#write;
    if (write === null) {
      if (isDiskSlow && now - this.#writtenAt >= this.#timeoutMs) this.#probe();
    } else if (this.#isLate(write)) {
      write.isLate = true;
      this.#lateAt = now;
      this.#lateMs += passedMs;
      if (this.#lateMs >= this.#timeoutMs) this.#judge(true);
    }
  }

  #isLate({ index, since }: TimedWrite): boolean {
    const { log, now, config } = this.#state;
    const awaitedMs = this.#awaitedIndex > 0 ? now - this.#awaitedSince : 0;
    const majorityMs = Math.max(this.#commitMs, awaitedMs);
    const leastMs = Math.max(lateMinMs, lateMinIntervals * config.heartbeatIntervalMs);
    return log.commitIndex >= index && now - since > Math.max(leastMs, lateFactor * majorityMs);
  }

  #written({ isLate }: TimedWrite): void {
    const { now } = this.#state;
    this.#write = null;
    this.#writtenAt = now;
    if (isLate) return;
    this.#lateMs = 0;
    if (now - this.#lateAt >= probationTimeouts * this.#timeoutMs) this.#judge(false);
  }

  #timeWrite(): void {
    const { log, writes, now } = this.#state;
    const ticket = writes.everything;
    if (ticket === null) return;
    this.#write ??= { ticket, index: log.lastIndex, since: now, isLate: false };
  }

  /** Without a write, an idle node would never learn that its disk has recovered. */
  #probe(): void {
    this.#state.writes.repeatHardState();
    this.#timeWrite();
  }

  #judge(isSlow: boolean): void {
    if (this.#state.isDiskSlow === isSlow) return;
    this.#state.isDiskSlow = isSlow;
    this.#state.notify({ type: 'diskPace', isSlow });
  }
}
