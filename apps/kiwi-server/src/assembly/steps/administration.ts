import { adminService, deferredAdminApi } from '@kiwi/admin-api';
import type { AttachedAdminApi } from '@kiwi/admin-api';
import { Console } from '@kiwi/console';
import { release } from '@kiwi/kernel';
import { exposureOf, isMemberProof, UserAccess, watchStoredPasswords } from '@kiwi/listener';
import { ClusterUpgrade } from '@kiwi/membership';
import { AdminView, ConsoleView, indexFigures, settingsRoute } from '@kiwi/node-status';
import { KiwiMetrics } from '@kiwi/observability';
import {
  ClusterPinning,
  pinningRoutes,
  reshardingRoutes,
  shardRoutes,
  targetsRoute,
  withoutShards,
} from '@kiwi/shard-node';
import { logFeatures } from '@kiwi/state-machine';
import type { NodeContext } from '../node-context.ts';
import type { ConsensusComponents } from './consensus.ts';
import type { MembershipComponents } from './membership.ts';
import type { RedisComponents } from './redis.ts';
import type { TransportComponents } from './transport.ts';

export interface AdministrationComponents {
  readonly admin: AttachedAdminApi;
  readonly adminView: AdminView;
  readonly console: Console;
  readonly pinning: ClusterPinning;
  readonly upgrade: ClusterUpgrade;
}

type EarlierParts = TransportComponents &
  ConsensusComponents &
  MembershipComponents &
  RedisComponents;

/** Creates what operators use: metrics, the admin service over gRPC and HTTP, and the console. */
export async function assembleAdministration(
  node: NodeContext,
  components: EarlierParts,
): Promise<AdministrationComponents> {
  const { configuration, world, logger, shard, self, audit, metrics } = node;
  const { cluster, server } = configuration;
  const { transport, secrets, adminMethods, clusterAdmin, redis } = components;
  attachMetrics(node, components);
  const { processes } = redis.context.sessions;
  const upgrade = new ClusterUpgrade(node, components.coordinator, processes);
  guardMembers(node, components, upgrade);
  const adminView = createAdminView(node, components, upgrade);
  transport.server.followReadiness(async () => (await adminView.ready()).ok);
  const access = new UserAccess({
    context: redis.context,
    publicMetrics: server.publicMetrics,
    hasSecret: () => secrets.current.accepted.length > 0 && !components.olderPeers.mayLackSecret,
    isMember: (proof) => isMemberProof(proof, secrets.current.accepted, world.clock.wallClock()),
  });
  transport.server.addService(
    adminMethods,
    adminService({
      port: adminView,
      access,
      logFeatures,
      checkpoint: components.donor,
      clusterId: () => transport.clusterId,
      lacksSpace: () => components.diskWatch.lacksSpace,
      recordsAddresses: () => components.view.recordsAddresses,
      size: node.size,
      site: () => ({
        joinsAsStandby: cluster.standby,
        acceptsStandbys: true,
        clusterIdProofs: components.successor.proofs,
      }),
      executeHere: (request) => clusterAdmin.executeHere(request),
    }),
  );
  const console = new Console(
    new ConsoleView({ nodeId: cluster.nodeId, admin: adminView, metrics, redis, access, shard }),
    world.clock,
  );
  audit.onRecord((name, fields) => console.happened(name, fields));
  const pinning = new ClusterPinning({
    ...components,
    processes,
    configured: cluster.pinnedDatabases,
    shard,
    clock: world.clock,
    logger,
  });
  void pinning.checkSetting();
  const admin = deferredAdminApi({
    logger: logger.child({ component: 'admin' }),
    clock: world.clock,
    port: adminView,
    routes: [
      ...console.routes,
      ...upgrade.routes,
      settingsRoute(redis),
      ...pinningRoutes(pinning),
      ...reshardingRoutes(shard?.resharding.port ?? withoutShards(components, pinning)),
      ...(shard === null
        ? []
        : [...shardRoutes(shard.peers), targetsRoute(shard.peers, server.adminPort)]),
    ],
    access,
    hostNames: [self.host, cluster.announceHost, ...server.hostNames].filter((name) => name !== ''),
  });
  return { admin, adminView, console, pinning, upgrade };
}

/** Starts what decides whether peers must have the secret and TLS. */
function guardMembers(
  { configuration, world, lifecycle }: NodeContext,
  { transport, announcements, secrets, olderPeers, coordinator, persistence }: EarlierParts,
  upgrade: ClusterUpgrade,
): void {
  const hasSecret = secrets.current.accepted.length > 0;
  olderPeers.follow({
    transport,
    announcements,
    hasSecret,
    isFinalized: () => coordinator.logFeatures.isFinalized,
    isComplete: () => upgrade.isComplete(),
  });
  if (hasSecret || !configuration.cluster.enabled) return;
  watchStoredPasswords(
    () => (persistence.loading === null ? coordinator.stateMachine.users : null),
    world.clock,
    (error) => lifecycle.dispatch({ type: 'failed', error }),
  );
}

function attachMetrics(
  { configuration, world, shard, metrics }: NodeContext,
  components: EarlierParts,
): void {
  const { raft, coordinator, redis, peerWatch, persistence, certificates } = components;
  const { diskWatch, bootstrap, rebuild } = components;
  metrics.attach({
    raft,
    persistence,
    diskWatch,
    bootstrap,
    rebuild,
    server: redis,
    health: peerWatch.monitor,
    clocks: coordinator.clocks,
    standbys: coordinator.standbys,
    exposure: () => exposureOf(configuration, redis.context, certificates),
    clock: world.clock,
    diskSpace: () => world.disk.space(configuration.dataDirectory),
    shard,
  });
}

function createAdminView(
  { configuration, world, shard, metrics, lifecycle }: NodeContext,
  components: EarlierParts,
  upgrade: ClusterUpgrade,
): AdminView {
  const { cluster } = configuration;
  const { raft, coordinator, view, control, peerWatch, persistence, backup, joiner } = components;
  const { diskWatch, preference, bootstrap, rebuild, announcements } = components;
  return new AdminView({
    nodeId: cluster.nodeId,
    clustered: cluster.enabled,
    raft,
    view,
    cluster: control,
    shard,
    lifecycle,
    health: peerWatch.monitor,
    persistence,
    diskWatch,
    preference,
    bootstrap,
    rebuild,
    upgrade,
    announcements,
    names: world.network.names,
    backup,
    metrics: new KiwiMetrics({
      source: metrics,
      version: release,
      processMetrics: world.process.isOwn,
      labels: shard === null ? {} : { shard: shard.index, machine: shard.machine },
    }),
    clock: world.clock,
    clocks: coordinator.clocks,
    memory: coordinator.memory,
    standbys: coordinator.standbys,
    obstacle: () => components.redis.context.extension?.obstacle ?? null,
    busySignals: () => components.transport.busySignalsReceived,
    areWritesStuck: () => coordinator.areWritesStuck,
    differences: () => coordinator.comparison.differences,
    indexes: () => indexFigures(components.redis),
    joinRefusal: () => joiner.refusal,
  });
}
