import { ClusterIdFile } from '@kiwi/data-directory';
import { idleIntervalMs } from '@kiwi/discovery';
import { ClusterSecrets, openCertificates } from '@kiwi/listener';
import type { Certificates } from '@kiwi/listener';
import { Announcements, OlderPeers, redialMaxMs, watchPeers } from '@kiwi/membership';
import type { PeerWatch } from '@kiwi/membership';
import { GrpcTransport, memberCredentials, messageBytesCeiling } from '@kiwi/raft-transport';
import type { NodeContext, Predecessor } from '../node-context.ts';

/** The longest request of the admin service has a few addresses. */
const adminRequestBytesMax = 64 * 1024;

export interface TransportComponents {
  readonly transport: GrpcTransport;
  /** Null without TLS. */
  readonly certificates: Certificates | null;
  readonly credentials: ReturnType<typeof memberCredentials>;
  readonly secrets: ClusterSecrets;
  readonly olderPeers: OlderPeers;
  readonly clusterId: ClusterIdFile;
  readonly peerWatch: PeerWatch;
  /** The address that clients are given for this node. */
  readonly announced: { readonly host: string; readonly port: number };
  readonly announcements: Announcements;
}

/** Creates the connections to the other members, and what the node learns over them. */
export async function assembleTransport(
  node: NodeContext,
  predecessor: Predecessor | null,
  listensTo: (peer: string) => boolean,
): Promise<TransportComponents> {
  const { configuration, world, logger, shard, nodeId, self, audit } = node;
  const { cluster, server } = configuration;
  const certificates =
    predecessor?.certificates ??
    (await openCertificates(configuration, logger.child({ component: 'tls' }), world));
  const ofMembers = configuration.tls.members ? certificates : null;
  const credentials = memberCredentials(ofMembers && (() => ofMembers.context));
  const transportLog = logger.child({ component: 'transport' });
  const secrets = await ClusterSecrets.open(cluster, transportLog, world);
  const olderPeers = predecessor?.olderPeers ?? (await OlderPeers.open(node));
  const clusterId = await ClusterIdFile.open(configuration.dataDirectory, world.disk);
  const transport = new GrpcTransport({
    grpc: world.network.grpc,
    clock: world.clock,
    random: world.random,
    randomBytes: world.random.bytes,
    credentials,
    clusterId: clusterId.id,
    secrets: (unprovenDialer) => {
      if (unprovenDialer !== undefined) olderPeers.dialedWithoutProof(unprovenDialer);
      return { ...secrets.current, isRequired: !olderPeers.excuses(unprovenDialer) };
    },
    // A standalone node has no secret to tell members by.
    accepts: (peer) =>
      cluster.enabled && listensTo(peer) && shard?.listensTo(Number(peer)) !== false,
    refuses: (peer): boolean => announcements.objections.has(peer),
    id: nodeId,
    address: self.address,
    logger: transportLog,
    reflection: server.grpcReflection,
    limits: { messageBytesMax: messageBytesCeiling, requestBytesMax: adminRequestBytesMax },
    timing: {
      pingIntervalMs: cluster.heartbeatIntervalMs,
      contactIntervalMs: idleIntervalMs(cluster),
      redialMaxMs,
    },
    busySigns: {
      busyTimeoutMs: cluster.busyTimeoutMs,
      ...(ofMembers !== null && { certificate: () => ofMembers.outgoing }),
    },
  });
  const peerWatch = watchPeers({ cluster, transport, clock: world.clock, audit });
  const announced = {
    host: cluster.announceHost === '' ? self.host : cluster.announceHost,
    port: cluster.announcePort === 0 ? server.port : cluster.announcePort,
  };
  const announcements: Announcements = new Announcements(transport, {
    own: shard === null ? { ...announced, size: node.size } : announced,
    holdsFeatures: cluster.finalizeUpgrades === 'manual',
    hasShards: (peer) => shard !== null && shard.peers.processCountOf(Number(peer)) > 0,
    onShardsExpected: () => node.lifecycle.dispatch({ type: 'shardsExpected' }),
    hadSecret: () => olderPeers.hadSecret,
    logger: transportLog,
  });
  // A successor keeps the ports of its process.
  announcements.replicaPort = predecessor?.announcements.replicaPort ?? 0;
  return {
    transport,
    certificates,
    credentials,
    secrets,
    olderPeers,
    clusterId,
    peerWatch,
    announced,
    announcements,
  };
}
