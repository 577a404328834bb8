import { otherAddresses } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { discover } from '@kiwi/discovery';
import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import type { NodeWorld } from '@kiwi/listener';
import { remoteNodesBeforeStart } from './remote-nodes.ts';

/**
 * Asks the other members whether the cluster of a node without data has some.
 *
 * A cluster that does not record directories yet would count the node although it has forgotten its
 * vote and its log. So the node must not start if the leader knows it to have had data. Nor may it
 * bootstrap a cluster with a node that has one of its own.
 *
 * @throws StorageError `KIWI_DATA_LOST`, `KIWI_DATA_HIDDEN`
 */
export async function findCluster(
  configuration: Configuration,
  logger: Logger,
  world: NodeWorld,
): Promise<boolean> {
  const { cluster, dataDirectory } = configuration;
  const remote = await remoteNodesBeforeStart(configuration, logger, world);
  const addresses = await discover(otherAddresses(configuration), world);
  const asked = addresses.map((address) => remote.identify(address).catch(() => []));
  const answers = (await Promise.all(asked)).flat();
  let hasData = false;
  for (const { members, committed, recordsDirectories } of answers) {
    const own = members.find(({ nodeId }) => nodeId === cluster.nodeId);
    hasData ||= own !== undefined && (committed?.index ?? 0) > 0;
    const held = own?.matchIndex ?? 0;
    if (held === 0 || recordsDirectories === true) continue;
    throw new StorageError(
      'KIWI_DATA_LOST',
      `${dataDirectory} holds no data of node ${cluster.nodeId}, but the leader knows it to have stored ` +
        `the log up to entry ${held}: the disk was lost or the directory changed.`,
      { details: { dataDirectory, held } },
    );
  }
  const alone = cluster.members.find(
    ({ id }) =>
      id !== cluster.nodeId &&
      answers.some(
        (one) => one.nodeId === id && one.members.map(({ nodeId }) => nodeId).join() === String(id),
      ),
  );
  if (alone === undefined) return hasData;
  throw new StorageError(
    'KIWI_DATA_HIDDEN',
    `Node ${alone.id} is the only member of its cluster, so this node would bootstrap another one ` +
      'without its data. Start this node on an empty data directory, with cluster.join instead of ' +
      'cluster.members (docs/operating/members.md).',
  );
}
