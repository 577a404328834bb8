import { parseServerAddress } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import type { CliEnvironment } from '../cli-environment.ts';
import { loadClientConfiguration } from '../load-configuration.ts';
import { namedNode } from './named-node.ts';
import type { NodeOptions } from './named-node.ts';
import { ownNode } from './own-node.ts';

/** Finds the port for the Redis protocol of the node that a command line names. */
export async function redisAddress(
  options: NodeOptions,
  environment: CliEnvironment,
  { isAnyNode = true } = {},
): Promise<ServerAddress> {
  const named = namedNode(options, environment.env);
  if ('address' in named) return parseServerAddress(named.address);
  const configuration = await loadClientConfiguration(named.file, environment, isAnyNode);
  const { port, binding } = configuration.server;
  return ownNode(configuration, port, binding);
}
