import { join, resolve } from 'node:path';
import { BacklogFile, dataFiles, protectAfterRollback } from '@kiwi/data-directory';
import { aclFile, algorithmsOf, clientAudit, redisDial } from '@kiwi/listener';
import { clusterControl } from '@kiwi/membership';
import { FullSyncFiles } from '@kiwi/migration';
import { raftParameters, RedisNodeView } from '@kiwi/node-status';
import { diskSettings } from '@kiwi/process-limits';
import { UpstreamLink } from '@kiwi/redis-following';
import { searchExtension } from '@kiwi/redis-search';
import { RedisServer } from '@kiwi/redis-server';
import type { PubSubPeers, ServerSettings } from '@kiwi/redis-server';
import type { Compactor } from '@kiwi/runs';
import { openMixedCalls } from '@kiwi/shard-node';
import type { MixedCalls } from '@kiwi/shard-node';
import { threadCompactor } from '../../compaction/thread-compactor.ts';
import type { NodeContext, Predecessor } from '../node-context.ts';
import { RewritableConfig } from '../rewritable-config.ts';
import { serverSettings } from '../server-settings.ts';
import type { ConsensusComponents } from './consensus.ts';
import type { MembershipComponents } from './membership.ts';
import type { TransportComponents } from './transport.ts';

export interface RedisComponents {
  readonly redis: RedisServer;
  /** Whether the node writes a checkpoint when it stops. SHUTDOWN may say otherwise. */
  readonly shutdown: { readonly save: boolean };
  readonly backlogFile: BacklogFile;
  readonly fullSyncs: FullSyncFiles;
  readonly mixedCalls: MixedCalls;
  /** Null in a world without threads. */
  readonly compactor: Compactor | null;
}

/** Creates the server for Redis clients. */
export async function assembleRedis(
  node: NodeContext,
  predecessor: Predecessor | null,
  peers: TransportComponents,
  consensus: ConsensusComponents,
  membership: MembershipComponents,
): Promise<RedisComponents> {
  const { configuration, world, logger, shard, audit, memory } = node;
  const { certificates } = peers;
  const { cluster, machineDirectory } = configuration;
  const { keyspace, coordinator, persistence } = consensus;
  const shutdown = { save: true };
  const scratchPath = join(configuration.dataDirectory, dataFiles.scratch);
  const openScratch = world.disk.openScratch?.bind(world.disk, scratchPath) ?? null;
  const fullSyncs = await FullSyncFiles.open({
    dataDirectory: configuration.dataDirectory,
    save: () => persistence.save(),
    disk: world.disk,
    clock: world.clock,
    program: world.process.program,
    heapBytes: world.process.configuredHeapBytes,
  });
  const backlogFile = new BacklogFile(configuration.dataDirectory, world.disk);
  const settings = await settingsOf(node, predecessor);
  const mixedCalls = predecessor?.mixedCalls ?? (await openMixedCalls(node));
  const compactor = world.startThread && threadCompactor(world.startThread, world.clock, logger);
  const links = linksOf(peers);
  const recordOf = (name: string) => aclFile(world.disk, resolve(machineDirectory, name));
  const redis = new RedisServer({
    watches: mixedCalls,
    shards: shard,
    predecessor: predecessor?.redis.context ?? null,
    pubSubPeers: links,
    memberLinks: links,
    hasClusterWideIds: configuration.cluster.enabled,
    coordinator,
    keyspace,
    settings,
    memoryCapacity: memory,
    diskSettingsOf: (otherBytes) => ({
      ...diskSettings(settings.storageMemoryBytes, memory, shard, otherBytes),
      limits: world.runLimits ?? {},
      compactor,
      openScratch,
    }),
    ...(settings.configFile !== '' && {
      configFile: new RewritableConfig(
        settings.configFile,
        world.process.env,
        world.process.argv,
        world.disk,
      ),
    }),
    persistence,
    fullSync: (...request) => fullSyncs.create(...request),
    savedBacklog: await backlogFile.load(),
    onShutdown: ({ save }) => {
      shutdown.save = save;
      node.lifecycle.dispatch({ type: 'shutdownRequested' });
    },
    node: nodeView(node, peers, consensus, membership),
    logger: logger.child({ component: 'redis' }),
    clock: world.clock,
    random: world.random,
    process: world.processView,
    serialsFrom: world.serialsFrom,
    ...(settings.aclFile !== '' && { userFile: aclFile(world.disk, settings.aclFile) }),
    usersRecord: recordOf(dataFiles.configuredUsers),
    parametersRecord: recordOf(dataFiles.configuredParameters),
    passwordRecord: recordOf(dataFiles.configuredPassword),
    lacksSecret: cluster.enabled && cluster.secret === '' && cluster.secretFile === '',
    extension: searchExtension({ pace: world.searchPace }),
    followerFor: (context) =>
      new UpstreamLink({
        ...context,
        logger: context.logger.child({ component: 'following' }),
        dial: redisDial(world.network),
        spoolDisk: openScratch && {
          openScratch,
          space: () => world.disk.space(configuration.dataDirectory),
        },
        tls: () => certificates?.outgoing ?? algorithmsOf(configuration.tls),
      }),
    audit: clientAudit(audit, world.clock.now),
  });
  coordinator.memory.watchHeap(world.process);
  return { redis, shutdown, backlogFile, fullSyncs, mixedCalls, compactor };
}

async function settingsOf(
  node: NodeContext,
  predecessor: Predecessor | null,
): Promise<ServerSettings> {
  const { configuration, world, shard } = node;
  if (shard === null) await protectAfterRollback(configuration.dataDirectory, world.disk);
  const settings =
    predecessor?.redis.context.settings ??
    serverSettings(configuration, world.process.openFilesLimit);
  // The successor of a member has another directory.
  return Object.assign(settings, { dataDirectory: resolve(configuration.dataDirectory) });
}

function nodeView(
  { configuration, world, nodeId, self, lifecycle }: NodeContext,
  { transport, peerWatch, announced, announcements }: TransportComponents,
  { raft, coordinator }: ConsensusComponents,
  { view, control, joiner }: MembershipComponents,
): RedisNodeView {
  return new RedisNodeView({
    nodeId,
    clock: world.clock,
    random: world.random,
    raft,
    view,
    lifecycle,
    standbys: coordinator.standbys,
    health: peerWatch.monitor,
    cluster: clusterControl(control, joiner),
    raftParameters: raftParameters(configuration, self.address),
    announced,
    announcements,
    transport,
  });
}

/** Adapts the transport's application messages. */
function linksOf({ transport }: TransportComponents): PubSubPeers {
  return {
    get ids() {
      return transport.status.peers.map(({ id }) => id);
    },
    send: (to, kind, payload) => transport.sendPeer(to, kind, payload),
    onMessage: (handler) => void transport.onPeerMessage(handler),
    onLink: (handler) =>
      void transport.onPeerState((peer, state) => handler(peer, state === 'connected')),
  };
}
