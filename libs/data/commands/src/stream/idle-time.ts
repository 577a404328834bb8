/**
 * Milliseconds since an entry was delivered. A delivery time in the future means that the clock was
 * ahead and has been set back. Then the time until that moment counts as idle time. This way, no
 * client waits more than twice the requested idle time for an entry.
 */
export function idleTime(deliveredMs: number, nowMs: number): number {
  return Math.abs(nowMs - deliveredMs);
}
