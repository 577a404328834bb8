import { machineOf } from '@kiwi/sharding';
import type { Machine } from '../../machines/machine.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';

/** The machines that are up, and that no other fault has reserved. */
export function freeMachines({ cluster }: Stage): Machine[] {
  return cluster.machines.filter(({ isUp, isReserved }) => isUp && !isReserved);
}

/** A running process of a free machine, or null. It is often a leader, which matters most. */
export function drawProcess(stage: Stage): SimulatedProcess | null {
  const { cluster, random } = stage;
  const running = freeMachines(stage)
    .flatMap(({ processes }) => processes)
    .filter(({ loop }) => loop.state === 'running');
  const leader = cluster.leaderOf(random.below(cluster.groups));
  if (leader !== null && running.includes(leader) && random.chance(0.4)) return leader;
  return running.length === 0 ? null : random.pick(running);
}

/** As many free machines as can die while every shard keeps a majority of its voters. */
export function drawMinority(stage: Stage): Machine[] {
  const shards = Array.from({ length: stage.cluster.groups }, (_, shard) => votersOf(stage, shard));
  const dead: Machine[] = [];
  for (const machine of stage.random.shuffled(freeMachines(stage))) {
    const lost = [...dead, machine].map(({ id }) => id);
    const survives = (voters: number[]) =>
      2 * voters.filter((id) => lost.includes(id)).length < voters.length;
    if (shards.every(survives)) dead.push(machine);
  }
  return dead;
}

/** The machines of the voters. Without a leader, they are not known. */
function votersOf({ cluster }: Stage, shard: number): number[] {
  const members = cluster.leaderOf(shard)?.server?.components.raft.membership.members ?? [];
  return members.filter(({ role }) => role === 'voter').map(({ id }) => machineOf(Number(id)));
}
