import { pause } from '@kiwi/kernel';
import { isUnreadable } from '@kiwi/keyspace';
import type { OpenBatches } from '../batching/open-batches.ts';
import type { Host } from '../cluster/host.ts';
import type { WriteLane } from '../lanes/write-lane.ts';
import type { WriteBatch } from '../operations/batch.ts';

/** After each entry for a backlog, active clients get this share of its time for themselves. */
const restShare = 1 / 2;
const restMsMax = 10;
/** Expiry stops at the keys of a moving slot. After this long, nobody waits for it any more. */
const stalledAfterMs = 2_000;
const pollMs = 5;

interface ExpiryCleanupHost extends Host<'clock' | 'keyspace' | 'stateMachine' | 'consensus'> {
  readonly clocks: { now(): number };
  readonly openBatches: OpenBatches;
  readonly writes: WriteLane;
  readonly reads: { readonly lastId: number };
}

/**
 * Only entries delete expired keys, trim feeds and serve waiting commands whose time has come. The
 * leader appends an empty batch when one of these is due and nobody writes. While entries leave a
 * backlog, it appends one empty batch after the other.
 */
export class ExpiryCleanup {
  readonly #host: ExpiryCleanupHost;
  /** The batch for the backlog that is in flight. */
  #batch: WriteBatch | null = null;
  #isResting = false;
  /** The number of entries and read batches when the last of those batches was done. */
  #activity = 0;
  #stoppedSinceMs = Infinity;

  constructor(host: ExpiryCleanupHost) {
    this.#host = host;
  }

  /** Whether the last entry has left expired keys, fields or tokens, which the next ones delete. */
  get hasBacklog(): boolean {
    return this.hasExpiredBy(this.#host.keyspace.clock.appliedMs);
  }

  /** How long the oldest expired data have been waiting for their deletion, or 0. */
  get lagMs(): number {
    const { keyspace, clocks } = this.#host;
    const expiredMs = this.#nextExpiryMs;
    // Data on disk may report a time that is too early, until an entry has reached it.
    const isCertain = keyspace.disk === null || expiredMs <= keyspace.clock.appliedMs;
    return isCertain && Number.isFinite(expiredMs) ? Math.max(0, clocks.now() - expiredMs) : 0;
  }

  /** Whether data that have expired by this time still take memory, and will be deleted soon. */
  hasExpiredBy(timeMs: number): boolean {
    if (this.#nextExpiryMs > timeMs) return false;
    const { clock, consensus } = this.#host;
    return consensus.suspension === null && clock.now() - this.#stoppedSinceMs < stalledAfterMs;
  }

  /** Resolves when there is no backlog, or after this time. */
  async untilNoBacklog(timeoutMs: number): Promise<void> {
    const { clock } = this.#host;
    const endMs = clock.now() + timeoutMs;
    while (this.hasBacklog && clock.now() < endMs) await pause(clock, pollMs);
  }

  /** Whether anything needs an entry within this time. */
  isDueWithin(durationMs: number): boolean {
    const { clocks, keyspace, stateMachine } = this.#host;
    const { followed, waiters } = stateMachine;
    const dueMs = Math.min(
      this.#isStopped ? Infinity : this.#nextExpiryMs,
      followed.isFollowing ? Infinity : waiters.timed.nextMs,
      keyspace.feeds.nextTrimMs,
    );
    return dueMs <= Math.max(clocks.now(), keyspace.clock.appliedMs) + durationMs;
  }

  /** Call it ten times a second while anything is due. */
  refresh(): void {
    const { clock, consensus, openBatches, writes } = this.#host;
    const isStopped = this.#isStopped;
    this.#stoppedSinceMs = isStopped ? Math.min(this.#stoppedSinceMs, clock.now()) : Infinity;
    this.clearBacklog();
    const isLogIdle = writes.idle && openBatches.batch === null;
    if (!consensus.isLeader || !isLogIdle || consensus.isFrozen) return;
    if (this.isDueWithin(0)) openBatches.requestTick(0);
  }

  /** Call it after each turn in which entries were applied. */
  clearBacklog(): void {
    if (this.#batch?.done === true) this.#rest(this.#batch);
    if (this.#batch !== null || this.#isResting || !this.#isCleanupDue) return;
    const { openBatches } = this.#host;
    // An entry deletes more if it has no commands.
    openBatches.close();
    openBatches.requestTick(0);
    this.#batch = openBatches.batch;
    openBatches.close();
  }

  #rest({ formedMs }: WriteBatch): void {
    const { clock, stateMachine, reads } = this.#host;
    const activity = stateMachine.appliedIndex + reads.lastId;
    const hasClients = activity > this.#activity + 1;
    this.#activity = activity;
    this.#batch = null;
    if (!hasClients) return;
    this.#isResting = true;
    clock.schedule(Math.min(restMsMax, (clock.now() - formedMs) * restShare), () => {
      this.#isResting = false;
      this.clearBacklog();
    });
  }

  get #isCleanupDue(): boolean {
    const { consensus, keyspace, stateMachine } = this.#host;
    if (!consensus.isLeader) return false;
    const { appliedMs } = keyspace.clock;
    const hasKeys = this.#nextExpiryMs <= appliedMs && !this.#isStopped;
    if (!hasKeys && keyspace.feeds.nextTrimMs > appliedMs) return false;
    return consensus.suspension === null && !consensus.isFrozen && !stateMachine.isPaused;
  }

  /** A followed Redis decides itself when its keys expire. */
  get #nextExpiryMs(): number {
    const { keyspace, stateMachine } = this.#host;
    if (stateMachine.followed.isFollowing) return Infinity;
    try {
      return keyspace.nextDeadline() ?? Infinity;
    } catch (error) {
      // An entry for a TTL that cannot be read would stop the node. The disk reports its damage.
      if (isUnreadable(error)) return Infinity;
      throw error;
    }
  }

  get #isStopped(): boolean {
    return this.#nextExpiryMs < Infinity && this.#host.keyspace.isExpiryStopped;
  }
}
