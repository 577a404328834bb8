import type { GrpcRemoteNodes } from '@kiwi/admin-api';
import { randomUuid } from '@kiwi/kernel';
import { CheckpointDonor, refusesClients, SelfRepair, SetAsideSpace } from '@kiwi/membership';
import type { ClusterView } from '@kiwi/membership';
import { DiskWatch, hasMajorityWithSpace } from '@kiwi/node-status';
import type { NodeContext } from '../node-context.ts';
import type { ConsensusComponents } from './consensus.ts';
import type { TransportComponents } from './transport.ts';

export interface DiskCareComponents {
  readonly diskWatch: DiskWatch;
  readonly donor: CheckpointDonor;
}

/** Creates what finds damage and a lack of space, and what repairs this member and others. */
export function assembleDiskCare(
  { configuration, world, logger: root, data, lifecycle }: NodeContext,
  { transport }: TransportComponents,
  { raft, coordinator, keyspace, persistence }: ConsensusComponents,
  { view, remote }: { readonly view: ClusterView; readonly remote: GrpcRemoteNodes },
): DiskCareComponents {
  const { nodeId } = configuration.cluster;
  const { checkpoints: files } = data;
  const { clock } = world;
  const logger = root.child({ component: 'checkpoint' });
  const freeBytes = (): number | null => {
    const space = world.disk.space(configuration.dataDirectory);
    return space && space.bytes - space.usedBytes;
  };
  const repair = new SelfRepair({
    nodeId,
    raft,
    data,
    remote,
    freeBytes,
    clock,
    logger,
    lifecycle,
    peers: () => view.members.filter(({ id }) => id !== nodeId).map(({ address }) => address),
    clusterId: () => transport.clusterId,
    isOnDisk: () => keyspace.disk?.hasPages === true,
    onChange: (damage) => coordinator.setDamage(damage),
  });
  const watched = { keyspace, coordinator, files, checkpoints: persistence };
  return {
    diskWatch: new DiskWatch({
      ...watched,
      data,
      repair,
      freeBytes,
      clock,
      logger,
      setAside: new SetAsideSpace(configuration.machineDirectory, world, logger),
      save: () => raft.snapshot({ evenIfCurrent: true }),
      hurry: () => persistence.hurry(),
      isDispensable: () => hasMajorityWithSpace(view, remote),
    }),
    donor: new CheckpointDonor({
      raft,
      files,
      clock,
      isDamaged: () => repair.damage !== null || refusesClients(lifecycle.state),
      newId: () => randomUuid(world.random),
    }),
  };
}
