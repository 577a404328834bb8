/** The process of a shard on a machine. A node without shards is a machine with only shard 0. */
export interface ProcessName {
  readonly machine: number;
  readonly shard: number;
  /** Whether it is such a node. */
  readonly isNode?: boolean;
}

export function isSame(one: ProcessName, other: ProcessName): boolean {
  return one.machine === other.machine && one.shard === other.shard;
}

/** Such as `shards 0 1 of machine 2; shard 3 of machine 4`, or `node 2; node 3`. */
export function describeProcesses(processes: readonly ProcessName[]): string {
  const names = processes.map(({ machine, isNode }) => {
    const shards = processes.filter((one) => one.machine === machine).map(({ shard }) => shard);
    if (isNode === true) return `node ${machine}`;
    return `shard${shards.length > 1 ? 's' : ''} ${shards.join(' ')} of machine ${machine}`;
  });
  return [...new Set(names)].join('; ');
}
