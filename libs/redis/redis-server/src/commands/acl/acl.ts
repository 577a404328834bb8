import { categories } from '@kiwi/access-control';
import { CommandError, integerArgument, wrongSubcommandCall } from '@kiwi/commands';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { AccessLogEntry } from '../../access/access-log.ts';
import type { ServerCommand, SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { container, helpCommand } from '../definitions.ts';
import { writeMap, writeTexts } from '../reply-fields.ts';
import {
  aclDelUser,
  aclDryRun,
  aclGetUser,
  aclList,
  aclLoad,
  aclSave,
  aclSetUser,
  aclUsers,
  aclWhoAmI,
  forAdmins,
  forAll,
} from './acl-users.ts';

const shownByDefault = 10;

const aclLog: ServerCommand<'access' | 'clock'> = {
  ...forAdmins,
  name: 'acl|log',
  syntax: '[operation(count:integer | RESET)]',
  arity: -2,
  history: [['7.2.0', 'Shows the id of each entry, and when it was created and changed.']],
  summary: 'Returns recent access denials on this node, or clears them.',
  complexity: 'O(N) where N is the number of entries shown',
  run({ reply, context }, args) {
    const { log } = context.access;
    if (args.length > 3) throw wrongSubcommandCall(args);
    if (args[2]?.toLowerCase() === 'reset') {
      log.clear();
      reply.ok();
      return;
    }
    const count = Number(integerArgument(args[2] ?? String(shownByDefault)));
    const entries = log.newest(Math.max(0, count));
    const nowMs = Math.floor(context.clock.wallClock());
    reply.array(entries.length);
    for (const entry of entries) writeEntry(entry, nowMs, reply);
  },
};

function writeEntry(entry: AccessLogEntry, nowMs: number, reply: ReplySink): void {
  writeMap(reply, {
    count: entry.count,
    reason: entry.reason,
    context: entry.context,
    object: entry.object,
    username: entry.userName,
    'age-seconds': () => reply.double(String((nowMs - entry.updatedMs) / 1000)),
    'client-info': entry.client,
    'entry-id': entry.id,
    'timestamp-created': entry.createdMs,
    'timestamp-last-updated': entry.updatedMs,
  });
}

const cat: ServerCommand<'commands'> = {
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

const genPass: ServerCommand<'random'> = {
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

export const acl: SessionCommand = container<Session>({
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
