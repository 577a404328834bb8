import { User } from '@kiwi/access-control';
import type { StoredUser } from '@kiwi/access-control';
import type { Replica } from '@kiwi/replica';
import { encodeCommand } from '@kiwi/resp-protocol';
import { OwnRequest } from './own-request.ts';

/** Writes configured users into the log of a member; see `ClusterUsers.adopt`. */
export function adoptUsers(
  replica: Replica,
  users: readonly StoredUser[],
  replaces: boolean,
): Promise<string | null> {
  const isNewer = !replaces || users.some((user) => User.restore(user).limitsDatabases);
  if (!replica.logFeatures.isSupported(isNewer ? 'secondRevision' : 'users')) {
    return Promise.resolve('ERR Some member runs an earlier release');
  }
  const { userCommands } = replica.stateMachine;
  const command = replaces ? userCommands.replaceUsers : userCommands.adoptUsers;
  const args = ['ACL', replaces ? 'REPLACE' : 'ADOPT', JSON.stringify(users)];
  const frame = encodeCommand(args);
  return new Promise((resolve) => {
    replica.write(new OwnRequest(resolve), command, args, 0, frame, 0, frame.length);
  });
}
