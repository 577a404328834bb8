import { otherAddresses } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import {
  DamageNote,
  isCheckpointDamage,
  isDamage,
  joiningFile,
  RebuiltMark,
  writeMachineFile,
} from '@kiwi/data-directory';
import type { RebuildFacts } from '@kiwi/data-directory';
import { discover } from '@kiwi/discovery';
import { pause, StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { withRepairPort } from '@kiwi/listener';
import type { NodeWorld } from '@kiwi/listener';
import { AuditLog } from '@kiwi/observability';
import type { RebuildPoint } from '@kiwi/raft-core';
import { remoteNodesBeforeStart } from '../joining/remote-nodes.ts';
import { markAsOldCopy, putAside } from './damaged-folders.ts';
import { requestRebuild } from './request-rebuild.ts';

const retryMs = 1_000;
const memberAdvice =
  'Start the node with --recover-from-peers to have it rebuilt from the other members (docs/operating/recovery.md).';
const standaloneAdvice = 'Restore a backup (docs/operating/backup.md).';

/**
 * Starts a node whose data may be damaged. A member replaces a damaged checkpoint by that of
 * another member, and keeps its log and its vote. A rebuild gives those up, so it needs
 * `cluster.recover_from_peers`, unless the last run of the node has found its data to be wrong.
 *
 * @param start makes one attempt. It gets the damage that it must repair first, or null.
 * @throws StorageError with the damage and with advice, if the node cannot start
 */
export async function startDespiteDamage<Started>(
  start: (found: StorageError | null) => Promise<Started>,
  configuration: Configuration,
  logger: Logger,
  world: NodeWorld,
): Promise<Started> {
  const { enabled, recoverFromPeers } = configuration.cluster;
  const note = await DamageNote.open(configuration.dataDirectory, world.disk);
  const { rebuild } = note.facts;
  if (rebuild?.stage === 'due') {
    await giveUpData(configuration, { ...rebuild, code: rebuild.reason }, null, logger, world);
  }
  try {
    return await start(null).catch((error: unknown) => {
      if (!enabled || !isCheckpointDamage(error)) throw error;
      logger.error('disk_damaged', { error });
      return start(error);
    });
  } catch (error) {
    if (!isDamage(error)) throw error;
    if (!recoverFromPeers) throw withAdvice(error, enabled ? memberAdvice : standaloneAdvice);
    await rebuildFromPeers(configuration, error, logger, world);
    return start(null);
  }
}

/**
 * Rebuilds this node, whose data is damaged. First the other members make it a learner, so that its
 * earlier acknowledgements no longer count. Then its data is moved aside. When the node starts
 * without data, the leader sends it everything and makes it a voter again. Retries until a leader
 * has agreed.
 *
 * @throws StorageError with the damage when there are no other members
 */
async function rebuildFromPeers(
  configuration: Configuration,
  damage: StorageError,
  logger: Logger,
  world: NodeWorld,
): Promise<void> {
  const { dataDirectory } = configuration;
  const peers = otherAddresses(configuration);
  if (peers.length === 0) throw withAdvice(damage, 'Restore a backup: there is no other member.');
  logger.error('data_damaged', { error: damage, dataDirectory });
  const point = await withRepairPort(configuration, world, () =>
    askUntilAgreed(peers, configuration, logger, world),
  );
  const cause = { reason: 'damaged', code: damage.code, atMs: world.clock.wallClock() } as const;
  await giveUpData(configuration, cause, point, logger, world);
}

async function giveUpData(
  { dataDirectory, cluster }: Configuration,
  { reason, atMs, code }: Pick<RebuildFacts, 'reason' | 'atMs'> & { readonly code: string },
  point: RebuildPoint | null,
  logger: Logger,
  { disk }: NodeWorld,
): Promise<void> {
  // Leave the mark before moving the data. Without it, a node that dies in between would start with
  // the members of its configuration.
  await new RebuiltMark(dataDirectory, disk).leave(cluster.nodeId, point);
  const movedTo = await putAside(disk, dataDirectory, atMs);
  if (reason === 'old_copy') await markAsOldCopy(disk, movedTo);
  const note = await DamageNote.open(dataDirectory, disk);
  note.change({ rebuild: { reason, stage: 'begun', atMs } });
  const nodeId = String(cluster.nodeId);
  new AuditLog(logger).record('recovery_started', { nodeId, damage: code, movedTo });
}

/**
 * Makes the directory of a node without shards that of a machine that waits for its cluster map. A
 * machine with `cluster.shards = 1` that has lost its disk cannot know that it has had shards.
 */
export async function rejoinWithShards(
  configuration: Configuration,
  { disk, clock }: NodeWorld,
): Promise<void> {
  await putAside(disk, configuration.dataDirectory, clock.wallClock());
  await writeMachineFile(configuration.dataDirectory, joiningFile(configuration), disk);
}

/** The same error with advice for operators. */
function withAdvice(damage: StorageError, advice: string): StorageError {
  const { code, message, details } = damage;
  return new StorageError(code, `${message} ${advice}`, { cause: damage, details });
}

async function askUntilAgreed(
  peers: readonly string[],
  configuration: Configuration,
  logger: Logger,
  world: NodeWorld,
): Promise<RebuildPoint> {
  const { nodeId } = configuration.cluster;
  const remote = await remoteNodesBeforeStart(configuration, logger, world);
  for (;;) {
    for (const peer of await discover(peers, world)) {
      try {
        return await requestRebuild(remote, peer, nodeId);
      } catch (error) {
        logger.warn('rebuild_refused', { peer, error });
      }
    }
    await pause(world.clock, retryMs);
  }
}
