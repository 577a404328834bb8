import { machineOf } from '@kiwi/sharding';
import { unlessFailed } from '../cli-error.ts';
import { AdminClient } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import { findShards } from '../shards/shard-layout.ts';

/** Who belongs to a cluster, as one pod knows it. With shards, the members are machines. */
export interface Roster {
  /** It is empty if the pod is in no cluster. */
  readonly members: readonly { readonly id: number; readonly ordinal: number }[];
  readonly removed: readonly number[];
  readonly hasLeader: boolean;
}

export interface Answer extends Roster {
  readonly target: Target;
  readonly hasShards: boolean;
  /** The addresses of the members for their peers. */
  readonly addresses: readonly string[];
}

/**
 * The answers of the pods that give one. Those with a leader come first.
 * @param sibling a pod of the StatefulSet whose ordinals count
 */
export async function askPods(pods: readonly Target[], sibling = pods[0]): Promise<Answer[]> {
  const answers = await Promise.all(pods.map((one) => unlessFailed(ask(one, sibling ?? one))));
  const rank = ({ hasLeader, members }: Answer) =>
    2 * Number(hasLeader) + Math.sign(members.length);
  return answers.filter((one) => one !== null).sort((a, b) => rank(b) - rank(a));
}

async function ask(target: Target, sibling: Target): Promise<Answer> {
  const sharded = await findShards(target);
  const status = sharded?.asked ?? (await new AdminClient(target, 5_000).status());
  const { removed_ids: removed = [] } = status;
  const member = (id: number, address: string) => ({ id, ordinal: ordinalOf(address, sibling) });
  if (sharded === null) {
    const members = status.members.map(({ node_id, address }) => member(node_id, address));
    const addresses = status.members.map(({ address }) => address);
    const hasLeader = status.leader_id !== null;
    return { target, hasShards: false, addresses, members, removed, hasLeader };
  }
  const { machines, shards, removed_machines: gone = [] } = sharded.layout;
  const hasJoined = shards.some((shard) => shard.members.length > 0);
  const members = hasJoined ? machines.map(({ id, address }) => member(id, address)) : [];
  // Shard 0 also removes its members from machines that stay.
  const former = removed.map(machineOf).filter((id) => !members.some((one) => one.id === id));
  const hasLeader = typeof shards[0]?.leader === 'number';
  const addresses = machines.map(({ address }) => address);
  return { target, hasShards: true, addresses, members, removed: [...gone, ...former], hasLeader };
}

/** It is 2 for `kiwi-2.kiwi-members:7379`, and NaN for a host outside the sibling's StatefulSet. */
export function ordinalOf(address: string, sibling: Pick<Target, 'origin'>): number {
  const partsOf = (host: string) => /^([^.]*)-(\d+)\.([^.:]*)/.exec(host) ?? [];
  const own = partsOf(address);
  const other = partsOf(new URL(sibling.origin).host);
  return own[1] === other[1] && own[3] === other[3] ? Number(own[2]) : NaN;
}
