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
export const roundTripWeight = 1 / 8;
