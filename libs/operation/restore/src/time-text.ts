/** Formats a time in the zone of this machine, as `--at` reads it. */
export function formatTime(timeMs: number): string {
  const offsetMs = new Date(timeMs).getTimezoneOffset() * 60_000;
  return new Date(timeMs - offsetMs).toISOString().slice(0, -1).replace('T', ' ');
}
