/**
 * Flags for the nodes of a crash test, in addition to their addresses. Short time-outs make rounds
 * short. With tiny limits, a few hundred milliseconds of load are enough for a checkpoint, and for
 * compacting the log beyond an absent node. Slow transfers give faults time to hit in the middle of
 * them.
 */
export const crashServerFlags: readonly string[] = [
  '--cluster-heartbeat-interval-ms=50',
  '--cluster-election-timeout-min-ms=400',
  '--cluster-election-timeout-max-ms=800',
  '--checkpoint-log-bytes=65536',
  '--checkpoint-interval-ms=300',
  '--checkpoint-trailing-bytes=16384',
  '--checkpoint-send-bytes-per-second=4194304',
];

/** The second member keeps its data on disk and nothing in memory, so clusters have both kinds. */
export const crashMemberFlags = { 2: ['--storage-memory-bytes=0'] };
