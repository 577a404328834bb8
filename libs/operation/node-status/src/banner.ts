import { formatAddress, reachableHost } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { release } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';

/**
 * The notices of the configuration, followed by three lines that say what is served and how to
 * connect.
 */
export function startupLines(configuration: Configuration, port: number): readonly string[] {
  const { server, cluster, dataDirectory, notices } = configuration;
  const what = cluster.enabled
    ? cluster.joinsAs === null
      ? `node ${cluster.nodeId} of ${cluster.members.length}`
      : `node ${cluster.nodeId} of the cluster it joins`
    : 'a standalone node';
  const { binding } = server;
  const reachable = reachableHost(binding);
  const address = formatAddress(reachable, port);
  const own = (host: string, ownPort: number) => formatAddress(reachableHost(host), ownPort);
  const host = reachable === '127.0.0.1' ? '' : `-h ${reachable} `;
  const httpAddress =
    server.adminPort === 0 ? address : own(server.adminBinding || binding, server.adminPort);
  const grpcAddress =
    server.raftPort === 0 ? address : own(server.raftBinding || binding, server.raftPort);
  const isShared = server.adminPort === 0 && server.raftPort === 0;
  const protocols = isShared
    ? 'Redis (RESP2 and RESP3), gRPC and HTTP on one port'
    : `Redis (RESP2 and RESP3); gRPC on ${grpcAddress}, HTTP on ${httpAddress}`;
  const durability = `Every write is in the Raft log, fsynced on a majority, before it is answered. Data: ${dataDirectory}`;
  if (!server.tcp) {
    const serves = `Kiwi ${release} serves ${what} on the Unix socket ${server.unixSocket}.`;
    return [...notices, serves, durability, `Connect: redis-cli -s ${server.unixSocket}`];
  }
  const { clients, plainGrpc } = configuration.tls;
  const grpcurl = `grpcurl ${plainGrpc && clients !== 'required' ? '-plaintext ' : ''}${grpcAddress} list`;
  const ways =
    clients === 'required'
      ? `redis-cli --tls ${host}-p ${port} | browser https://${httpAddress}/ | ${grpcurl}`
      : `redis-cli ${host}-p ${port} | browser http://${httpAddress}/ | ${grpcurl}`;
  return [
    ...notices,
    `Kiwi ${release} serves ${what} on ${formatAddress(binding, port)}: ${protocols}.`,
    durability,
    `Connect: ${ways}`,
  ];
}

/** Says where a machine with shards serves cluster clients. */
export function reportClusterPorts({ server, cluster }: Configuration, logger: Logger): void {
  const { port, isAutomatic } = server.clusterPort;
  if (port !== 0) {
    logger.info(`Cluster clients are sent to the ports ${port} to ${port + cluster.shards - 1}.`);
  } else if (isAutomatic && server.mode === 'proxy' && cluster.shards > 1) {
    logger.warn(
      'This machine has no ports for cluster clients, so SCAN, KEYS and DBSIZE show them each key ' +
        'once per shard. Set server.cluster_port on every machine to a port that they can reach, ' +
        'or to 0 if you have no cluster clients (docs/using/clients.md).',
    );
  }
}
