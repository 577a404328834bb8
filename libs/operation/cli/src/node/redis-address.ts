import { parseServerAddress } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import type { CliEnvironment } from '../cli-environment.ts';
import { loadClientConfiguration } from '../load-configuration.ts';
import { localMember } from './local-member.ts';
import { namedNode } from './named-node.ts';
import type { NodeOptions } from './named-node.ts';
import { isIdAssumed, ownNode } from './own-node.ts';

/**
 * Finds the port for the Redis protocol of the node that a command line names. `isAnyNode` is false
 * for a command that needs a node of this machine.
 */
export async function redisAddress(
  options: NodeOptions,
  environment: CliEnvironment,
  { isAnyNode = true } = {},
): Promise<ServerAddress> {
  const named = namedNode(options, environment.env);
  if ('address' in named) return parseServerAddress(named.address);
  let configuration = await loadClientConfiguration(named.file, environment);
  const { members } = configuration.cluster;
  if (!isAnyNode && isIdAssumed(configuration) && members.length > 0) {
    const { id } = await localMember(members);
    configuration = await loadClientConfiguration(named.file, environment, [`--node-id=${id}`]);
  }
  const { port, binding } = configuration.server;
  return ownNode(configuration, port, binding);
}
