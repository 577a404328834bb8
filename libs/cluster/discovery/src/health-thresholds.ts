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
