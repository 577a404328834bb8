import { memberOn, ownMachine } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { memberDirectory } from '@kiwi/data-directory';
import { generationOf, memberIdOn, processCountOf } from '@kiwi/sharding';
import type { ClusterMap, Machine } from '@kiwi/sharding';
import type { StartMessage } from '../process-messages.ts';

/** Names the empty member of a process that does not know yet which one it should have. */
export const waitingMember = 0;

/** Whether a member has been a node without shards. It keeps the first members that it had then. */
export function isAdoptedMember({ file, shard }: StartMessage, memberId: number): boolean {
  return file.isAdopted === true && shard === 0 && memberId === file.machine;
}

/** The configuration of a shard's member on this machine. To Raft, it is an ordinary node. */
export function memberConfiguration(
  start: StartMessage,
  map: ClusterMap,
  memberId: number,
): Configuration {
  const { configuration, shard } = start;
  const { server, cluster, dataDirectory } = configuration;
  const shifted = (port: number) => (port === 0 ? 0 : port + shard);
  const own = ownMachine(configuration);
  const self = { ...memberOn(own, shard), id: memberId || own.id };
  const hasGroup = memberId !== waitingMember && shard < map.shards.length;
  const all = (hasGroup ? machinesWithPort(map, shard) : []).map((machine) => {
    const configured = [own, ...cluster.members].find(({ id }) => id === machine.id);
    return memberOn(configured ?? machine, shard);
  });
  const others = all.filter(({ id }) => id !== own.id);
  const founderIds = foundersOf(start, map, memberId);
  const founders = all
    .filter(({ id }) => founderIds.includes(id))
    .map((one) => ({ ...one, id: memberIdOn(one.id, [], generationOf(memberId)) }));
  const isFounder = founders.some(({ id }) => id === memberId);
  const keepsMembers = cluster.enabled && isAdoptedMember(start, memberId);
  return {
    ...configuration,
    dataDirectory: memberDirectory(dataDirectory, shard, memberId),
    server: {
      ...server,
      port: shifted(server.port),
      raftPort: shifted(server.raftPort),
      adminPort: shifted(server.adminPort),
      clusterPort: { ...server.clusterPort, port: shifted(server.clusterPort.port) },
      replicaPort: { ...server.replicaPort, port: shifted(server.replicaPort.port) },
      unixSocket: shard === 0 ? server.unixSocket : '',
    },
    cluster: {
      ...cluster,
      enabled: true,
      nodeId: self.id,
      ...(!keepsMembers && {
        members: isFounder ? founders : [],
        joinsAs: isFounder ? null : self,
      }),
      // It never asks them to add it. It asks them whether it has lost data, or was removed.
      join: others.map(({ address }) => address),
      announcePort: shifted(cluster.announcePort),
    },
  };
}

/**
 * The port of a missing process may belong to another machine on the same host. But all founders
 * must name the same voters, and a member that still runs without shards has the port of shard 0.
 */
function machinesWithPort(map: ClusterMap, shard: number): Machine[] {
  const isFounder = (id: number) => map.shards[shard]?.founders?.includes(id) === true;
  return map.machines.filter(
    (one) => shard === 0 || shard < processCountOf(map, one) || isFounder(one.id),
  );
}

/** The machines of the first voters of a member's group. */
function foundersOf(start: StartMessage, map: ClusterMap, memberId: number): readonly number[] {
  const { file, shard } = start;
  if (isAdoptedMember(start, memberId)) return [file.machine];
  return map.shards[shard]?.founders ?? file.founders[shard] ?? [];
}
