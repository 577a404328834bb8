import { ClusterError } from '@kiwi/admin-api';
import type { Switchover } from '@kiwi/admin-api';
import { messageOf, pause } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import {
  allShards,
  isStandby,
  machineOf,
  machinesOf,
  siteObstacleOf,
  switchStep,
  withSwitchover,
} from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { enabledFeaturesOf } from '../groups/obstacles.ts';
import { rebalancingShortfall } from '../capacity/machine-fit.ts';
import type { ShardPeers } from '../shard-peers.ts';

/** A caller waits 15 seconds for the answer, and the checks and the announcement take time too. */
const patienceMs = 5_000;
const lookMs = 20;

/**
 * Gives the machines their new roles in the map. Each shard's leader then switches its own members,
 * so the switchover ends even if this process does.
 *
 * @throws ClusterError `indeterminate` if it has begun and a shard has yet to switch
 */
export async function switchOver(
  peers: ShardPeers,
  { voters, dryRun }: Switchover,
  clock: Clock,
): Promise<null> {
  await checkShardsServe(peers);
  // This process must know the last switchover, or the new one would lose against it.
  const leaders = peers.map.shards.flatMap(({ leader }) => leader ?? []).map(machineOf);
  await peers.announce(peers.map, leaders);
  const planned = withRoles(peers.map, voters);
  if (planned !== peers.map) await checkReady(peers, planned, voters);
  if (dryRun) return null;
  const deadline = clock.now() + patienceMs;
  const announced = peers.announce(planned);
  for (; ; await pause(clock, lookMs)) {
    const { map } = peers;
    if (map.machines.some(({ id }) => voters.includes(id) && isStandby(map, id)))
      throw new ClusterError('indeterminate', 'another switchover has begun');
    const [step] = map.shards.flatMap((_, shard) => switchStep(map, shard) ?? []);
    if (step === undefined) return announced.then(() => null);
    if (clock.now() < deadline) continue;
    const reason = siteObstacleOf(map, step) ?? 'its leader is busy, or does not answer';
    const text = `the switchover has begun and goes on, but shard ${step.shard} waits: ${reason}`;
    throw new ClusterError('indeterminate', text);
  }
}

/** @throws ClusterError unless every shard has a leader that serves */
async function checkShardsServe(peers: ShardPeers): Promise<void> {
  const ask = (shard: number) =>
    enabledFeaturesOf(peers, shard).catch((cause: unknown) => {
      throw new ClusterError('no_leader', `shard ${shard} is not ready: ${messageOf(cause)}`);
    });
  await Promise.all(allShards(peers.map.shards.length).map(ask));
}

/** Returns `map` itself if the machines have these roles already. */
function withRoles(map: ClusterMap, voters: readonly number[]): ClusterMap {
  const machines = machinesOf(map);
  const ids = machines.filter(({ isLeaving }) => !isLeaving).map(({ id }) => id);
  const unknown = voters.find((id) => !ids.includes(id));
  if (unknown !== undefined) {
    const text = `there is no machine ${unknown} that stays; the machines are ${ids.join(', ')}`;
    throw new ClusterError('unknown_member', text);
  }
  const standbys = machines.map(({ id }) => id).filter((id) => !voters.includes(id));
  if (machines.every(({ id }) => isStandby(map, id) === standbys.includes(id))) return map;
  return withSwitchover(map, { version: (map.switchover?.version ?? 0) + 1, voters, standbys });
}

/** Before it begins, a switchover wants every new voter, and later only a quorum of them. */
async function checkReady(peers: ShardPeers, planned: ClusterMap, voters: readonly number[]) {
  const voterCount = Math.min(voters.length, planned.replicas);
  for (const [shard, { members }] of planned.shards.entries()) {
    const wanted = members.filter(({ id }) => voters.includes(machineOf(id)));
    if (wanted.length < voterCount) {
      const text = `shard ${shard} has ${wanted.length} of its ${voterCount} members on those machines; run "kiwi rebalance" first`;
      throw new ClusterError('refused', text);
    }
    const late = wanted.find(({ isVoter, health }) => !isVoter && health !== 'steady');
    if (late === undefined) continue;
    const state = late.health === 'up' ? 'is catching up' : 'does not answer';
    const text = `machine ${machineOf(late.id)} ${state} in shard ${shard}`;
    throw new ClusterError('change_in_progress', text);
  }
  const shortfalls = await Promise.all(
    voters.map((id) => rebalancingShortfall(peers, peers.map, id)),
  );
  const shortfall = shortfalls.find((one) => one !== null);
  if (shortfall !== undefined) throw new ClusterError('refused', shortfall);
}
