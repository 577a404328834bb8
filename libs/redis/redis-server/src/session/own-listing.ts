import { listingFor, seesAllKeys } from '@kiwi/access-control';
import type { DataCommand } from '@kiwi/commands';
import type { Client } from './client.ts';

/** The form of a read that names only the keys that the client's user may see. */
export function ownListing({ access }: Pick<Client, 'access'>, command: DataCommand): DataCommand {
  const sender = access.user;
  if (seesAllKeys(sender)) return command;
  // Before the read runs, the user's rules may change, or the client may log in as another user.
  return listingFor(command, () => (access.user.name === sender.name ? access.user : sender));
}
