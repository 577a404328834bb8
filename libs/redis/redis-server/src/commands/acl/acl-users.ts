import {
  detailedDenialText,
  formatUserFile,
  rulesForTheLog,
  withAllChannels,
} from '@kiwi/access-control';
import type { Selector, User } from '@kiwi/access-control';
import { CommandError, fitsCall, wrongArity } from '@kiwi/commands';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { AccessControl } from '../../access/access-control.ts';
import { readUserFile } from '../../access/configured-users.ts';
import { withoutOnce } from '../../once/once-arguments.ts';
import type { Client } from '../../session/client.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { administrative, ordinary } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';

/** Common properties of the ACL subcommands that every user may run. */
export const forAll = {
  ...ordinary,
  flags: ['noscript', 'loading', 'stale'],
  since: '6.0.0',
} as const;

/** Common properties of the ACL subcommands about all users. */
export const forAdmins = { ...forAll, ...administrative } as const;

/** The tips of subcommands that change something on every node. */
const allNodes = ['request_policy:all_nodes', 'response_policy:all_succeeded'] as const;

const perUser = 'O(N) where N is the number of users';

export const aclWhoAmI: ServerCommand<never> = {
  ...forAll,
  name: 'acl|whoami',
  arity: 2,
  summary: "Returns the name of this connection's user.",
  run: ({ reply, access }) => reply.bulk(access.user.name),
};

export const aclUsers: ServerCommand<'access'> = {
  ...forAdmins,
  name: 'acl|users',
  arity: 2,
  summary: 'Returns the names of all users.',
  complexity: perUser,
  run: (client) => writeUsers(client, ({ name }) => name),
};

export const aclList: ServerCommand<'access'> = {
  ...forAdmins,
  name: 'acl|list',
  arity: 2,
  summary: 'Returns all users in the format of an ACL file.',
  complexity: perUser,
  run: (client) => writeUsers(client, (user) => user.describe()),
};

export const aclGetUser: ServerCommand<'access'> = {
  ...forAdmins,
  name: 'acl|getuser',
  syntax: 'username',
  arity: 3,
  history: [
    ['6.2.0', 'Shows patterns of channels.'],
    ['7.0.0', 'Shows selectors, and patterns as rules.'],
  ],
  summary: 'Returns the permissions of a user.',
  complexity: 'O(N) where N is the number of rules',
  run({ reply, context }, args) {
    const user = context.access.find(args[2] as string);
    if (user === undefined) reply.null();
    else writeUser(user, reply);
  },
};

export const aclDryRun: ServerCommand<'access' | 'commands' | 'keyspace'> = {
  ...forAdmins,
  name: 'acl|dryrun',
  syntax: 'username command [arg...]',
  arity: -4,
  since: '7.0.0',
  summary: 'Checks whether a user may run a command, without running it.',
  run({ reply, context, db }, args) {
    const { access, commands, keyspace } = context;
    const [, , name = ''] = args;
    const call = withoutOnce(args.slice(3));
    const user = access.find(name);
    if (user === undefined) throw new CommandError(`ERR User '${name}' not found`);
    const command = commands.table.resolve(call);
    if (command === undefined) throw new CommandError(`ERR Command '${call[0]}' not found`);
    if (!fitsCall(command, call)) throw new CommandError(wrongArity(command));
    const denial = access.check.denialOf(user, command, call, db, (key) =>
      keyspace.feeds.prefixOf(key),
    );
    if (denial === null) reply.ok();
    else reply.bulk(detailedDenialText(denial, user, command));
  },
};

function writeUsers({ reply, context }: Client<'access'>, show: (user: User) => string): void {
  writeTexts(reply, context.access.users.map(show));
}

function writeUser(user: User, reply: ReplySink): void {
  const [first, ...more] = user.selectors;
  // Other users keep the shape that clients of Redis expect.
  const { limitsDatabases } = user;
  reply.map(limitsDatabases ? 7 : 6);
  reply.bulk('flags');
  reply.set(user.flags.length);
  for (const flag of user.flags) reply.bulk(flag);
  reply.bulk('passwords');
  writeTexts(reply, user.account.passwords);
  writeSelector(first, limitsDatabases, reply);
  reply.bulk('selectors');
  reply.array(more.length);
  for (const selector of more) {
    reply.map(limitsDatabases ? 4 : 3);
    writeSelector(selector, limitsDatabases, reply);
  }
}

function writeSelector(
  { commands, keys, channels, databases }: Selector,
  showsDatabases: boolean,
  reply: ReplySink,
): void {
  reply.bulk('commands');
  reply.bulk(commands.describe());
  reply.bulk('keys');
  reply.bulk(keys.describe().join(' '));
  reply.bulk('channels');
  reply.bulk(channels.describe().join(' '));
  if (!showsDatabases) return;
  reply.bulk('databases');
  reply.bulk(databases.isNone ? '' : databases.describe());
}

export const aclSetUser: ServerCommand<'access' | 'coordinator' | 'settings'> = {
  ...forAdmins,
  name: 'acl|setuser',
  syntax: 'username [rule...]',
  arity: -3,
  history: [
    ['6.2.0', 'Accepts patterns of channels.'],
    ['7.0.0', 'Accepts selectors and permissions for keys.'],
  ],
  summary: 'Creates or changes a user, on every node.',
  complexity: 'O(N) where N is the number of rules',
  tips: allNodes,
  barrier: true,
  logged({ context }, args) {
    const [, , name = '', ...rules] = args;
    const logged = rulesForTheLog(name, rules, context.access.checkRule);
    if (logged === null || refusalOfRules(context.access, logged) !== null) return null;
    const hasAllChannels = context.settings.aclPubsubDefault === 'allchannels';
    if (hasAllChannels) {
      return {
        command: context.coordinator.stateMachine.userCommands.setListener,
        args: ['ACL', 'SETUSER', name, ...withAllChannels(rules)],
        frame: encodeCommand(['ACL', 'SETLISTENER', name, ...withAllChannels(logged)]),
      };
    }
    // This node uses the original rules, because error messages quote them.
    const { setUser } = context.coordinator.stateMachine.userCommands;
    return { command: setUser, args, frame: encodeCommand(['ACL', 'SETUSER', name, ...logged]) };
  },
  /** Runs only if a rule is invalid for every user, or sets a password that is refused. */
  run({ context: { access, coordinator } }, [, , name = '', ...rules]) {
    const refusal = refusalOfRules(access, rulesForTheLog(name, rules, access.checkRule) ?? []);
    if (refusal !== null) throw new CommandError(refusal);
    coordinator.stateMachine.users.changed(name, rules, access.checkRule);
  },
};

/** @param logged rules in which passwords are hashes */
function refusalOfRules(access: AccessControl, logged: readonly string[]): string | null {
  return logged.some((rule) => rule.startsWith('#')) ? access.passwordRefusal : null;
}

function refusalOfUsers(access: AccessControl, users: readonly User[]): string | null {
  return users.some(({ account }) => account.passwords.length > 0) ? access.passwordRefusal : null;
}

export const aclDelUser: ServerCommand<'coordinator'> = {
  ...forAdmins,
  name: 'acl|deluser',
  syntax: 'username...',
  arity: -3,
  summary: 'Deletes users on every node, and closes their connections.',
  complexity: 'O(N) where N is the number of connections',
  tips: allNodes,
  barrier: true,
  logged({ context }, args) {
    if (args.includes('default', 2)) return null;
    const { deleteUsers } = context.coordinator.stateMachine.userCommands;
    const call = ['ACL', 'DELUSER', ...args.slice(2)];
    return { command: deleteUsers, args: call, frame: encodeCommand(call) };
  },
  run: ({ reply }) => reply.error("ERR The 'default' user cannot be removed"),
};

const noFile = new CommandError(
  'ERR This Redis instance is not configured to use an ACL file. You may want to specify users ' +
    'via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a Redis ' +
    'configuration file set) in order to store users in the Redis configuration.',
);

export const aclLoad: ServerCommand<'access' | 'coordinator' | 'settings'> = {
  ...forAdmins,
  name: 'acl|load',
  arity: 2,
  summary: 'Replaces the users of the cluster with those of the ACL file.',
  complexity: 'O(N) where N is the number of users',
  barrier: true,
  logged({ context: { access, settings, coordinator } }) {
    if (access.userFile === null) return null;
    const { users, faults } = readUserFile(access.userFile, settings, access.checkRule);
    if (faults.length > 0 || refusalOfUsers(access, users) !== null) return null;
    access.configured.fileHas(users);
    const stored = JSON.stringify(users.map((user) => user.store()));
    const call = ['ACL', 'REPLACE', stored];
    const { replaceUsers } = coordinator.stateMachine.userCommands;
    return { command: replaceUsers, args: call, frame: encodeCommand(call) };
  },
  /** Reports the faults of the file. */
  run({ context: { access, settings } }) {
    if (access.userFile === null) throw noFile;
    const { users, faults } = readUserFile(access.userFile, settings, access.checkRule);
    const refusal = faults.length === 0 ? refusalOfUsers(access, users) : null;
    if (refusal !== null) throw new CommandError(refusal);
    throw new CommandError(
      `ERR ${faults.join('')}WARNING: ACL errors detected, no change to the previously active ACL rules was performed`,
    );
  },
};

export const aclSave: ServerCommand<'access' | 'logger' | 'settings'> = {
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
