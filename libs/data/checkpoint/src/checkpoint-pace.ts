import { pause } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';

/** The share of the time that a checkpoint takes while nothing is urgent. */
const shareMin = 0.1;
/** Timers cannot wait for less, so shorter rests add up. */
const restMsMin = 1;
/** A slice that calls for more has waited for the disk or the processor, and has not worked. */
const restMsMax = 10;
/** If no client has used a key for this long, a rest serves nobody. */
const unusedMs = 500;

type Sizes = 'heapBytes' | 'memoryBytes';
type PacedKeyspace = Pick<Keyspace, Sizes | 'changes' | 'lookups' | 'disk' | 'diskSettings'>;

export interface Pacing {
  readonly clock: Pick<Clock, 'now' | 'schedule'>;
  /** How much data the node can hold. */
  readonly capacity: { readonly heapBytes: number; readonly totalBytes: number };
}

/** Lets one checkpoint rest between its slices, for as long as that does no harm. */
export class CheckpointPace {
  readonly #keyspace: PacedKeyspace;
  readonly #pacing: Pacing;
  readonly #urgency: () => number;
  readonly #atCut: Pick<Keyspace, Sizes>;
  #isHurried = false;
  #owedMs = 0;
  #uses = -1;
  #usedMs = 0;

  /** Create it at the cut. As `urgency` rises from 0 to 1, the rests shrink to nothing. */
  constructor(keyspace: PacedKeyspace, pacing: Pacing, urgency: () => number) {
    this.#keyspace = keyspace;
    this.#pacing = pacing;
    this.#urgency = urgency;
    this.#atCut = { heapBytes: keyspace.heapBytes, memoryBytes: keyspace.memoryBytes };
  }

  /** Ends the rests for good. */
  hurry(): void {
    this.#isHurried = true;
  }

  /** Returns the rest that follows a slice of this length, or null. */
  restAfter(sliceMs: number): Promise<void> | null {
    this.#isHurried ||= this.#isMemoryAtStake;
    if (this.#isHurried || !this.#hasClients()) return null;
    const share = shareMin ** (1 - this.#urgency());
    this.#owedMs = Math.min(this.#owedMs + sliceMs / share - sliceMs, restMsMax);
    if (this.#owedMs < restMsMin) return null;
    const restMs = Math.floor(this.#owedMs);
    this.#owedMs -= restMs;
    return pause(this.#pacing.clock, restMs);
  }

  /**
   * A cut retains what clients replace before it is written. A few short commands can replace
   * everything, so all of it must fit. With a budget, only a checkpoint lets changes leave memory.
   */
  get #isMemoryAtStake(): boolean {
    const { disk, diskSettings, heapBytes, memoryBytes } = this.#keyspace;
    const { capacity } = this.#pacing;
    return (
      disk !== null ||
      diskSettings.memoryBytes !== null ||
      heapBytes + this.#atCut.heapBytes > capacity.heapBytes ||
      memoryBytes + this.#atCut.memoryBytes > capacity.totalBytes
    );
  }

  #hasClients(): boolean {
    const { changes, lookups } = this.#keyspace;
    const uses = changes + lookups.hits + lookups.misses;
    const nowMs = this.#pacing.clock.now();
    if (uses !== this.#uses) {
      this.#uses = uses;
      this.#usedMs = nowMs;
    }
    return nowMs - this.#usedMs < unusedMs;
  }
}
