/** How long a peer may be silent, in milliseconds since its last message. */
export interface HealthThresholds {
  /** A peer that is silent for this long is suspected. */
  readonly suspectedAfterMs: number;
  /** A peer that is silent for this long has failed. */
  readonly failedAfterMs: number;
}

/**
 * Derives the thresholds from the timing of the cluster. A peer is suspected after three missing
 * heartbeats or half an election time-out, whichever is shorter, but never before two heartbeats.
 * It has failed after the maximum time that followers wait before they campaign against a silent
 * leader.
 */
export function healthThresholds(timing: {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
}): HealthThresholds {
  const { heartbeatIntervalMs, electionTimeoutMinMs, electionTimeoutMaxMs } = timing;
  const sooner = Math.min(3 * heartbeatIntervalMs, electionTimeoutMinMs / 2);
  const suspectedAfterMs = Math.max(2 * heartbeatIntervalMs, sooner);
  return { suspectedAfterMs, failedAfterMs: Math.max(electionTimeoutMaxMs, suspectedAfterMs) };
}
