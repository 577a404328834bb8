import type { Command } from 'commander';
import { localNode } from '../node/named-node.ts';

const help = `
Without --address or --config, the command uses KIWI_URL, then the variables that configure a node
(such as KIWI_CONFIG), then ${localNode}.`;

/** Adds the options that name a running node. */
export function withNodeOptions(command: Command): Command {
  return command
    .option('-a, --address <address>', 'any member: host:port or redis://user:password@host:port')
    .option('-c, --config <file>', "read the address and credentials from a node's configuration")
    .addHelpText('after', help);
}
