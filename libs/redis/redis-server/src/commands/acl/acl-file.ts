import { formatUserFile } from '@kiwi/access-control';
import { CommandError } from '@kiwi/commands';
import { encodeCommand } from '@kiwi/resp-protocol';
import { readUserFile } from '../../access/read-users.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { allNodes, databasesTooEarly, forAdmins } from './acl-command.ts';

const noFile = new CommandError(
  'ERR This Redis instance is not configured to use an ACL file. You may want to specify users ' +
    'via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a Redis ' +
    'configuration file set) in order to store users in the Redis configuration.',
);

export const aclLoad: ServerCommand = {
  ...forAdmins,
  name: 'acl|load',
  arity: 2,
  summary: 'Replaces the users of the cluster with those of the ACL file.',
  complexity: 'O(N) where N is the number of users',
  barrier: true,
  logged({ context: { access, settings, coordinator } }) {
    if (access.userFile === null) return null;
    const { users, faults } = readUserFile(access.userFile, settings, access.checkRule);
    if (faults.length > 0) return null;
    const isNewer = users.some((user) => user.limitsDatabases);
    if (isNewer && !coordinator.logFeatures.isSupported('secondRevision')) return null;
    access.configured.fileHas(users);
    const stored = JSON.stringify(users.map((user) => user.store()));
    const call = ['ACL', 'REPLACE', stored];
    const { replaceUsers } = coordinator.stateMachine.userCommands;
    return { command: replaceUsers, args: call, frame: encodeCommand(call) };
  },
  /** Reports the faults of the file, or that some member could not apply it. */
  run({ context: { access, settings } }) {
    if (access.userFile === null) throw noFile;
    const { faults } = readUserFile(access.userFile, settings, access.checkRule);
    if (faults.length === 0) throw databasesTooEarly;
    throw new CommandError(
      `ERR ${faults.join('')}WARNING: ACL errors detected, no change to the previously active ACL rules was performed`,
    );
  },
};

export const aclSave: ServerCommand = {
  ...forAdmins,
  name: 'acl|save',
  arity: 2,
  summary: 'Saves the users of the cluster to the ACL file of this node.',
  complexity: 'O(N) where N is the number of users',
  tips: allNodes,
  run({ context, reply }) {
    const { access, logger, settings } = context;
    const { userFile } = access;
    if (userFile === null) throw noFile;
    try {
      const users = access.configured.inForce.all;
      userFile.write(formatUserFile(users));
      access.configured.fileHas(users);
      reply.ok();
    } catch (error) {
      logger.error('acl_file_not_written', { file: settings.aclFile, error });
      reply.error(
        'ERR There was an error trying to save the ACLs. Please check the server logs for more information',
      );
    }
  },
};
