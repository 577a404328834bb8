import { randomInt, randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { adminService, ClusterAdmin, createAdminApi, GrpcRemoteNodes } from '@kiwi/admin-api';
import type { AdminApi, AdminPort } from '@kiwi/admin-api';
import type { Backup } from '@kiwi/backup';
import { CheckpointStore } from '@kiwi/checkpoint';
import { otherAddresses, ownMember } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Console } from '@kiwi/console';
import { BacklogFile, ClusterIdFile, isProtected, LastAddress } from '@kiwi/data-directory';
import type { Founding, NodeData } from '@kiwi/data-directory';
import { StaticDiscovery } from '@kiwi/discovery';
import { release } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { Keyspace } from '@kiwi/keyspace';
import {
  AclFile,
  algorithmsOf,
  basicAuthorization,
  Certificates,
  ClusterSecrets,
  Exposure,
  FailedLogins,
  isMemberProof,
  memberProof,
  UserAccess,
} from '@kiwi/listener';
import {
  adminDefinition,
  Announcements,
  clusterControl,
  ClusterJoiner,
  ClusterView,
  followMembership,
  ReturningMember,
  watchPeers,
} from '@kiwi/membership';
import type { PeerWatch } from '@kiwi/membership';
import { FullSyncFiles } from '@kiwi/migration';
import {
  AdminView,
  auditRecovery,
  ConsoleView,
  logRaftEvents,
  PersistenceReport,
  raftParameters,
  RedisNodeView,
  ServerMetrics,
} from '@kiwi/node-status';
import { AuditLog, KiwiMetrics } from '@kiwi/observability';
import { memoryCapacity, memoryFacts, shardCapacity, stateMemory } from '@kiwi/process-limits';
import { RaftNode, systemClock } from '@kiwi/raft-core';
import type { Member } from '@kiwi/raft-core';
import { GrpcTransport, memberCredentials, messageBytesCeiling } from '@kiwi/raft-transport';
import { RedisServer } from '@kiwi/redis-server';
import { Replica } from '@kiwi/replica';
import { nodeBackup } from '@kiwi/restore';
import { loadLua } from '@kiwi/scripting/node';
import { shardRoutes } from '@kiwi/shard-node';
import type { ShardNode } from '@kiwi/shard-node';
import { logFeatures, logFeaturesOfShards, ScriptEngine } from '@kiwi/state-machine';
import { peerChannel } from './peer-channel.ts';
import { pubSubPeers } from './pubsub-peers.ts';
import { RewritableConfig } from './rewritable-config.ts';
import { serverSettings } from './server-settings.ts';
import { ShutdownRequest } from './shutdown-request.ts';
import { snapshotOptions } from './snapshot-options.ts';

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

/** The longest request of the admin service has a few addresses. */
const adminRequestBytesMax = 64 * 1024;

/** The levels of `redis.log`, from debug to warning. */
const scriptLogLevels = ['debug', 'debug', 'info', 'warn'] as const;

/** The parts of a node. */
export interface NodeParts {
  readonly raft: RaftNode;
  readonly replica: Replica;
  readonly redis: RedisServer;
  readonly admin: AdminApi;
  readonly console: Console;
  readonly transport: GrpcTransport;
  /** Null without TLS. */
  readonly certificates: Certificates | null;
  readonly secrets: ClusterSecrets;
  readonly persistence: PersistenceReport;
  /** Null without one. */
  readonly backup: Backup | null;
  readonly shutdown: ShutdownRequest;
  readonly peerWatch: PeerWatch;
  readonly joiner: ClusterJoiner;
  readonly returning: ReturningMember;
  readonly audit: AuditLog;
  readonly backlogFile: BacklogFile;
  /** Null in a cluster with one shard. */
  readonly shard: ShardNode | null;
}

/**
 * Creates and connects the parts of a node, without starting them.
 * @param predecessor the parts whose clients these take over, or null
 */
export async function assemble(
  configuration: Configuration,
  data: NodeData,
  founding: Founding,
  logger: Logger,
  shard: ShardNode | null,
  predecessor: NodeParts | null,
): Promise<NodeParts> {
  const { cluster, server, raft: raftLimits } = configuration;
  const nodeId = String(cluster.nodeId);
  const self = ownMember(configuration);
  const { address } = self;
  const audit = new AuditLog(logger);
  const failedLogins = new FailedLogins(audit, () => systemClock.now());
  const metrics = new ServerMetrics();
  const shutdown = new ShutdownRequest();
  const memory =
    shard === null ? memoryCapacity(memoryFacts()) : shardCapacity(memoryFacts(), shard);
  const keyspace = new Keyspace(randomInt(2 ** 32));

  const certificates =
    predecessor?.certificates ??
    (configuration.tls.certificate === ''
      ? null
      : await Certificates.open(configuration.tls, logger.child({ component: 'tls' })));
  const ofMembers = configuration.tls.members ? certificates : null;
  const credentials = memberCredentials(ofMembers && (() => ofMembers.context));
  const secrets = await ClusterSecrets.open(cluster, logger.child({ component: 'transport' }));
  const clusterId = await ClusterIdFile.open(configuration.dataDirectory);
  const transport = new GrpcTransport({
    credentials,
    clusterId: clusterId.id,
    secrets: () => secrets.current,
    accepts: (peer) => raft.listensTo(peer) && shard?.listensTo(Number(peer)) !== false,
    id: nodeId,
    address,
    logger: logger.child({ component: 'transport' }),
    reflection: server.grpcReflection,
    limits: { messageBytesMax: messageBytesCeiling, requestBytesMax: adminRequestBytesMax },
    timing: { pingIntervalMs: cluster.heartbeatIntervalMs },
    busySigns: {
      busyTimeoutMs: cluster.busyTimeoutMs,
      ...(ofMembers !== null && { certificate: () => ofMembers.outgoing }),
    },
  });
  const peerWatch = watchPeers({
    cluster,
    transport,
    clock: systemClock,
    audit,
  });
  const health = peerWatch.monitor;
  const announced = {
    host: cluster.announceHost === '' ? self.host : cluster.announceHost,
    port: cluster.announcePort === 0 ? server.port : cluster.announcePort,
  };
  const announcements = new Announcements(
    transport,
    announced,
    shard === null ? [] : logFeaturesOfShards,
  );
  const scriptLog = logger.child({ component: 'script' });
  const scripts = new ScriptEngine({
    lua: loadLua,
    shard,
    commands: () => redis.context.commands.table,
    onLog: (level, text) => scriptLog[scriptLogLevels[level] ?? 'info'](text),
  });
  const replica = new Replica({
    node: cluster.nodeId,
    incarnation: data.incarnation,
    keyspace,
    commands: new CommandTable([...dataCommands, ...scripts.commands]),
    scripts,
    peers: peerChannel(transport),
    logFeaturesOf: (member) => announcements.logFeaturesOf(member),
    hasAnnounced: (member) => announcements.of(member) !== null,
    skipCommands: cluster.skipCommands,
    // A backup must know whose it is.
    ...((cluster.enabled || configuration.backup.target !== '') && { newClusterId: randomUUID }),
    clock: systemClock,
    wallClock: Date.now,
    random: Math.random,
    atEndOfTurn: (task) => void setImmediate(task),
    logger: logger.child({ component: 'replica' }),
    limits: {
      requestTimeoutMs: server.requestTimeoutMs,
      waitGraceMs: cluster.electionTimeoutMaxMs + failoverMs,
      batchBytesMax: raftLimits.entryBytesMax,
      unsentBytesMax: memory.unsentBytesMax,
    },
    observer: metrics,
  });
  replica.stateMachine.cluster.onKnown = (id) => {
    transport.clusterId = id;
    clusterId.note(id).catch((error: unknown) => logger.error('cluster_id_not_saved', { error }));
  };
  const checkpoints = new CheckpointStore({
    files: data.checkpoints,
    release,
    keyspace,
    stateMachine: replica.stateMachine,
    now: () => systemClock.now(),
    wallClock: Date.now,
    nextTurn: () => new Promise((resolve) => setImmediate(resolve)),
    onReplaced: () => replica.stateReplaced(),
    memory: stateMemory(keyspace, memory),
    // Errors are reported by the event `snapshotFailed`.
    onDamaged: () => void raft.snapshot({ evenIfCurrent: true }).catch(() => undefined),
    logger: logger.child({ component: 'checkpoint' }),
  });
  const raft = new RaftNode({
    id: nodeId,
    members: data.isBeginningAnew ? [] : await firstMembers(configuration, founding),
    storage: data.storage,
    transport,
    stateMachine: replica.stateMachine,
    snapshots: snapshotOptions(configuration.checkpoint, checkpoints, data.checkpoints),
    heartbeatIntervalMs: cluster.heartbeatIntervalMs,
    electionTimeoutMinMs: cluster.electionTimeoutMinMs,
    electionTimeoutMaxMs: cluster.electionTimeoutMaxMs,
    busyTimeoutMs: cluster.busyTimeoutMs,
    leaseReads: server.readMode === 'lease' ? { maxClockDrift } : null,
    trailingPeers: raftLimits.trailingPeers,
    limits: {
      inflightBytesMax: raftLimits.inflightBytesMax,
      uncommittedBytesMax: raftLimits.uncommittedBytesMax,
    },
    readStamp: () => replica.readStamp(),
    onWrite: (ms, entries, bytes) => {
      metrics.logWrite(ms, entries, bytes);
      redis.logWritten(ms);
      backup?.written(bytes);
    },
  });
  logRaftEvents(raft, logger.child({ component: 'raft' }), audit);
  followMembership(raft, health, audit);
  if (data.isBeginningAnew) auditRecovery(raft, audit);
  replica.start(raft);
  const backup = nodeBackup(
    configuration.backup,
    {
      raft,
      log: data.storage,
      checkpoints: data.checkpoints,
      cluster: replica.stateMachine.cluster,
    },
    shard,
    logger.child({ component: 'backup' }),
  );
  const persistence = new PersistenceReport({
    raft,
    keyspace,
    store: checkpoints,
    files: data.checkpoints,
    logDirectory: data.logDirectory,
    backup,
    logger: logger.child({ component: 'checkpoint' }),
  });

  const adminMethods = adminDefinition();
  const remote = new GrpcRemoteNodes(adminMethods, {
    credentials,
    authorization: () => basicAuthorization(redis.context.settings.requirepass),
    memberProof: () => memberProof(secrets.current.accepted, Date.now()),
  });
  const clusterAdmin = new ClusterAdmin({
    consensus: raft,
    remote,
    found: () => founding.found(raft),
    enabledFeatures: () => replica.stateMachine.features.list(),
  });
  const control: AdminPort['cluster'] = {
    execute: (request) =>
      shard?.admin.execute(request, clusterAdmin) ?? clusterAdmin.execute(request),
  };
  const view = new ClusterView(raft, self);
  const joiner = new ClusterJoiner({
    raft,
    remote,
    self,
    logger: logger.child({ component: 'join' }),
  });

  const lastAddress = await LastAddress.open(configuration.dataDirectory);
  if (data.isNew) await lastAddress.note(address);
  const returning = new ReturningMember({
    raft,
    remote,
    view,
    lastAddress,
    transport,
    seeds: () => [...otherAddresses(configuration), ...(shard?.otherAddresses ?? [])],
    logger: logger.child({ component: 'join' }),
  });

  const fullSyncs = await FullSyncFiles.open({
    dataDirectory: configuration.dataDirectory,
    save: () => persistence.save(),
  });
  const backlogFile = new BacklogFile(configuration.dataDirectory);
  const isNew = shard !== null || (data.isNew && !data.isBeginningAnew);
  const protectedMode = await isProtected(configuration, isNew);
  const settings =
    predecessor?.redis.context.settings ??
    Object.assign(serverSettings(configuration), { protectedMode });
  // The successor of a member has another directory.
  Object.assign(settings, { dataDirectory: resolve(configuration.dataDirectory) });
  const redis = new RedisServer({
    shards: shard,
    predecessor: predecessor?.redis.context ?? null,
    pubSubPeers: pubSubPeers(transport),
    replica,
    keyspace,
    settings,
    memoryCapacity: memory,
    ...(settings.configFile !== '' && {
      configFile: new RewritableConfig(settings.configFile, process.env, process.argv.slice(2)),
    }),
    persistence,
    fullSync: (isUrgent) => fullSyncs.create(isUrgent),
    savedBacklog: await backlogFile.load(),
    onShutdown: ({ save }) => shutdown.request(save),
    node: new RedisNodeView({
      nodeId,
      raft,
      view,
      health,
      cluster: clusterControl(control, joiner),
      raftParameters: raftParameters(configuration, address),
      announced,
      announcements,
      transport,
    }),
    logger: logger.child({ component: 'redis' }),
    wallClock: Date.now,
    ...(settings.aclFile !== '' && { userFile: new AclFile(settings.aclFile) }),
    usersRecord: new AclFile(resolve(configuration.machineDirectory, 'configured-users')),
    sourceTls: () => certificates?.outgoing ?? algorithmsOf(configuration.tls),
    onAuthenticationFailed: (client, user) => failedLogins.record(client, user),
  });
  metrics.attach({
    raft,
    server: redis,
    health,
    persistence,
    clocks: replica.clocks,
    exposure: new Exposure(configuration, redis.context, secrets, certificates),
    dataDirectory: configuration.dataDirectory,
  });
  const adminView = new AdminView({
    nodeId: cluster.nodeId,
    clustered: cluster.enabled,
    raft,
    view,
    cluster: control,
    shard,
    health,
    persistence,
    backup,
    metrics: new KiwiMetrics({
      source: metrics,
      version: release,
      labels: shard === null ? {} : { shard: shard.index },
    }),
    clocks: replica.clocks,
    areWritesStuck: () => replica.areWritesStuck,
    joinRefusal: () => joiner.refusal,
  });
  transport.server.followReadiness(async () => (await adminView.ready()).ok);
  const access = new UserAccess({
    context: redis.context,
    publicMetrics: server.publicMetrics,
    isMember: (proof) => isMemberProof(proof, secrets.current.accepted, Date.now()),
  });
  transport.server.addService(
    adminMethods,
    adminService({
      port: adminView,
      access,
      logFeatures,
      executeHere: (request) => clusterAdmin.executeHere(request),
    }),
  );
  const console = new Console(
    new ConsoleView({
      nodeId: cluster.nodeId,
      admin: adminView,
      metrics,
      redis,
      transport,
      access,
    }),
    Date.now,
  );
  audit.onRecord = (name, fields) => console.happened(name, fields);
  const admin = await createAdminApi({
    logger: logger.child({ component: 'admin' }),
    port: adminView,
    routes: [...console.routes, ...(shard === null ? [] : shardRoutes(shard.peers))],
    access,
    hostNames: [self.host, cluster.announceHost, ...server.hostNames].filter((name) => name !== ''),
  });
  return {
    raft,
    replica,
    redis,
    admin,
    console,
    transport,
    certificates,
    secrets,
    persistence,
    backup,
    shutdown,
    peerWatch,
    joiner,
    returning,
    audit,
    backlogFile,
    shard,
  };
}

/** Empty for a node that joins a cluster, because the cluster tells it the members. */
async function firstMembers(
  configuration: Configuration,
  founding: Founding,
): Promise<readonly Member[]> {
  const { joinsAs } = configuration.cluster;
  if (joinsAs !== null) {
    const { id, address } = joinsAs;
    return founding.isFounder ? [{ id: String(id), address, role: 'voter' }] : [];
  }
  const members = await new StaticDiscovery(configuration).members();
  return members.map((member) => ({ ...member, role: 'voter' }));
}
