import type { NodeComponents } from '@kiwi/kiwi-server/processes';
import { allShards, machineOf } from '@kiwi/sharding';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';

function membersOf({ cluster }: Stage, shard: number): NodeComponents[] {
  return cluster.processes.flatMap((one) => (one.shard === shard && one.server?.components) || []);
}

/** Names a shard that might lack a quorum of recorded directories without this machine's. */
export function withoutQuorumAfterLoss(stage: Stage, { id }: Machine): string | null {
  const { cluster } = stage;
  const isLeaving = ({ shard }: NodeComponents) =>
    shard?.map.machines.some((one) => one.id === id && one.isLeaving);
  // Its emptied directory would ask to be added again.
  if (membersOf(stage, 0).some(isLeaving)) return 'the machine is leaving';
  for (const shard of allShards(cluster.groups)) {
    const known = membersOf(stage, shard).filter(({ raft }) => raft.status.lastIndex > 0);
    // A new group of a resharding has no data yet, and waits for all its founders.
    const mapped = cluster.leaderOf(0)?.server?.components.shard?.map.shards[shard];
    if (known.length === 0 && mapped?.term !== 0) return `no member of shard ${shard} runs`;
    for (const { raft } of known) {
      const { members, outgoing, directories } = raft.membership;
      const stays = (member: string) =>
        machineOf(Number(member)) !== id && directories?.records.some((it) => it.member === member);
      const voters = members.filter(({ role }) => role === 'voter').map((member) => member.id);
      const lacks = (half: readonly string[]) => 2 * half.filter(stays).length <= half.length;
      if (lacks(voters) || (outgoing.length > 0 && lacks(outgoing))) return `shard ${shard}`;
    }
  }
  return null;
}

/** Says which member of these machines does not count with its present directory yet, or null. */
export function unrecorded(stage: Stage, machines: readonly Machine[]): string | null {
  const { cluster } = stage;
  const present = machines.filter((one) => cluster.machines.includes(one));
  for (const shard of allShards(cluster.groups)) {
    const status = cluster.leaderOf(shard)?.server?.components.raft.status;
    if (status === undefined) return `shard ${shard} has no leader`;
    const { members, outgoing, directories } = status.membership;
    if (outgoing.length > 0 || status.isMembershipPending) return `shard ${shard} is changing`;
    for (const { id, promote } of members) {
      const machine = present.find((one) => one.id === machineOf(Number(id)));
      if (machine === undefined) continue;
      const own = machine.processes.find((one) => one.shard === shard)?.server?.components;
      const record = directories?.records.find(({ member }) => member === id);
      const name = `member ${id} of shard ${shard}`;
      if (own?.raft.status.id !== id) return `${name} does not run`;
      const { directory } = own.bootstrap.status;
      if (members.length > 1 && record?.directory !== directory?.id)
        return `${name} has a directory that is not recorded`;
      const isBehind = own.raft.status.lastIndex < Math.max(1, record?.heldIndex ?? 0);
      if (promote === true || isBehind || own.rebuild.status.rebuild)
        return `${name} is not rebuilt`;
    }
  }
  return null;
}
