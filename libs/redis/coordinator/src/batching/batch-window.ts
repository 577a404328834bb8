import type { Clock } from '@kiwi/raft-core';
import type { Consensus } from '../cluster/consensus.ts';
import type { Distance } from '../cluster/distance.ts';
import type { WriteBatch } from '../operations/batch.ts';
import type { CoordinatorLimits } from '../coordinator-options.ts';
import type { Turn } from '../turn.ts';

/** A batch stays open for up to this many more turns while each adds operations… */
const moreTurnsMax = 3;
/** …and for up to this time, in ms. */
const moreTurnsMaxMs = 0.5;

/** A batch with this many operations is not delayed: its fixed cost is small in comparison. */
const enoughOperations = 60;
/** With fewer operations at a time, a delay costs more than an additional batch. */
const manyOperations = 8;
/** How long a batch is delayed at most for the batches in flight, in ms… */
const forBatchesMaxMs = 4;
/** …and then for the clients that these answered. */
const forClientsMaxMs = 1;
/** The clients have returned when the batch has this share of the usual number of operations. */
const returnedShare = 0.8;
/** Factor per batch by which the usual number of operations decays. */
const forgetting = 0.98;
/** After waiting in vain for clients, up to this many batches do not wait for them. */
const skipsMax = 31;

/** Between far members, a small batch leaves at least this long after the one before, in ms… */
const smallGapMs = 1.25;
/** …and any batch this long for each one in flight. */
const gapPerBatchMs = 1 / 16;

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
  /** Whether earlier operations of this node are not answered yet. */
  readonly isBusy: boolean;
}

/**
 * What happens at the end of a turn.
 * - `closes`: everything collected leaves.
 * - `growing`: everything stays for one more turn, because more operations are arriving.
 * - `delayed`: the batch for the log stays, so that more operations can join it. Reads leave.
 * - `noRoom`: the batch for the log stays, because enough batches are in flight. Reads leave.
 */
export type BatchDecision = 'closes' | 'growing' | 'delayed' | 'noRoom';

export interface BatchWindowHost {
  readonly clock: Clock;
  readonly turn: Turn;
  readonly limits: Pick<CoordinatorLimits, 'batchBytesMax' | 'batchOperationsMax'>;
  readonly consensus: Pick<Consensus, 'isAlone'>;
  readonly distance: Pick<Distance, 'isFar'>;
}

/**
 * Decides when a batch closes. Each batch costs every node messages, a sync and wake-ups: about
 * half a millisecond of processor time, whatever its size. So a few larger batches are cheaper than
 * many small ones, and a batch may stay open for a moment:
 *
 * - **More turns.** Data that arrived while this turn's commands were parsed is already in the
 *   sockets. An additional turn of the event loop costs some ten microseconds.
 * - **Group commit with a delay** (PostgreSQL: `commit_delay`, `commit_siblings`). A small batch
 *   waits for the one before it, and then for the clients that this one answered and that are about
 *   to send their next command. If they do not, the next batches do not wait for them.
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

  /** The batch for the log could first leave at this time. It is null before that. */
  #readySinceMs: number | null = null;
  /** The recent maximum number of operations at a time. */
  #usual = 0;
  /** The batch began to wait for answered clients at this time. It is null if it does not wait. */
  #forClientsSinceMs: number | null = null;
  /** Whether the batch does not wait for them, because that was in vain recently. */
  #isSkipped = false;
  /** The number of batches that will still not wait, and the number after the last vain wait. */
  #skips = 0;
  #skipsLast = 0;
  /** When the last batch left for the log. */
  #leftMs = -Infinity;
  /** Whether a timer for another decision is set. */
  #isTimed = false;

  constructor(host: BatchWindowHost) {
    this.#host = host;
    this.#bytesMax = host.limits.batchBytesMax;
    this.#operationsMax = host.limits.batchOperationsMax;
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
    const { hasRoom, unlogged } = traffic;
    const nowMs = unlogged + traffic.logged > 0 ? this.#host.clock.now() : 0;
    const logged = hasRoom ? traffic.logged : 0;
    const isDelayed = logged > 0 && this.#isDelayed(traffic, nowMs);
    if (isDelayed) this.#askAgainSoon();
    if (this.#isGrowing(unlogged + (isDelayed ? 0 : logged), traffic.isBusy, nowMs)) {
      this.#host.turn.schedule();
      return 'growing';
    }
    if (isDelayed) return 'delayed';
    if (logged > 0) this.#batchLeaves(nowMs);
    return hasRoom ? 'closes' : 'noRoom';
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

  #isDelayed(traffic: Traffic, nowMs: number): boolean {
    if (this.#host.distance.isFar) return nowMs - this.#leftMs < gapMsOf(traffic);
    const { logged, inFlight } = traffic;
    this.#usual = Math.max(this.#usual, logged + inFlight);
    if (logged >= enoughOperations || this.#usual < manyOperations) return false;
    const readySinceMs = (this.#readySinceMs ??= nowMs);
    if (inFlight > 0) return nowMs - readySinceMs < forBatchesMaxMs;
    return logged < this.#usual * returnedShare && this.#awaitsClients(logged, nowMs);
  }

  #awaitsClients(logged: number, nowMs: number): boolean {
    if (this.#isSkipped) return false;
    if (this.#forClientsSinceMs === null) {
      this.#isSkipped = this.#skips > 0;
      if (this.#isSkipped) this.#skips--;
      else this.#forClientsSinceMs = nowMs;
      return !this.#isSkipped;
    }
    if (nowMs - this.#forClientsSinceMs < forClientsMaxMs) return true;
    this.#skips = this.#skipsLast = Math.min(2 * this.#skipsLast + 1, skipsMax);
    this.#forClientsSinceMs = null;
    this.#isSkipped = true;
    this.#usual = logged;
    return false;
  }

  #batchLeaves(nowMs: number): void {
    this.#leftMs = nowMs;
    if (this.#forClientsSinceMs !== null) this.#skipsLast = 0;
    this.#readySinceMs = this.#forClientsSinceMs = null;
    this.#isSkipped = false;
    this.#usual *= forgetting;
  }

  #askAgainSoon(): void {
    if (this.#isTimed) return;
    this.#isTimed = true;
    this.#host.clock.schedule(1, () => {
      this.#isTimed = false;
      this.#host.turn.schedule();
    });
  }
}

function gapMsOf({ logged, inFlight, batchesInFlight }: Traffic): number {
  if (logged + inFlight < manyOperations) return 0;
  return Math.max(logged < enoughOperations ? smallGapMs : 0, batchesInFlight * gapPerBatchMs);
}
