import { ClusterAdmin } from '@kiwi/admin-api';
import type { AdminPort } from '@kiwi/admin-api';
import { otherAddresses } from '@kiwi/cluster-config';
import { LastAddress } from '@kiwi/data-directory';
import { discover } from '@kiwi/discovery';
import {
  adminDefinition,
  ClusterJoiner,
  ClusterView,
  remoteNodes,
  ReturningMember,
} from '@kiwi/membership';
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
}

/** Creates what joins a cluster, returns to it, and changes its members. */
export async function assembleMembership(
  node: NodeContext,
  peers: TransportComponents,
  consensus: ConsensusComponents,
  password: () => string,
): Promise<MembershipComponents> {
  const { configuration, world, logger, data, founding, shard, self } = node;
  const { transport, credentials, secrets } = peers;
  const { raft, coordinator } = consensus;
  const adminMethods = adminDefinition();
  const remote = remoteNodes({ credentials, secrets, password }, world, adminMethods);
  const clusterAdmin = new ClusterAdmin({
    clock: world.clock,
    consensus: raft,
    remote,
    found: () => founding.found(raft),
    enabledFeatures: () => coordinator.stateMachine.features.list(),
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
  if (data.isNew) await lastAddress.note(self.address);
  const returning = new ReturningMember({
    raft,
    remote,
    view,
    lastAddress,
    transport,
    seeds: () =>
      discover([...otherAddresses(configuration), ...(shard?.otherAddresses ?? [])], world),
    logger: logger.child({ component: 'join' }),
    clock: world.clock,
  });
  const diskCare = assembleDiskCare(node, peers, consensus, { view, remote });
  return { adminMethods, clusterAdmin, control, view, joiner, returning, ...diskCare };
}
