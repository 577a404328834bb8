import type { Clock } from '@kiwi/raft-core';
import type { Incarnation, StateView } from '@kiwi/state-machine';
import type { Consensus } from '../cluster/consensus.ts';
import type { WriteLane } from '../lanes/write-lane.ts';

/** `refresh` is called at this interval. */
const refreshMs = 100;
/** A longer time between two calls means that this process was busy or paused. */
const stallMs = 3 * refreshMs;
/** A member counts as busy for this long after each of its signals. */
const signalLastsMs = 500;
/** Delays prolong a wait by at most this time, so that every wait ends. */
export const prolongedMsMax = 60_000;
/** A lost batch is sent again after two seconds, so writes that wait longer have another cause. */
export const standstillMs = 3_000;

export interface TimeoutPolicyHost {
  /** The current run of this node. */
  readonly run: Incarnation;
  readonly clock: Clock;
  readonly consensus: Pick<Consensus, 'leader' | 'busySignals'>;
  readonly stateMachine: Pick<StateView, 'origins' | 'isPaused'> & {
    readonly diskGate?: { readonly isWaiting: boolean };
  };
  readonly writes: Pick<WriteLane, 'idle'>;
}

/** A time in which a slow command, a pause or the disk held everything up. */
interface Delay {
  readonly endMs: number;
  readonly ms: number;
}

/**
 * Tells an outage from a node that only has much to do. Time limits are for outages, so they run
 * neither while this node's queue for the log moves, nor while a slow command delays everybody,
 * nor while apply waits for the disk. All times are monotonic ms.
 */
export class TimeoutPolicy {
  readonly #host: TimeoutPolicyHost;
  /** The newest one is first. */
  readonly #delays: Delay[] = [];
  #refreshedMs: number;
  #busySignals = 0;
  /** Another member counts as busy until this time. */
  #peerBusyMs = -Infinity;
  #appliedSequence = 0;
  /** A batch of this node was last applied at this time. */
  #progressMs = -Infinity;
  #leaderlessMs = -Infinity;
  /** This node last knew a leader at this time, or has started then. */
  #ledMs: number;
  /** Since this time, batches wait for a known leader without progress. */
  #stillSinceMs = Infinity;

  constructor(host: TimeoutPolicyHost) {
    this.#host = host;
    this.#refreshedMs = this.#ledMs = host.clock.now();
  }

  /** Nothing has waited since the last `refresh`, so that time is no delay. */
  skipIdleTime(): void {
    this.#refreshedMs = this.#host.clock.now();
  }

  /** Call it ten times a second. */
  refresh(): void {
    const { run, clock, consensus, stateMachine, writes } = this.#host;
    const nowMs = clock.now();
    this.#noteDelay(nowMs);
    const sequence = stateMachine.origins.lastSequence(run.node, run.incarnation);
    const hasProgressed = sequence !== this.#appliedSequence;
    this.#appliedSequence = sequence;
    if (hasProgressed) this.#progressMs = nowMs;
    if (consensus.leader === null) this.#leaderlessMs = nowMs;
    else this.#ledMs = nowMs;
    // A long script holds up every member alike, and SCRIPT KILL must still reach one of them.
    const isStill =
      !hasProgressed && !writes.idle && consensus.leader !== null && !stateMachine.isPaused;
    this.#stillSinceMs = isStill ? Math.min(this.#stillSinceMs, nowMs) : Infinity;
  }

  /** The moment that lies `durationMs` before the last `refresh`, if delays do not count. */
  ago(durationMs: number): number {
    const plainMs = this.#refreshedMs - durationMs;
    let momentMs = plainMs;
    for (const { endMs, ms } of this.#delays) {
      if (endMs <= momentMs) break;
      momentMs -= ms;
    }
    return Math.max(momentMs, plainMs - prolongedMsMax);
  }

  /** Operations that had arrived by this time have waited for `timeoutMs` in vain. */
  expiredArrivalMs(timeoutMs: number): number {
    const arrivedMs = this.ago(timeoutMs);
    return this.#progressMs > arrivedMs ? -Infinity : arrivedMs;
  }

  /** Whether this node has known a leader all the time since then. */
  hadLeaderSince(sinceMs: number): boolean {
    return this.#leaderlessMs < sinceMs;
  }

  /** Whether this node has known no leader for all of this time. */
  isLeaderlessFor(durationMs: number): boolean {
    return this.#host.consensus.leader === null && this.#ledMs < this.ago(durationMs);
  }

  /** Whether this node knows a leader, and yet its writes do not get into the log. */
  get areWritesStuck(): boolean {
    return this.#stillSinceMs <= this.ago(standstillMs);
  }

  #noteDelay(nowMs: number): void {
    const elapsedMs = nowMs - this.#refreshedMs;
    this.#refreshedMs = nowMs;
    const { busySignals } = this.#host.consensus;
    if (busySignals !== this.#busySignals) this.#peerBusyMs = nowMs + signalLastsMs;
    this.#busySignals = busySignals;
    const isHeldUp =
      nowMs < this.#peerBusyMs || this.#host.stateMachine.diskGate?.isWaiting === true;
    if (isHeldUp) this.#delays.unshift({ endMs: nowMs, ms: elapsedMs });
    else if (elapsedMs > stallMs) this.#delays.unshift({ endMs: nowMs, ms: elapsedMs - refreshMs });
    while ((this.#delays.at(-1)?.endMs ?? Infinity) < nowMs - prolongedMsMax) this.#delays.pop();
  }
}
