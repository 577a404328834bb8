import type { Clock } from '@kiwi/raft-core';
import type { Consensus } from '../cluster/consensus.ts';
import type { Distance } from '../cluster/distance.ts';
import type { WriteBatch } from '../operations/batch.ts';
import type { CoordinatorLimits } from '../coordinator-options.ts';
import type { Turn } from '../turn.ts';
import { enoughOperations, GroupDelay } from './group-delay.ts';

/** A batch stays open for up to this many more turns while each adds operations… */
const moreTurnsMax = 3;
/** …and for up to this time, in ms. */
const moreTurnsMaxMs = 0.5;

/** A batch that takes this long to apply is not delayed, because it outweighs its fixed cost. */
const enoughWorkMs = { alone: 0.5, cluster: 3 };

/** Between far members, a small batch leaves at least this long after the one before, in ms… */
const smallGapMs = 1.25;
/** …and any batch this long for each one in flight. */
const gapPerBatchMs = 1 / 16;
/** Fewer operations at a time need no gaps. */
const pacedOperationsMin = 8;

/** What is collected and what is in flight at the end of a turn. */
export interface Traffic {
  /** The number of collected operations that need a log entry. */
  readonly logged: number;
  /** The number of collected operations that need no log entry. */
  readonly unlogged: number;
  /** Whether another batch may be sent to the log now. */
  readonly hasRoom: boolean;
  /** The number of operations in batches that were sent and are not yet applied. */
  readonly inFlight: number;
  readonly batchesInFlight: number;
  /** The number of reads that wait for their read index. */
  readonly readsInFlight: number;
  /** Whether no batch for the log is open or in flight. */
  readonly isOnlyReading: boolean;
  /** Whether one connection has sent all that is collected or in flight. */
  readonly isOneClient: boolean;
  /** Whether earlier operations of this node are not answered yet. */
  readonly isBusy: boolean;
}

/**
 * What happens at the end of a turn.
 * - `closes`: everything collected leaves.
 * - `growing`: everything stays open, because more operations are arriving.
 * - `delayed`: the batch for the log stays, so that more operations can join it. Reads leave.
 * - `insufficientMemory`: the batch for the log stays, because enough batches are in flight. Reads
 *   leave.
 */
export type BatchDecision = 'closes' | 'growing' | 'delayed' | 'insufficientMemory';

export interface BatchWindowHost {
  readonly clock: Clock;
  readonly turn: Turn;
  readonly limits: Pick<CoordinatorLimits, 'batchBytesMax' | 'batchOperationsMax'>;
  readonly consensus: Pick<Consensus, 'isAlone' | 'isLeader'>;
  readonly hasLeaseReads?: boolean;
  readonly distance: Pick<Distance, 'isFar' | 'isNear'>;
}

/**
 * Decides when a batch closes. Each batch costs every node messages, a sync and wake-ups: about
 * half a millisecond of CPU time, whatever its size. So a few larger batches are cheaper than
 * many small ones, and a batch may stay open for a moment:
 *
 * - **More turns.** Data that arrived while this turn's commands were parsed is already in the
 *   sockets. An additional turn of the event loop costs some ten microseconds.
 * - **Group commit with a delay**; see `GroupDelay`. Reads have it too, if their read index costs
 *   messages.
 * - **Pacing** replaces that delay between far members, where the batch before is only on the wire.
 *   Batches keep a short gap, so that a burst does not use up the room for a whole round trip.
 */
export class BatchWindow {
  readonly #host: BatchWindowHost;
  readonly #bytesMax: number;
  readonly #operationsMax: number;

  /** How many more turns everything has stayed open, since when, and how much there was. */
  #moreTurns = 0;
  #moreTurnsSinceMs = 0;
  #collected = 0;

  readonly #writes = new GroupDelay();
  readonly #reads = new GroupDelay();
  /** The time to apply an operation, in the last batch and in the quicker of the last two. */
  #lastWorkMs = 0;
  #workMs = 0;
  /** When the last batch left for the log. */
  #leftMs = -Infinity;
  /** The timer for another decision. */
  #timer: { readonly atMs: number; readonly cancel: () => void } | null = null;

  constructor(host: BatchWindowHost) {
    this.#host = host;
    this.#bytesMax = host.limits.batchBytesMax;
    this.#operationsMax = host.limits.batchOperationsMax;
  }

  /** Until it has this many operations, the open batch for the log needs no further decision. */
  get awaitedWrites(): number {
    return this.#host.distance.isFar ? 0 : Math.min(this.#writes.awaited, this.#costlyOperations());
  }

  /** A batch was applied in this time. A single slow one may only have met a pause. */
  applied(operations: number, ms: number): void {
    const workMs = ms / Math.max(1, operations);
    this.#workMs = Math.min(workMs, this.#lastWorkMs);
    this.#lastWorkMs = workMs;
  }

  /** Whether a batch closes before it takes another operation. */
  isFull({ frames, operations }: WriteBatch): boolean {
    return frames.frameBytes >= this.#bytesMax || operations.length >= this.#operationsMax;
  }

  /**
   * Whether the batches close at the end of a turn, or why not. Call it at the end of every turn.
   * When they may close soon, it schedules the turn in which to ask again.
   */
  decide(traffic: Traffic): BatchDecision {
    const { hasRoom, unlogged, isOneClient } = traffic;
    const nowMs = this.#host.clock.now();
    const logged = hasRoom ? traffic.logged : 0;
    const grouped = traffic.isOnlyReading && unlogged > 0 && this.#groupsReads() ? unlogged : 0;
    const readsUntilMs = this.#reads.untilMs(grouped, traffic.readsInFlight, isOneClient, nowMs);
    const writesUntilMs = this.#writesUntilMs(logged, traffic, nowMs);
    this.#askAgainAt(readsUntilMs ?? writesUntilMs, nowMs);
    if (readsUntilMs !== null) return 'growing';
    const isDelayed = writesUntilMs !== null;
    if (this.#isGrowing(unlogged + (isDelayed ? 0 : logged), traffic.isBusy, nowMs)) {
      this.#host.turn.schedule();
      return 'growing';
    }
    if (unlogged > 0) this.#reads.left(unlogged, isOneClient, nowMs);
    if (isDelayed) return 'delayed';
    if (logged > 0) this.#writes.left(logged, isOneClient, (this.#leftMs = nowMs));
    return hasRoom ? 'closes' : 'insufficientMemory';
  }

  #isGrowing(leaving: number, isBusy: boolean, nowMs: number): boolean {
    // A single client is answered without delay.
    const collected = (leaving > 1 || isBusy) && !this.#host.consensus.isAlone ? leaving : 0;
    if (this.#moreTurns === 0) this.#moreTurnsSinceMs = nowMs;
    const isGrowing =
      collected > this.#collected &&
      this.#moreTurns < moreTurnsMax &&
      nowMs - this.#moreTurnsSinceMs < moreTurnsMaxMs;
    this.#moreTurns = isGrowing ? this.#moreTurns + 1 : 0;
    this.#collected = isGrowing ? collected : 0;
    return isGrowing;
  }

  /** From this size on, it pays to sync a batch while the last one is applied. */
  #costlyOperations(): number {
    return (
      (this.#host.consensus.isAlone ? enoughWorkMs.alone : enoughWorkMs.cluster) / this.#workMs
    );
  }

  #groupsReads(): boolean {
    const { consensus, distance, hasLeaseReads = false } = this.#host;
    return !consensus.isAlone && distance.isNear && !(hasLeaseReads && consensus.isLeader);
  }

  #writesUntilMs(logged: number, traffic: Traffic, nowMs: number): number | null {
    if (!this.#host.distance.isFar) {
      const cheap = logged < this.#costlyOperations() ? logged : 0;
      return this.#writes.untilMs(cheap, traffic.inFlight, traffic.isOneClient, nowMs);
    }
    const untilMs = this.#leftMs + gapMsOf(traffic);
    return logged > 0 && nowMs < untilMs ? untilMs : null;
  }

  /** Most waits end early, and their timer must not wake the process for nothing. */
  #askAgainAt(atMs: number | null, nowMs: number): void {
    if (atMs !== null && this.#timer !== null && this.#timer.atMs <= atMs) return;
    this.#timer?.cancel();
    this.#timer = null;
    if (atMs === null) return;
    const cancel = this.#host.clock.schedule(Math.max(1, Math.round(atMs - nowMs)), () => {
      this.#timer = null;
      this.#host.turn.schedule();
    });
    this.#timer = { atMs, cancel };
  }
}

function gapMsOf({ logged, inFlight, batchesInFlight }: Traffic): number {
  if (logged + inFlight < pacedOperationsMin) return 0;
  return Math.max(logged < enoughOperations ? smallGapMs : 0, batchesInFlight * gapPerBatchMs);
}
