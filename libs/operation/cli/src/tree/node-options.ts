import type { Command } from 'commander';
import { localNode } from '../node/named-node.ts';

const help = `
Without --address and --config, KIWI_URL names the node, or the variables that configure one, such
as KIWI_CONFIG. The default is ${localNode}.`;

/** Adds the options that name a running node. */
export function withNodeOptions(command: Command): Command {
  return command
    .option('-a, --address <address>', 'any member: host:port or redis://user:password@host:port')
    .option('-c, --config <file>', 'the configuration of a node, which has address and password')
    .addHelpText('after', help);
}
