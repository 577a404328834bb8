import { namedNode, ownNode } from '@kiwi/cli';
import type { NodeOptions } from '@kiwi/cli';
import { parseServerAddress } from '@kiwi/migration';
import type { ServerAddress } from '@kiwi/migration';
import { loadClientConfiguration } from '../load-configuration.ts';

const defaultPort = 7379;

/** For `parseArgs`. */
export const nodeOptions = {
  address: { type: 'string', short: 'a' },
  config: { type: 'string', short: 'c' },
} as const;

/** For the help of a command. */
export const nodeOptionsHelp = `\
  -a, --address ADDRESS the node: host:port or redis://user@host:port
  -c, --config FILE     the configuration of a node, which has address and password
                        Without both, KIWI_URL names the node, or the variables that configure one,
                        such as KIWI_PORT. The default is 127.0.0.1:7379`;

/** The node that a command line names; as for `kiwi status`, but for the Redis protocol. */
export async function kiwiAddress(options: NodeOptions): Promise<ServerAddress> {
  const named = namedNode(options, process.env);
  if ('address' in named) return parseServerAddress(named.address, defaultPort);
  const configuration = await loadClientConfiguration(named.file);
  const { port, binding } = configuration.server;
  return { ...(await ownNode(configuration, port, binding)), user: null };
}
