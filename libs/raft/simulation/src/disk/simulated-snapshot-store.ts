import type { SeededRandom } from '@kiwi/kernel/testing';
import type { SnapshotMeta } from '@kiwi/raft-core';

export interface DurableSnapshot {
  readonly meta: SnapshotMeta;
  readonly bytes: Uint8Array;
}

/**
 * Stores a node's newest snapshot. A new one replaces it completely or, after a crash, perhaps not
 * at all.
 */
export class SimulatedSnapshotStore {
  readonly #random: SeededRandom;
  #newest: DurableSnapshot | null = null;
  #underWay: DurableSnapshot | null = null;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  get newest(): DurableSnapshot | null {
    return this.#newest;
  }

  /** Starts to write a snapshot. Only one can be written at a time. */
  begin(snapshot: DurableSnapshot): void {
    if (this.#underWay !== null) throw new Error('a snapshot is being written already');
    this.#underWay = snapshot;
  }

  /** The snapshot is durable. */
  complete(): void {
    this.#newest = this.#underWay ?? this.#newest;
    this.#underWay = null;
  }

  /** The snapshot could not be written. */
  abandon(): void {
    this.#underWay = null;
  }

  /** Power is lost. The snapshot in progress may have become durable without a notification. */
  crash(): void {
    if (this.#underWay !== null && this.#random.chance(0.5)) this.complete();
    this.abandon();
  }
}
