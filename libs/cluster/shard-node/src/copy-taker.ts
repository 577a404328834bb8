import { messageOf } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { missingCopy, obstacleOf } from '@kiwi/sharding';
import type { ClusterMap, MissingCopy, RebalancingStep } from '@kiwi/sharding';
import { rebalancingShortfall } from './capacity/machine-fit.ts';
import type { ShardPeers } from './shard-peers.ts';
import { stepTimeoutMs, takeStep } from './take-step.ts';

/** A machine waits this long for each one that should rather take the copy. */
const turnMs = 2_000;
const retryMs = 300;
/** The check of memory asks every shard, and its result changes slowly. */
const shortfallRetryMs = 5_000;

/**
 * Makes this process a member of its shard while that has too few copies. The machine asks for
 * each step itself, so one that is down or too small holds up no other. The leader checks the step
 * against its members, as it does for `kiwi rebalance`, so any number of them may ask at once.
 */
export class CopyTaker {
  readonly #peers: ShardPeers;
  readonly #logger: Logger;
  readonly #clock: Clock;
  #planned: { readonly map: ClusterMap; readonly copy: MissingCopy | null } | null = null;
  #missingSinceMs: number | null = null;
  #dueMs = 0;
  /** Why the last step has failed, or null. */
  #failure: string | null = null;
  #hasWarned = false;

  constructor(peers: ShardPeers, logger: Logger, clock: Clock) {
    this.#peers = peers;
    this.#logger = logger;
    this.#clock = clock;
  }

  /** Says that this machine lacks a copy which its shard needs, or is null. */
  get obstacle(): string | null {
    if (this.#copy === null) return null;
    const state = this.#failure === null ? 'is taking one' : `waits for one: ${this.#failure}`;
    return `shard ${this.#peers.self.shard} has too few copies, and this machine ${state}`;
  }

  /** Call it ten times a second. */
  tick(): void {
    const copy = this.#copy;
    if (copy === null) {
      this.#missingSinceMs = this.#failure = null;
      return;
    }
    const { step, rank } = copy;
    const nowMs = this.#clock.now();
    this.#missingSinceMs ??= nowMs;
    if (nowMs < Math.max(this.#dueMs, this.#missingSinceMs + rank * turnMs)) return;
    if (obstacleOf(step, step.basis) !== null) return;
    this.#dueMs = Infinity;
    void this.#take(step).then((pauseMs) => (this.#dueMs = this.#clock.now() + pauseMs));
  }

  get #copy(): MissingCopy | null {
    const { map, self } = this.#peers;
    if (this.#planned?.map !== map)
      this.#planned = { map, copy: missingCopy(map, self.shard, self.machine) };
    return this.#planned.copy;
  }

  /** Resolves with the time until the next attempt. */
  async #take(step: RebalancingStep): Promise<number> {
    const peers = this.#peers;
    try {
      const shortfall = await rebalancingShortfall(peers, peers.map, peers.self.machine);
      if (shortfall !== null) {
        if (!this.#hasWarned) this.#logger.warn('shard_copy_refused', { reason: shortfall });
        this.#hasWarned = true;
        this.#failure = shortfall;
        return shortfallRetryMs;
      }
      peers.merge(await peers.callLeader(step.shard, takeStep, step, stepTimeoutMs));
      this.#failure = null;
      this.#hasWarned = false;
      return 0;
    } catch (error) {
      this.#failure = messageOf(error);
      return retryMs;
    }
  }
}
