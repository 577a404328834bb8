export const machineIdMax = 999;

/**
 * Raft never takes a removed member back, but a shard may return to a machine. So the members of a
 * shard on machine 4 have the ids 4, 1004, 2004 and so on.
 */
const idsPerReturn = machineIdMax + 1;
/**
 * A group of the generation 2 has the ids 2000004, 2001004 and so on. So its members neither open
 * the directory of an earlier group with the same index, nor talk to a member of that group.
 */
const idsPerGeneration = 1_000_000;
/** The log has 32 bits for an id. */
export const generationMax = Math.floor(2 ** 32 / idsPerGeneration) - 1;

export function machineOf(memberId: number): number {
  return memberId % idsPerReturn;
}

export function generationOf(memberId: number): number {
  return Math.floor(memberId / idsPerGeneration);
}

/** The id of a shard's present or next member on a machine. */
export function memberIdOn(machine: number, removed: readonly number[], generation = 0): number {
  const later = removed.filter((id) => machineOf(id) === machine).map((id) => id + idsPerReturn);
  return Math.max(generation * idsPerGeneration + machine, ...later);
}

/** Keeps the ids that matter to {@link memberIdOn}. */
export function newestPerMachine(removed: readonly number[]): number[] {
  return [...new Map(removed.toSorted((a, b) => a - b).map((id) => [machineOf(id), id])).values()];
}
