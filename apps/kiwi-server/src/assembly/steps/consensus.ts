import type { Backup } from '@kiwi/backup';
import { CheckpointStore } from '@kiwi/checkpoint';
import { formatAddress } from '@kiwi/cluster-config';
import type { CheckpointConfiguration, Configuration } from '@kiwi/cluster-config';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { incarnationRepair, keepFirstMembers } from '@kiwi/data-directory';
import type { Founding } from '@kiwi/data-directory';
import { idleIntervalMs } from '@kiwi/discovery';
import { randomUuid, release } from '@kiwi/kernel';
import { Keyspace } from '@kiwi/keyspace';
import {
  Bootstrap,
  CheckpointTurns,
  followMembership,
  MemberSizes,
  refusesClients,
} from '@kiwi/membership';
import { logRaftEvents, PersistenceReport } from '@kiwi/node-status';
import { stateMemory } from '@kiwi/process-limits';
import { RaftNode } from '@kiwi/raft-core';
import type { Member, SnapshotOptions } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { Coordinator } from '@kiwi/coordinator';
import type { PeerChannel, CoordinatorOptions } from '@kiwi/coordinator';
import { nodeBackup } from '@kiwi/restore';
import { loadLua } from '@kiwi/scripting/node';
import { ScriptEngine } from '@kiwi/state-machine';
import type { NodeContext } from '../node-context.ts';
import type { TransportComponents } from './transport.ts';

/**
 * Maximum clock drift that lease reads tolerate, as documented for `read_mode`. Quartz clocks are
 * off by less than a thousandth.
 */
const maxClockDrift = 0.05;

/**
 * Time for a failover beyond the longest election time-out. A waiting command is answered within
 * this time after its own time-out.
 */
const failoverMs = 1_000;

/** A disk that holds its member up for as long as an election may take counts as slow. */
const slowDiskTimeoutMs = 2_000;

/** The levels of `redis.log`, from debug to warning. */
const scriptLogLevels = ['debug', 'debug', 'info', 'warn'] as const;

export interface ConsensusComponents {
  readonly keyspace: Keyspace;
  readonly coordinator: Coordinator;
  readonly raft: RaftNode;
  readonly firstMembers: readonly Member[];
  readonly sizes: MemberSizes;
  readonly bootstrap: Bootstrap;
  readonly persistence: PersistenceReport;
  /** Null without one. */
  readonly backup: Backup | null;
}

/** What consensus needs from the Redis server, which is assembled after it. */
interface RedisHooks {
  readonly commands: ConstructorParameters<typeof ScriptEngine>[0]['commands'];
  readonly server: CoordinatorOptions['server'];
  readonly logWritten: (ms: number) => void;
}

/** Creates the replicated data: the keyspace, Raft, checkpoints and the backup. */
export async function assembleConsensus(
  node: NodeContext,
  peers: TransportComponents,
  redis: RedisHooks,
): Promise<ConsensusComponents> {
  const { configuration, world, logger, data, shard, audit, metrics } = node;
  const keyspace = new Keyspace(world.random.bytes(4).readUInt32LE());
  const isLoading = (): boolean => persistence.loading !== null;
  const onSuperseded = incarnationRepair(data, world.random, logger, () =>
    node.lifecycle.dispatch({ type: 'repairPrepared' }),
  );
  const coordinator = createReplica(node, peers, redis, { keyspace, isLoading, onSuperseded });
  const { checkpoints, turns } = createCheckpoints(node, peers, keyspace, coordinator, () => raft);
  // With data on disk, checkpoints follow each other so closely that a backup could lose the log.
  let firstNeededIndex = (): number => Infinity;
  const snapshots = snapshotOptions(configuration.checkpoint, data, checkpoints, turns, () =>
    keyspace.disk === null ? Infinity : firstNeededIndex(),
  );
  const firstMembers = await firstMembersOf(node);
  const sizes = createSizes(node, peers, coordinator, () => raft);
  const bootstrap = new Bootstrap(node, peers.transport);
  const start = { members: firstMembers, snapshots, sizes, bootstrap };
  const raft: RaftNode = createRaft(node, peers, coordinator, start, (ms, entries, bytes) => {
    metrics.logWrite(ms, entries, bytes);
    redis.logWritten(ms);
    backup?.written(bytes);
  });
  logRaftEvents(raft, logger.child({ component: 'raft' }), audit);
  followMembership(raft, peers.peerWatch.monitor, audit);
  peers.announcements.follow(raft);
  bootstrap.follow(raft);
  coordinator.start(raft);
  const backup = await nodeBackup(
    configuration.backup,
    {
      raft,
      log: data.storage,
      checkpoints: data.checkpoints,
      cluster: coordinator.stateMachine.cluster,
      features: coordinator.stateMachine.features,
      lineage: coordinator.stateMachine.lineage,
      comparison: coordinator.comparison,
      onDamage: (error) => void checkpoints.heal(error),
    },
    shard,
    logger.child({ component: 'backup' }),
    world,
  );
  if (backup !== null) firstNeededIndex = () => backup.firstNeededIndex;
  const persistence = new PersistenceReport({
    raft,
    keyspace,
    store: checkpoints,
    files: data.checkpoints,
    measureLog: () => world.disk.bytesIn(data.logDirectory),
    clock: world.clock,
    backup,
    logger: logger.child({ component: 'checkpoint' }),
  });
  const ofMembers = { firstMembers, sizes, bootstrap };
  return { keyspace, coordinator, raft, ...ofMembers, persistence, backup };
}

function createReplica(
  node: NodeContext,
  { transport, announcements, clusterId }: TransportComponents,
  redis: RedisHooks,
  given: Pick<CoordinatorOptions, 'keyspace' | 'isLoading' | 'onSuperseded'>,
): Coordinator {
  const { configuration, world, logger, data, shard, metrics, memory } = node;
  const { cluster, server, raft: raftLimits } = configuration;
  const scriptLog = logger.child({ component: 'script' });
  const scripts = new ScriptEngine({
    lua: loadLua,
    shard: shard?.foundingShape ?? null,
    commands: redis.commands,
    onLog: (level, text) => scriptLog[scriptLogLevels[level] ?? 'info'](text),
  });
  const coordinator = new Coordinator({
    ...given,
    node: cluster.nodeId,
    incarnation: data.incarnation,
    serialsFrom: world.serialsFrom,
    commands: new CommandTable([...dataCommands, ...scripts.commands]),
    scripts,
    peers: peerChannel(transport),
    server: redis.server,
    abstains: () => refusesClients(node.lifecycle.state),
    logFeaturesOf: (member) => announcements.of(member)?.logFeatures ?? [],
    hold: {
      isManual: cluster.finalizeUpgrades === 'manual',
      heldBy: (member) => announcements.of(member)?.heldFeatures ?? [],
      isLifted: () => shard?.users.isFinalized === true,
      isFirstGroup: () => shard?.bootstrap.isFirstGroup ?? true,
    },
    ...(shard && { isAtStandby: (member: string) => shard.peers.isAtStandby(Number(member)) }),
    hasAnnounced: (member) => announcements.of(member) !== null,
    skipCommands: cluster.skipCommands,
    digestIntervalMs: cluster.digestIntervalMs,
    // A backup must know whose it is.
    ...((cluster.enabled || configuration.backup.target !== '') && {
      newClusterId: () => randomUuid(world.random),
    }),
    pinnedDatabases: cluster.pinnedDatabases,
    hasLeaseReads: server.readMode === 'lease',
    clock: world.clock,
    wallClock: world.clock.wallClock,
    random: world.random.next,
    atEndOfTurn: world.clock.atEndOfTurn,
    logger: logger.child({ component: 'replica' }),
    limits: {
      requestTimeoutMs: server.requestTimeoutMs,
      waitGraceMs: cluster.electionTimeoutMaxMs + failoverMs,
      batchBytesMax: raftLimits.entryBytesMax,
      unsentBytesMax: memory.unsentBytesMax,
    },
    observer: metrics,
  });
  coordinator.stateMachine.cluster.onKnown((id) => {
    transport.clusterId = id;
    clusterId.note(id).catch((error: unknown) => logger.error('cluster_id_not_saved', { error }));
  });
  return coordinator;
}

function createCheckpoints(
  { world, logger, data, memory, nodeId }: NodeContext,
  { transport }: TransportComponents,
  keyspace: Keyspace,
  coordinator: Coordinator,
  raft: () => RaftNode,
): { checkpoints: CheckpointStore; turns: CheckpointTurns } {
  const turns = new CheckpointTurns({
    id: nodeId,
    members: () => raft().membership.members,
    transport,
    clock: world.clock,
    isExempt: () => keyspace.disk !== null || coordinator.standbys.has(nodeId),
  });
  const checkpoints = new CheckpointStore({
    files: data.checkpoints,
    release,
    keyspace,
    stateMachine: coordinator.applier,
    now: world.clock.now,
    wallClock: world.clock.wallClock,
    nextTurn: () => new Promise((resolve) => world.clock.atEndOfTurn(resolve)),
    onReplaced: () => coordinator.stateReplaced(),
    memory: stateMemory(keyspace, memory, world.process.crash),
    pacing: { clock: world.clock, capacity: memory },
    onSaving: (ended) => void turns.take(ended),
    // Errors are reported by the event `snapshotFailed`.
    requestSave: () =>
      raft()
        .snapshot({ evenIfCurrent: true })
        .catch(() => undefined),
    logger: logger.child({ component: 'checkpoint' }),
  });
  return { checkpoints, turns };
}

function createSizes(
  { nodeId, size, logger }: NodeContext,
  { announcements, peerWatch }: TransportComponents,
  { memory }: Coordinator,
  raft: () => RaftNode,
): MemberSizes {
  const isLiveVoter = ({ id, role }: Member) =>
    role === 'voter' && peerWatch.monitor.health(id)?.state !== 'failed';
  const liveVoters = () =>
    raft()
      .membership.members.filter(isLiveVoter)
      .map(({ id }) => id);
  return new MemberSizes({ nodeId, size, memory, announcements, liveVoters, logger });
}

function createRaft(
  context: NodeContext,
  { transport }: TransportComponents,
  coordinator: Coordinator,
  start: Pick<ConsensusComponents, 'sizes' | 'bootstrap'> & {
    members: readonly Member[];
    snapshots: SnapshotOptions;
  },
  onWrite: (ms: number, entries: number, bytes: number) => void,
): RaftNode {
  const { configuration, world, data, nodeId } = context;
  const { cluster, server, raft: raftLimits } = configuration;
  const { members, snapshots, sizes, bootstrap } = start;
  return new RaftNode({
    id: nodeId,
    members,
    storage: data.storage,
    ...bootstrap.raftOptions,
    transport,
    clock: world.clock,
    random: world.random,
    stateMachine: coordinator.applier,
    snapshots,
    heartbeatIntervalMs: cluster.heartbeatIntervalMs,
    idleHeartbeatIntervalMs: idleIntervalMs(cluster),
    electionTimeoutMinMs: cluster.electionTimeoutMinMs,
    electionTimeoutMaxMs: cluster.electionTimeoutMaxMs,
    busyTimeoutMs: cluster.busyTimeoutMs,
    slowDiskTimeoutMs,
    leaseReads: server.readMode === 'lease' ? { maxClockDrift } : null,
    trailingPeers: raftLimits.trailingPeers,
    // Reads would wait for the followers' writes, which is the round trip that a lease saves.
    followerCommit: server.readMode !== 'lease',
    limits: {
      inflightBytesMax: raftLimits.inflightBytesMax,
      uncommittedBytesMax: raftLimits.uncommittedBytesMax,
    },
    readStamp: () => coordinator.readStamp(),
    isFitToLead: (member) => coordinator.flow.hasCaughtUp(member),
    isFitToVote: (id) => sizes.isFitToVote(id) && !coordinator.comparison.isOutvoted(id),
    onWrite,
  });
}

async function firstMembersOf(context: NodeContext): Promise<readonly Member[]> {
  const { configuration, world, data, founding, shard } = context;
  if (data.origin === 'cleared') return [];
  const configured = configuredMembers(configuration, founding);
  // With shards, they come from the file of the machine, unless the member began without shards.
  if (!configuration.cluster.enabled || shard?.member.isAdopted === false) return configured;
  return keepFirstMembers(configuration.dataDirectory, configured, data.isNew, world.disk);
}

/** Empty for a node that joins a cluster, because the cluster tells it the members. */
function configuredMembers(configuration: Configuration, founding: Founding): readonly Member[] {
  const { enabled, nodeId, members, joinsAs } = configuration.cluster;
  if (joinsAs !== null) {
    const { id, address } = joinsAs;
    return founding.isFounder ? [{ id: String(id), address, role: 'voter' }] : [];
  }
  if (!enabled) {
    const { binding, port } = configuration.server;
    return [{ id: String(nodeId), address: formatAddress(binding, port), role: 'voter' }];
  }
  return members.map(({ id, address }) => ({ id: String(id), address, role: 'voter' }));
}

/** Adapts the transport's application messages to the replica. */
function peerChannel(transport: GrpcTransport): PeerChannel {
  return {
    send: (to, kind, payload) => transport.sendPeer(to, kind, payload),
    onMessage: (handler) => void transport.onPeerMessage(handler),
    onConnected: (handler) =>
      void transport.onPeerState((peer, state) => {
        if (state === 'connected') handler(peer);
      }),
  };
}

/** Tells Raft when to create checkpoints, and how to send them. */
function snapshotOptions(
  { logBytes, trailingBytes, intervalMs, sendBytesPerSecond }: CheckpointConfiguration,
  data: NodeContext['data'],
  store: CheckpointStore,
  turns: CheckpointTurns,
  firstNeededIndex: () => number,
): SnapshotOptions {
  return {
    store,
    // Count a large command when it has run rather than during its upload, so that no checkpoint
    // starts halfway.
    logBytes: () => store.schedule.logBytes(logBytes) + store.uploadBytes,
    replayMs: (bytes) => store.schedule.replayMs(bytes, logBytes),
    isDue: () => store.schedule.isDue,
    mayBegin: (dueForMs) => turns.mayBegin(dueForMs),
    trailingBytes: Math.min(trailingBytes, data.reserve?.slackBytes ?? Infinity),
    firstNeededIndex,
    intervalMs: intervalMs === 0 ? null : intervalMs,
    sendBytesPerSecondMax: sendBytesPerSecond,
  };
}
