/** The process of a shard on a machine, or a node of a cluster without shards. */
export interface ProcessName {
  readonly machine: number;
  readonly shard: number;
  /** Only a node without shards has it. */
  readonly node?: string;
}

/** Nodes up to 999 are named like shard 0 of their machine, which they may become. */
export function processOfNode(node: string): ProcessName {
  const id = Number(node);
  return { machine: id % 1_000, shard: Math.floor(id / 1_000) % 1_000, node };
}

/** With more, an id would not fit into the 15 digits that every client can hold exactly. */
export const serialsMax = 999_999_999;

/** No process accepts connections this fast, so its next run begins beyond its last id. */
const serialsPerMs = 100;

/** The last six digits name the machine and the shard: 7002003 is of shard 3 on machine 2. */
export function clusterWideId(serial: number, { machine, shard }: ProcessName): number {
  return serial * 1_000_000 + machine * 1_000 + shard;
}

/**
 * Returns a source of client ids that no other process uses. It starts from the time, because the
 * cluster outlives a process, and a client may still use an id from before the restart.
 */
export function clientIds(process: ProcessName, startedMs: number): () => number {
  // Nodes whose ids end in the same six digits count in ranges that are far apart.
  const offset = Math.floor(Number(process.node ?? 0) / 1_000_000) * 618_033_989;
  let serial = Math.floor(startedMs * serialsPerMs + offset) % serialsMax;
  return () => clusterWideId((serial = (serial % serialsMax) + 1), process);
}

/** Null for an id that names no process, like those of an earlier release. */
function ownerOf(id: number): ProcessName | null {
  if (!Number.isSafeInteger(id) || id < 1_000_000) return null;
  return { machine: Math.floor(id / 1_000) % 1_000, shard: id % 1_000 };
}

/** The processes that may have a client with one of these ids. */
export function ownersOf(ids: readonly number[], among: readonly ProcessName[]): ProcessName[] {
  const owners = ids.flatMap((id) => ownerOf(id) ?? []);
  return among.filter((one) => owners.some((owner) => isSame(owner, one)));
}

export function isSame(one: ProcessName, other: ProcessName): boolean {
  return one.machine === other.machine && one.shard === other.shard;
}

/** Such as `shards 0 1 of machine 2; shard 3 of machine 4`. */
export function describeProcesses(processes: readonly ProcessName[]): string {
  if (processes[0]?.node !== undefined)
    return processes.map(({ node }) => `node ${node}`).join('; ');
  const shardsOf = new Map<number, number[]>();
  for (const { machine, shard } of processes) {
    shardsOf.set(machine, [...(shardsOf.get(machine) ?? []), shard]);
  }
  return [...shardsOf]
    .map(
      ([machine, all]) =>
        `shard${all.length > 1 ? 's' : ''} ${all.join(' ')} of machine ${machine}`,
    )
    .join('; ');
}
