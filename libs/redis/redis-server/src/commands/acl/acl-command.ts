import { CommandError } from '@kiwi/commands';
import { administrative, ordinary } from '../definitions.ts';

/** Common properties of the ACL subcommands that every user may run. */
export const forAll = {
  ...ordinary,
  flags: ['noscript', 'loading', 'stale'],
  since: '6.0.0',
} as const;

/** Common properties of the ACL subcommands about all users. */
export const forAdmins = { ...forAll, ...administrative } as const;

/** The tips of subcommands that change something on every node. */
export const allNodes = ['request_policy:all_nodes', 'response_policy:all_succeeded'] as const;

export const databasesTooEarly = new CommandError(
  'ERR Rules about databases need every member of the cluster to run this release of Kiwi',
);
