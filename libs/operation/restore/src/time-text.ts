/** In the time of this machine, as `--at` reads it. */
export function textOf(timeMs: number): string {
  const offsetMs = new Date(timeMs).getTimezoneOffset() * 60_000;
  return new Date(timeMs - offsetMs).toISOString().slice(0, -1).replace('T', ' ');
}
