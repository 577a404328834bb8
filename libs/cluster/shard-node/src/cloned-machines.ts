import type { ClusterMap, Machine } from '@kiwi/sharding';

/**
 * A clone of a machine announces a new address, just as a machine that has moved. Its map would
 * send the commands of this cluster to the clone, so it counts only if the original is gone.
 *
 * @param whoIsAt asks who runs at the known address of a machine, and gives null without an answer
 * @throws Error if one of the machines still runs at its known address
 */
export async function checkMachinesHaveLeft(
  moved: readonly Machine[],
  whoIsAt: (machine: Machine) => Promise<Machine | null>,
): Promise<void> {
  const check = async (known: Machine): Promise<void> => {
    const found = await whoIsAt(known);
    if (found?.id !== known.id || !hasSameAddress(found, known)) return;
    throw new Error(`machine ${known.id} still runs at ${known.host}:${known.port}`);
  };
  await Promise.all(moved.map(check));
}

/** The records of `own` whose addresses are others in `merged`. */
export function movedMachines(own: ClusterMap, merged: ClusterMap): Machine[] {
  return own.machines.filter((known) =>
    merged.machines.some((one) => one.id === known.id && !hasSameAddress(one, known)),
  );
}

function hasSameAddress(one: Machine, other: Machine): boolean {
  return one.host === other.host && one.port === other.port;
}
