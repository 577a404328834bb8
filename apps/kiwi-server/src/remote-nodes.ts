import type { Configuration } from '@kiwi/cluster-config';
import { silentLogger } from '@kiwi/kernel';
import { remoteNodesBeforeStart } from '@kiwi/membership';

import { realWorld } from './assembly/world.ts';

/** Lets a command ask other nodes with the certificates and the secret of a configuration. */
export function remoteNodes(configuration: Configuration) {
  return remoteNodesBeforeStart(configuration, silentLogger, realWorld());
}
