import { memberOn, ownMachine } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { memberDirectory } from '@kiwi/data-directory';
import type { ClusterMap } from '@kiwi/sharding';
import type { StartMessage } from './process-messages.ts';

/** The configuration of a shard's member on this machine. To Raft, it is an ordinary node. */
export function memberConfiguration(
  { configuration, shard, file }: StartMessage,
  map: ClusterMap,
  memberId: number,
): Configuration {
  const { server, cluster, dataDirectory } = configuration;
  const shifted = (port: number) => (port === 0 ? 0 : port + shard);
  const own = ownMachine(configuration);
  const all = map.machines.map((machine) => {
    const configured = [own, ...cluster.members].find(({ id }) => id === machine.id);
    return memberOn(configured ?? machine, shard);
  });
  const founders = all.filter(({ id }) => file.founders[shard]?.includes(id));
  const isFounder = founders.some(({ id }) => id === memberId);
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
      nodeId: memberId,
      members: isFounder ? founders : [],
      joinsAs: isFounder ? null : { ...memberOn(own, shard), id: memberId },
      // It never asks them to add it. It asks them whether it has lost data, or was removed.
      join: all.filter(({ id }) => id !== own.id).map(({ address }) => address),
      announcePort: shifted(cluster.announcePort),
    },
  };
}
