import { messageOf } from '@kiwi/kernel';
import { allShards, machineOf, machinesOf, processCountOf } from '@kiwi/sharding';
import type { Machine } from '@kiwi/sharding';
import type { LogFeature } from '@kiwi/state-machine';
import { describe } from '../describe.ts';
import { restartAdvice, restartedLayout } from '../capacity/machine-fit.ts';
import type { ShardPeers } from '../shard-peers.ts';

const feature: LogFeature = 'movingSlots';

/** What keeps a cluster from having `count` groups. Each text says what to do. */
export async function obstaclesOf(peers: ShardPeers, count: number): Promise<string[]> {
  const { map } = peers;
  // A plan follows the rules of shard 0, so every shard must be able to.
  const needed = await enabledFeaturesOf(peers, 0).catch(() => []);
  const ofMachines = machinesOf(map).map((one) => obstacleOfMachine(peers, one, count, needed));
  const found = (await Promise.all(ofMachines)).filter((text) => text !== null);
  // A shard's trouble most likely follows from that of a machine.
  if (found.length > 0) return found;
  const ofShards = allShards(map.shards.length).map((shard) => obstacleOfShard(peers, shard));
  return (await Promise.all(ofShards)).filter((text) => text !== null);
}

/** The log features that the leader of a shard has applied. @throws Error with the reason */
export async function enabledFeaturesOf(
  peers: ShardPeers,
  shard: number,
): Promise<readonly string[]> {
  const { memberId, enabledFeatures } = await peers.callLeader(shard, describe, null);
  if (memberId !== peers.recordOf(shard).leader) throw new Error('its leader has just changed');
  if (enabledFeatures === undefined) throw new Error('its leader does not serve yet');
  return enabledFeatures;
}

async function obstacleOfMachine(
  peers: ShardPeers,
  { id, isLeaving, processes: known }: Machine,
  count: number,
  needed: readonly string[],
): Promise<string | null> {
  const restart = `restart it with cluster.shards = ${Math.max(count, 2)}`;
  const answer = await peers.call({ machine: id, shard: 0 }, describe, null).catch(() => null);
  if (answer === null && known === 0) return `node ${id} runs without shards; ${restart}`;
  if (answer?.machine.id !== id) {
    const removal = `${isLeaving ? '' : `"kiwi remove ${id}" and `}"kiwi rebalance"`;
    return `machine ${id} does not answer; start it, or run ${removal}`;
  }
  if (!needed.every((one) => answer.logFeatures.includes(one)))
    return `machine ${id} runs an earlier release; upgrade it (docs/operating/upgrades.md)`;
  // Its own record may not have arrived by gossip yet.
  const processes = processCountOf(peers.merge(answer.map), peers.machine(id));
  if (processes >= count) return null;
  const layout = await restartedLayout(peers, id, count);
  const advice = `machine ${id} has cluster.shards = ${processes}; ${restart}`;
  return restartAdvice(advice, new Map(layout && [[`machine ${id}`, layout]]));
}

async function obstacleOfShard(peers: ShardPeers, shard: number): Promise<string | null> {
  const isUnknown = (member: number) =>
    !peers.map.machines.some(({ id }) => id === machineOf(member));
  const unknown = peers.recordOf(shard).members.find(({ id }) => isUnknown(id));
  if (unknown !== undefined)
    return `member ${unknown.id} of shard ${shard} is on no known machine; run "kiwi rebalance"`;
  try {
    if ((await enabledFeaturesOf(peers, shard)).includes(feature)) return null;
    return `shard ${shard} has not enabled the features of this release yet; try again`;
  } catch (error) {
    return `shard ${shard} cannot be used: ${messageOf(error)}; see "kiwi status", and try again`;
  }
}
