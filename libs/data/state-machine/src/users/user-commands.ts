import { listingFor, User } from '@kiwi/access-control';
import type { StoredUser, Users } from '@kiwi/access-control';
import { CommandError, CommandTable, containerOf, dataCommands } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { userDescribedBy } from '../scripts/described-user.ts';
import type { ScriptEngine } from '../scripts/script-engine.ts';
import { withoutTicket } from '../shards/once-frame.ts';
import type { DefaultPasswords } from './default-passwords.ts';

const logged = {
  group: 'server',
  flags: ['admin', 'noscript'],
  categories: ['admin', 'slow', 'dangerous'],
  keys: [],
  since: '6.0.0',
  complexity: 'O(N) where N is the number of rules',
  isLogged: true,
  logFeature: 'users',
  work: 'constant',
} as const;

/** The position in the arguments of `runAs` at which the call begins. */
const calledAt = 3;

/**
 * The logged commands about users. Sessions write them; clients cannot send them.
 *
 *     ACL SETUSER <name> <rule>...    names of commands are checked, passwords are hashed
 *     ACL SETLISTENER <name> <rule>...   the same, but a new user begins with all channels
 *     ACL DELUSER <name>...
 *     ACL REPLACE <users as JSON>     replaces all users; see `loadedDefault`
 *     ACL ADOPT <users as JSON>       the same, unless the users have been changed before
 *     ACL RUNAS <name> <call>...      runs a script with the permissions of this user
 *
 * With shards, RUNAS has a `describedUser` instead of the name. From the ninth revision on, its
 * call may also be a listing of keys.
 */
export class UserCommands {
  readonly setUser: DataCommand;
  readonly setListener: DataCommand;
  readonly deleteUsers: DataCommand;
  readonly replaceUsers: DataCommand;
  readonly adoptUsers: DataCommand;
  readonly runAs: DataCommand;
  readonly #table: CommandTable;

  /** @param scripts null if there are none */
  constructor(users: Users, passwords: DefaultPasswords, scripts: ScriptEngine | null) {
    this.setUser = {
      ...logged,
      name: 'acl|setuser',
      arity: -3,
      summary: 'Creates or changes a user.',
      handler: ({ keyspace }, [, , name = '', ...rules], reply) => {
        const user = users.changed(name, rules, null);
        if (name === 'default' && keyspace.revision >= revision.ninth) passwords.set(user);
        else users.set(user);
        reply.ok();
      },
    };
    this.setListener = {
      ...this.setUser,
      name: 'acl|setlistener',
      logFeature: 'secondRevision',
      work: 'constant',
      handler: (context, [command = '', subcommand = '', name = '', ...rules], reply) => {
        const first = users.find(name) === undefined ? ['allchannels'] : [];
        this.setUser.handler(context, [command, subcommand, name, ...first, ...rules], reply);
      },
    };
    this.deleteUsers = {
      ...logged,
      name: 'acl|deluser',
      arity: -3,
      summary: 'Deletes users.',
      handler: (_, args, reply) => reply.integer(users.delete(args.slice(2))),
    };
    this.replaceUsers = {
      ...logged,
      name: 'acl|replace',
      arity: 3,
      summary: 'Takes these users instead of all present ones.',
      handler: ({ keyspace }, args, reply) => {
        const list = JSON.parse(args[2] as string) as readonly StoredUser[];
        if (keyspace.revision >= revision.ninth) passwords.load(list);
        else users.replaceWith(list);
        reply.ok();
      },
    };
    this.adoptUsers = {
      ...this.replaceUsers,
      name: 'acl|adopt',
      logFeature: 'secondRevision',
      work: 'constant',
      handler: (context, args, reply) => {
        if (users.list().length === 0) this.replaceUsers.handler(context, args, reply);
        else reply.ok();
      },
    };
    const listings = dataCommands.filter(({ listsKeys }) => listsKeys === true);
    const callable = new CommandTable([...(scripts?.commands ?? []), ...listings]);
    this.runAs = {
      ...logged,
      name: 'acl|runas',
      arity: -4,
      runsScript: true,
      group: 'scripting',
      summary: 'Runs a script with the permissions of a user.',
      handler: (context, args, reply) => {
        const call = args.slice(calledAt);
        const command = callable.resolve(call) as DataCommand | undefined;
        const name = args[2] as string;
        // A user that was deleted may do nothing.
        const user = userDescribedBy(name) ?? users.find(name) ?? new User(name);
        if (command?.listsKeys === true)
          return listingFor(command, () => user).handler(context, call, reply);
        if (scripts === null || command === undefined) throw new CommandError('ERR no such script');
        scripts.runAs(user, () => command.handler(context, call, reply));
      },
    };
    const subcommands = [
      this.setUser,
      this.setListener,
      this.deleteUsers,
      this.replaceUsers,
      this.adoptUsers,
      this.runAs,
    ];
    const { group, since } = logged;
    this.#table = new CommandTable([
      containerOf({ name: 'acl', group, since, summary: 'Changes users.' }, subcommands),
    ]);
  }

  /** The command of a frame. Undefined if the frame is not about users. */
  resolve(args: readonly string[]): DataCommand | undefined {
    return this.#table.resolve(args) as DataCommand | undefined;
  }
}

/** The call inside `runAs` or `ONCE`. Other arguments are returned unchanged. */
export function calledAsUser(logged: readonly string[]): readonly string[] {
  const args = withoutTicket(logged);
  return args[0] === 'ACL' && args[1] === 'RUNAS' ? args.slice(calledAt) : args;
}
