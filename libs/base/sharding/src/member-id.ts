export const machineIdMax = 999;

/**
 * Raft never takes a removed member back, but a shard may return to a machine. So the members of a
 * shard on machine 4 have the ids 4, 1004, 2004 and so on.
 */
const generation = machineIdMax + 1;

export function machineOf(memberId: number): number {
  return memberId % generation;
}

/** The id of a shard's present or next member on a machine. */
export function memberIdOn(machine: number, removed: readonly number[]): number {
  const later = removed.filter((id) => machineOf(id) === machine).map((id) => id + generation);
  return Math.max(machine, ...later);
}

/** Keeps the ids that matter to {@link memberIdOn}. */
export function newestPerMachine(removed: readonly number[]): number[] {
  return [...new Map(removed.toSorted((a, b) => a - b).map((id) => [machineOf(id), id])).values()];
}
