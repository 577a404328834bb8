import { otherAddresses } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import type { NodeWorld } from '@kiwi/listener';
import { remoteNodesBeforeStart } from './remote-nodes.ts';

/**
 * Checks that a node without data is new and has not lost its disk. After such a loss it must not
 * start, because it has forgotten its vote and the entries it acknowledged. A leader that still
 * knows this member's progress reveals the loss.
 *
 * @throws StorageError `KIWI_DATA_LOST`
 */
export async function assertNoDataLost(
  configuration: Configuration,
  logger: Logger,
  world: NodeWorld,
): Promise<void> {
  const { cluster, dataDirectory } = configuration;
  const remote = await remoteNodesBeforeStart(configuration, logger, world);
  const answers = await Promise.all(
    otherAddresses(configuration).map((address) => remote.identify(address).catch(() => null)),
  );
  for (const answer of answers) {
    const held = answer?.members.find(({ nodeId }) => nodeId === cluster.nodeId)?.matchIndex ?? 0;
    if (held === 0) continue;
    throw new StorageError(
      'KIWI_DATA_LOST',
      `${dataDirectory} holds no data of node ${cluster.nodeId}, but the leader knows it to have stored ` +
        `the log up to entry ${held}: the disk was lost or the directory changed.`,
      { details: { dataDirectory, held } },
    );
  }
}
