import { EventEmitter } from 'node:events';
import type { HealthThresholds, PeerHealth, PeerState, PeerTransition } from './peer-health.ts';
import { roundTripWeight } from './peer-health.ts';

export interface PeerHealthMonitorOptions {
  readonly thresholds: HealthThresholds;
  /** The monotonic clock in milliseconds that callers also use for `contact` and `lost`. */
  readonly now: () => number;
}

type Peer = { -readonly [Field in keyof PeerHealth]: PeerHealth[Field] } & {
  /** The start of the silence: the last contact, or the time when the peer was added. */
  silentSinceMs: number;
};

/**
 * Tracks the health of peers from the events of the control stream. Callers report `contact` and
 * `lost`. `check` detects silence and must be called about once per heartbeat interval. The monitor
 * only observes; elections do not depend on it.
 */
export class PeerHealthMonitor {
  readonly #thresholds: HealthThresholds;
  readonly #now: () => number;
  readonly #peers = new Map<string, Peer>();
  readonly #events = new EventEmitter();

  constructor(options: PeerHealthMonitorOptions) {
    this.#thresholds = options.thresholds;
    this.#now = options.now;
  }

  /** Adds a listener for changes of state. Returns a function that removes it. */
  on(name: 'transition', listener: (transition: PeerTransition) => void): () => void {
    this.#events.on(name, listener);
    return () => this.#events.off(name, listener);
  }

  /**
   * Replaces the set of monitored peers. New peers start as suspected, because nothing is known
   * about them, and fail if they stay silent. Peers that are not in the new set are removed.
   */
  setPeers(peers: readonly string[]): void {
    for (const known of this.#peers.keys()) if (!peers.includes(known)) this.#peers.delete(known);
    const now = this.#now();
    for (const peer of peers) {
      if (this.#peers.has(peer)) continue;
      this.#peers.set(peer, {
        peer,
        state: 'suspected',
        sinceMs: now,
        silentSinceMs: now,
        lastContactMs: null,
        roundTripMs: null,
        consecutiveFailures: 0,
      });
    }
  }

  /**
   * Reports a message from this peer. `roundTripMs` is set when it was an answer. Unknown peers are
   * ignored.
   */
  contact(peer: string, nowMs: number, roundTripMs?: number): void {
    const known = this.#peers.get(peer);
    if (known === undefined) return;
    known.lastContactMs = Math.max(known.lastContactMs ?? nowMs, nowMs);
    known.silentSinceMs = Math.max(known.silentSinceMs, nowMs);
    known.consecutiveFailures = 0;
    if (roundTripMs !== undefined) known.roundTripMs = smoothed(known.roundTripMs, roundTripMs);
    this.#enter(known, 'healthy', nowMs, 'contact');
  }

  /**
   * Reports that the connection to this peer broke or could not be established. A healthy peer
   * becomes suspected at once. Unknown peers are ignored.
   */
  lost(peer: string, nowMs: number): void {
    const known = this.#peers.get(peer);
    if (known === undefined) return;
    known.consecutiveFailures++;
    if (known.state === 'healthy') this.#enter(known, 'suspected', nowMs, 'connection lost');
  }

  /** Detects peers that have been silent for too long. */
  check(nowMs: number = this.#now()): void {
    for (const known of this.#peers.values()) {
      const silentMs = nowMs - known.silentSinceMs;
      if (silentMs >= this.#thresholds.failedAfterMs) {
        this.#enter(known, 'failed', nowMs, 'silence');
      } else if (silentMs >= this.#thresholds.suspectedAfterMs && known.state === 'healthy') {
        this.#enter(known, 'suspected', nowMs, 'silence');
      }
    }
  }

  /** The health of this peer after the last event. Null when it is not monitored. */
  health(peer: string): PeerHealth | null {
    const known = this.#peers.get(peer);
    return known === undefined ? null : healthOf(known);
  }

  /** All monitored peers, in the order in which they were added. */
  all(): readonly PeerHealth[] {
    return [...this.#peers.values()].map(healthOf);
  }

  #enter(known: Peer, to: PeerState, atMs: number, reason: PeerTransition['reason']): void {
    const { peer, state: from } = known;
    if (from === to) return;
    known.state = to;
    known.sinceMs = atMs;
    const transition: PeerTransition = { peer, from, to, atMs, reason, health: healthOf(known) };
    this.#events.emit('transition', transition);
  }
}

function healthOf(known: Peer): PeerHealth {
  const { peer, state, lastContactMs, roundTripMs, consecutiveFailures, sinceMs } = known;
  return { peer, state, lastContactMs, roundTripMs, consecutiveFailures, sinceMs };
}

function smoothed(before: number | null, sampleMs: number): number {
  return before === null ? sampleMs : before + roundTripWeight * (sampleMs - before);
}
