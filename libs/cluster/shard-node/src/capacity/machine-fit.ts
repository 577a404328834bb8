import { capacityOf, memoryShortfallOf, restartShortfallOf } from '@kiwi/memory';
import type { Footprint, Layout, MachineSize } from '@kiwi/memory';
import {
  isAsFounded,
  machinesOf,
  plannedMoves,
  processCountOf,
  standbysOf,
  votersOf,
} from '@kiwi/sharding';
import type { ClusterMap, Machine } from '@kiwi/sharding';
import { describe } from '../describe.ts';
import type { ShardPeers } from '../shard-peers.ts';
import { measureCapacity } from './member-capacity.ts';

// A process that does not answer names no size and causes no refusal.

const look = { bytes: 0 };
/** A machine that asks to join must get its answer although another one is down. */
const answerMs = 2_000;

/**
 * Why a machine cannot hold the shards that rebalancing would give it, or null.
 * @param map may have a machine that the cluster has yet to add. Then `size` is needed too
 */
export async function rebalancingShortfall(
  peers: ShardPeers,
  map: ClusterMap,
  id: number,
  size?: MachineSize,
): Promise<string | null> {
  const machines = machinesOf(map);
  const machine = machines.find((one) => one.id === id);
  const [footprints, own] = await Promise.all([footprintsOf(peers), size ?? sizeOf(peers, id)]);
  if (machine === undefined || own === undefined) return null;
  const voters = holdersOf(map);
  for (const { shard, from, to } of plannedMoves(map))
    voters[shard] = [...(voters[shard] ?? []).filter((one) => one !== from), to];
  const planned = layoutOf(map, machine, own, footprints, voters);
  // Only a machine that is too small is worth the wait for those that are down.
  if (memoryShortfallOf('', planned) === null) return null;
  const sizes = await Promise.all(machines.map((one) => sizeOf(peers, one.id)));
  // A lost machine counts as the largest, so that an equal one may take over all its shards.
  const largest = sizes.reduce<MachineSize>(
    (a, b) => (b && b.memoryBytes > a.memoryBytes ? b : a),
    own,
  );
  const present = machines.map((one, i) => layoutOf(map, one, sizes[i] ?? largest, footprints));
  return memoryShortfallOf(`machine ${id}`, planned, present);
}

/** A machine as it would be with so many processes, or null if its size is not known. */
export async function restartedLayout(peers: ShardPeers, id: number, processes: number) {
  const [footprints, size] = await Promise.all([footprintsOf(peers), sizeOf(peers, id)]);
  return size ? layoutOf(peers.map, { ...peers.machine(id), processes }, size, footprints) : null;
}

/** Advises a restart with more processes and names the limit that it leaves, or says why not. */
export function restartAdvice(advice: string, restarted: ReadonlyMap<string, Layout>): string {
  const shortfalls = [...restarted].flatMap(
    ([who, layout]) => restartShortfallOf(who, layout) ?? [],
  );
  if (shortfalls.length > 0 || restarted.size === 0) return shortfalls.join('. ') || advice;
  const limits = [...restarted.values()].map((one) =>
    capacityOf(one.size.memoryBytes, one.processes),
  );
  return `${advice}, which leaves ${Math.round(Math.min(...limits) / 2 ** 20)} MiB of memory for data`;
}

function layoutOf(
  map: ClusterMap,
  machine: Machine,
  size: MachineSize,
  footprints: readonly (Footprint | undefined)[],
  voters = holdersOf(map),
): Layout {
  const members = footprints.flatMap((one, i) =>
    one && voters[i]?.includes(machine.id) ? [one] : [],
  );
  return {
    size,
    members,
    processes: processCountOf(map, machine),
    hasEqualShares: isAsFounded(map),
  };
}

/** The machines that keep a copy of each shard. */
function holdersOf(map: ClusterMap): number[][] {
  return map.shards.map((record) => [...votersOf(record), ...standbysOf(map, record)]);
}

function footprintsOf(peers: ShardPeers): Promise<(Footprint | undefined)[]> {
  const ask = async (shard: number) =>
    (await peers.callLeader(shard, measureCapacity, look)).footprint;
  return Promise.all(peers.map.shards.map((_, shard) => ask(shard).catch(() => undefined)));
}

function sizeOf(peers: ShardPeers, machine: number): Promise<MachineSize | undefined> {
  const asked = peers.call({ machine, shard: 0 }, describe, null, answerMs);
  return asked.then(({ size }) => size).catch(() => undefined);
}
