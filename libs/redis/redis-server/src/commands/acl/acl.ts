import { categories } from '@kiwi/access-control';
import { CommandError, integerArgument, wrongSubcommandCall } from '@kiwi/commands';
import type { ServerCommand } from '../../session/session-command.ts';
import { container, helpCommand } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';
import { forAll } from './acl-command.ts';
import { aclLoad, aclSave } from './acl-file.ts';
import { aclLog } from './acl-log.ts';
import {
  aclDelUser,
  aclDryRun,
  aclGetUser,
  aclList,
  aclSetUser,
  aclUsers,
  aclWhoAmI,
} from './acl-users.ts';

const cat: ServerCommand = {
  ...forAll,
  name: 'acl|cat',
  syntax: '[category]',
  arity: -2,
  summary: 'Returns the command categories, or the commands of one category.',
  complexity: 'O(N) where N is the number of commands',
  run({ reply, context }, args) {
    if (args.length > 3) throw wrongSubcommandCall(args);
    const category = args[2]?.toLowerCase();
    if (category !== undefined && !(categories as readonly string[]).includes(category)) {
      throw new CommandError(`ERR Unknown category '${args[2]}'`);
    }
    const names =
      category === undefined
        ? categories
        : context.commands.table.list
            .flatMap((command) => [command, ...(command.subcommands ?? [])])
            .filter((command) => command.categories.includes(category))
            .map(({ name }) => name);
    writeTexts(reply, names);
  },
};

const bitsDefault = 256;
const bitsMax = 4096;

const genPass: ServerCommand = {
  ...forAll,
  name: 'acl|genpass',
  syntax: '[bits:integer]',
  arity: -2,
  summary: 'Returns a random password with this number of bits, in hexadecimal digits.',
  run({ reply, context }, args) {
    if (args.length > 3) throw wrongSubcommandCall(args);
    const bits = integerArgument(args[2] ?? String(bitsDefault));
    if (bits < 1 || bits > bitsMax) {
      throw new CommandError(
        `ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to ${bitsMax}`,
      );
    }
    const digits = Math.ceil(Number(bits) / 4);
    const random = context.random.bytes(Math.ceil(digits / 2)).toString('hex');
    reply.bulk(random.slice(0, digits));
  },
};

const help = helpCommand(
  { name: 'acl', since: '6.0.0' },
  {
    'CAT [<category>]': 'Lists the command categories, or the commands of one category.',
    'DELUSER <username> [<username> ...]':
      'Deletes users on every node, and closes their connections.',
    'DRYRUN <username> <command> [<arg> ...]':
      'Checks whether a user may run a command, without running it.',
    'GENPASS [<bits>]': 'Returns a random password.',
    'GETUSER <username>': 'Shows the permissions of a user.',
    LIST: 'Shows all users in the format of an ACL file.',
    LOAD: 'Replaces the users of the cluster with those of the ACL file.',
    'LOG [<count> | RESET]': 'Shows recent access denials on this node, or clears them.',
    SAVE: 'Saves the users of the cluster to the ACL file of this node.',
    'SETUSER <username> <rule> [<rule> ...]': 'Creates or changes a user, on every node.',
    USERS: 'Lists the names of all users.',
    WHOAMI: "Shows the name of this connection's user.",
  },
);

export const acl: ServerCommand = container({
  name: 'acl',
  since: '6.0.0',
  summary: 'Commands about users and their permissions.',
  subcommands: [
    cat,
    aclDelUser,
    aclDryRun,
    genPass,
    aclGetUser,
    aclList,
    aclLoad,
    aclLog,
    aclSave,
    aclSetUser,
    aclUsers,
    aclWhoAmI,
    help,
  ],
});
