/**
 * Three idle members with the default timers take most of the emulated CPU time. Steps that run
 * other large programs beside them slow the timers down as much as the emulation slows the CPU.
 */
export const slowTimers = {
  heartbeat_interval_ms: 1_000,
  election_timeout_min_ms: 10_000,
  election_timeout_max_ms: 20_000,
};
