import type { ProcessName } from '@kiwi/rpc';

/** With more, an id would not fit into the 15 digits that every client can hold exactly. */
export const serialsMax = 999_999_999;

/** No process accepts connections this fast, so its next run begins beyond its last id. */
const serialsPerMs = 100;

/** The last six digits name the machine and the shard: 7002003 is of shard 3 on machine 2. */
export function clusterWideId(serial: number, process: ProcessName): number {
  return serial * 1_000_000 + digitsOf(process);
}

/** The thousands of a node's id take the place of the shard, as in the ids of a shard's members. */
function digitsOf({ machine, shard }: ProcessName): number {
  return (machine % 1_000) * 1_000 + (shard || Math.floor(machine / 1_000) % 1_000);
}

/**
 * Returns a source of client ids that no other process uses. It starts from the time, because the
 * cluster outlives a process, and a client may still use an id from before the restart.
 */
export function clientIds(process: ProcessName, startedMs: number): () => number {
  // Nodes whose ids end in the same six digits count in ranges that are far apart.
  const offset = Math.floor(process.machine / 1_000_000) * 618_033_989;
  let serial = Math.floor(startedMs * serialsPerMs + offset) % serialsMax;
  return () => clusterWideId((serial = (serial % serialsMax) + 1), process);
}

/** The processes that may have a client with one of these ids. */
export function ownersOf(ids: readonly number[], among: readonly ProcessName[]): ProcessName[] {
  return among.filter((one) =>
    ids.some((id) => id >= 1_000_000 && id % 1_000_000 === digitsOf(one)),
  );
}
