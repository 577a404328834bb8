import { EventEmitter } from 'node:events';

/**
 * - `healthy`: its last message is within the first threshold.
 * - `suspected`: silent for a while, or its connection was lost. This may be temporary.
 * - `failed`: silent for the time after which a leader would be voted out.
 */
export type PeerState = 'healthy' | 'suspected' | 'failed';

/** What is known about a peer. */
export interface PeerHealth {
  readonly peer: string;
  readonly state: PeerState;
  /** By the caller's clock. Null when the peer has never sent anything. */
  readonly lastContactMs: number | null;
  /** Smoothed over about the last dozen measurements. Null before the first one. */
  readonly roundTripMs: number | null;
  /** Number of lost connections and failed attempts since the last contact. */
  readonly consecutiveFailures: number;
  /** The time of the last change of state. */
  readonly sinceMs: number;
}

/** A peer's change of state. */
export interface PeerTransition {
  readonly peer: string;
  readonly from: PeerState;
  readonly to: PeerState;
  readonly atMs: number;
  readonly reason: 'contact' | 'connection lost' | 'silence';
  /** The health after the change. */
  readonly health: PeerHealth;
}

/**
 * Weight of a new measurement in the smoothed round trip: one eighth, as in TCP (RFC 6298, section
 * 2).
 */
const roundTripWeight = 1 / 8;

/** How long a peer may be silent, in milliseconds since its last message. */
export interface HealthThresholds {
  /** A peer that is silent for this long is suspected. */
  readonly suspectedAfterMs: number;
  /** A peer that is silent for this long has failed. */
  readonly failedAfterMs: number;
}

interface ClusterTiming {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
}

/** Parts of a node that do not follow the election time-out give up on a peer after this long. */
const patienceMs = 1_000;

/**
 * How often the members of an idle cluster hear from each other. They leave out every second
 * heartbeat if that still leaves five before anybody gives up on them.
 */
export function idleIntervalMs({
  heartbeatIntervalMs,
  electionTimeoutMinMs,
}: ClusterTiming): number {
  const isSafe = 10 * heartbeatIntervalMs <= Math.min(electionTimeoutMinMs, patienceMs);
  return isSafe ? 2 * heartbeatIntervalMs : heartbeatIntervalMs;
}

/**
 * Derives the thresholds from the timing of the cluster. A peer is suspected after three missing
 * heartbeats or half an election time-out, whichever is shorter, but never before two heartbeats.
 * A heartbeat that an idle cluster leaves out is not missing.
 * It has failed after the maximum time that followers wait before they campaign against a silent
 * leader.
 */
export function healthThresholds(timing: ClusterTiming): HealthThresholds {
  const { heartbeatIntervalMs, electionTimeoutMinMs, electionTimeoutMaxMs } = timing;
  const sooner = Math.min(3 * heartbeatIntervalMs, electionTimeoutMinMs / 2);
  const leftOutMs = idleIntervalMs(timing) - heartbeatIntervalMs;
  const suspectedAfterMs = Math.max(2 * heartbeatIntervalMs, sooner) + leftOutMs;
  return { suspectedAfterMs, failedAfterMs: Math.max(electionTimeoutMaxMs, suspectedAfterMs) };
}

export interface PeerHealthMonitorOptions {
  readonly thresholds: HealthThresholds;
  /** The monotonic clock in milliseconds that callers also use for `contact` and `lost`. */
  readonly now: () => number;
}

type Peer = { -readonly [Field in keyof PeerHealth]: PeerHealth[Field] } & {
  /** The start of the silence: the last contact, or the time when the peer was added. */
  silentSinceMs: number;
  /** Until then, its silence is expected. */
  excusedUntilMs: number;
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
        excusedUntilMs: -Infinity,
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
    known.excusedUntilMs = -Infinity;
    if (known.state === 'healthy') this.#enter(known, 'suspected', nowMs, 'connection lost');
  }

  /**
   * Reports that this peer's messages may be held up until then, for example behind a large
   * transfer. It replaces the previous report, and a lost connection ends it.
   */
  excuse(peer: string, untilMs: number): void {
    const known = this.#peers.get(peer);
    if (known !== undefined) known.excusedUntilMs = untilMs;
  }

  /** Detects peers that have been silent for too long. */
  check(nowMs: number = this.#now()): void {
    for (const known of this.#peers.values()) {
      if (nowMs < known.excusedUntilMs) continue;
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
