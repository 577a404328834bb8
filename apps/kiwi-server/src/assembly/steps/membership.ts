import { ClusterAdmin } from '@kiwi/admin-api';
import type { AdminPort } from '@kiwi/admin-api';
import { otherAddresses } from '@kiwi/cluster-config';
import { LastAddress } from '@kiwi/data-directory';
import { discover } from '@kiwi/discovery';
import {
  adminDefinition,
  ClusterJoiner,
  ClusterView,
  LeaderPreference,
  OwnRebuild,
  refusesClients,
  remoteNodes,
  ReturningMember,
  SuccessorWatch,
} from '@kiwi/membership';
import { machineOf } from '@kiwi/sharding';
import type { NodeContext } from '../node-context.ts';
import type { ConsensusComponents } from './consensus.ts';
import { assembleDiskCare } from './disk-care.ts';
import type { DiskCareComponents } from './disk-care.ts';
import type { TransportComponents } from './transport.ts';

export interface MembershipComponents extends DiskCareComponents {
  readonly adminMethods: ReturnType<typeof adminDefinition>;
  readonly clusterAdmin: ClusterAdmin;
  /** Executes requests to change the cluster. With shards, they concern whole machines. */
  readonly control: AdminPort['cluster'];
  readonly view: ClusterView;
  readonly joiner: ClusterJoiner;
  readonly returning: ReturningMember;
  readonly preference: LeaderPreference;
  readonly rebuild: OwnRebuild;
  readonly successor: SuccessorWatch;
}

/** Creates what joins a cluster, returns to it, and changes its members. */
export async function assembleMembership(
  node: NodeContext,
  peers: TransportComponents,
  consensus: ConsensusComponents,
  password: () => string,
): Promise<MembershipComponents> {
  const { configuration, world, logger, data, founding, lifecycle, shard, self } = node;
  const { transport, credentials, secrets } = peers;
  const { raft, coordinator } = consensus;
  const { comparison } = coordinator;
  const adminMethods = adminDefinition();
  const ofOlderPeers = () => (peers.olderPeers.mayLackSecret ? password() : '');
  const remote = remoteNodes({ credentials, secrets, password: ofOlderPeers }, world, adminMethods);
  const clusterAdmin = new ClusterAdmin({
    clock: world.clock,
    consensus: raft,
    remote,
    found: () => founding.found(raft, () => lifecycle.dispatch({ type: 'founded' })),
    onTransferred: () => preference.transferred(),
    enabledFeatures: () => coordinator.stateMachine.features.list(),
    memoryShortfallOf: (id, size) =>
      comparison.objectionToNewMembers ?? consensus.sizes.memoryShortfallOf(id, size),
    isHealthy: (id) => peers.peerWatch.monitor.health(id)?.state === 'healthy',
    lagMsOf: (id) => coordinator.standbys.lagMsOf(id),
    clusterId: () => transport.clusterId,
    firstMembers: consensus.firstMembers,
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
    discover: (seeds) => discover(seeds, world),
    logger: logger.child({ component: 'join' }),
    clock: world.clock,
  });

  const lastAddress = await LastAddress.open(configuration.dataDirectory, world.disk);
  if (data.isNew) await lastAddress.note(shard?.member.mustTellAddress ? '' : self.address);
  const returning = new ReturningMember({
    raft,
    remote,
    view,
    lastAddress,
    transport,
    seeds: () => discover(shard?.member.seeds ?? otherAddresses(configuration), world),
    logger: logger.child({ component: 'join' }),
    clock: world.clock,
  });
  const rebuild = new OwnRebuild(node, { raft, comparison, cluster: clusterAdmin });
  const diskCare = assembleDiskCare(node, peers, consensus, { view, remote });
  const preference = createPreference(node, peers, consensus, diskCare);
  const successor = new SuccessorWatch(node, { raft, transport, secrets, remote });
  const own = { joiner, returning, preference, rebuild, successor, ...diskCare };
  return { adminMethods, clusterAdmin, control, view, ...own };
}

function createPreference(
  { configuration, world, logger, lifecycle, shard, nodeId }: NodeContext,
  { transport, peerWatch }: TransportComponents,
  { raft, coordinator, persistence }: ConsensusComponents,
  { diskWatch }: DiskCareComponents,
): LeaderPreference {
  return new LeaderPreference({
    preferred: configuration.cluster.preferredLeaders,
    nameOf: shard === null ? (member) => member : machineOf,
    raft,
    transport,
    health: peerWatch.monitor,
    isImpaired: () =>
      persistence.loading !== null ||
      diskWatch.lacksSpace ||
      diskWatch.repair.damage !== null ||
      refusesClients(lifecycle.state) ||
      coordinator.comparison.differences.some(({ member }) => member === nodeId) ||
      shard?.isLeaving === true,
    clock: world.clock,
    logger: logger.child({ component: 'raft' }),
  });
}
