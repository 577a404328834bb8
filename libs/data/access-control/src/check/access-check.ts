import { changedFeedKeysOf, feedKeysOf, keyArguments } from '@kiwi/commands';
import type { CommandInfo, CommandTable, KeyFlag } from '@kiwi/commands';
import type { Databases } from '../user/databases.ts';
import { keyAccess } from '../user/patterns.ts';
import type { Selector } from '../user/selector.ts';
import type { User } from '../user/user.ts';
import { CommandPermissions } from './command-permissions.ts';

/** What a user may not do. */
export interface Denial {
  readonly reason: 'command' | 'key' | 'channel' | 'database';
  /** The name of the command, the key or the channel, or the index of the database. */
  readonly object: string;
}

/** The error message of a denied call, in Redis's words and without its code `NOPERM`. */
export function denialText({ reason }: Denial, user: User, command: CommandInfo): string {
  if (reason === 'command') return noCommand(user, command);
  if (reason === 'database') return 'No permissions to access database';
  return `No permissions to access a ${reason}`;
}

/** The same, but naming the key or channel. Only for users who may see all rules. */
export function detailedDenialText(denial: Denial, user: User, command: CommandInfo): string {
  const { reason, object } = denial;
  if (reason === 'command') return noCommand(user, command);
  if (reason === 'database') {
    return `User ${user.name} has no permissions to access database ${object}`;
  }
  return `User ${user.name} has no permissions to access the '${object}' ${reason}`;
}

const reasonsInTransaction = {
  command: 'no permission to execute the command or subcommand',
  key: 'no permission to touch the specified keys',
  channel: 'no permission to access one of the channels used as arguments',
  database: 'no permission to access the database',
} as const;

/** The error message for a command that was allowed when it was queued, but no longer is. */
export function denialTextInTransaction({ reason }: Denial): string {
  return (
    'ACLs rules changed between the moment the transaction was accumulated and the EXEC call. ' +
    `This command is no longer allowed for the following reason: ${reasonsInTransaction[reason]}`
  );
}

function noCommand(user: User, command: CommandInfo): string {
  return `User ${user.name} has no permissions to run the '${command.name}' command`;
}

/** These commands of the server change or show the data of every database. */
const ofAllDatabases = /^(?:p?sync|monitor|replicaof|slaveof|debug(?:\|.*)?)$/;
const dataCategories = new Set(['keyspace', 'read', 'write']);

/**
 * What keeps a call from running with these databases: the index of a database that it names, or
 * else the name of the command. Null if nothing does.
 * @param selected the database in which the call runs
 */
function deniedDatabase(
  databases: Databases,
  command: CommandInfo,
  args: readonly string[],
  selected: number,
): string | null {
  if (databases.isAll) return null;
  // The command itself refuses a text that is no number.
  const named = command
    .databasesOf?.(args)
    .find((text) => Number.isInteger(Number(text)) && !databases.allows(Number(text)));
  if (named !== undefined) return named;
  const isDenied =
    command.wholeDatabases === 'all' ||
    ofAllDatabases.test(command.name) ||
    (usesSelected(command) && !databases.allows(selected));
  return isDenied ? (args[0] ?? command.name) : null;
}

function usesSelected({ wholeDatabases, categories, keys }: CommandInfo): boolean {
  if (wholeDatabases === 'named') return false;
  return (
    categories.some((category) => dataCategories.has(category)) ||
    keys.some(({ flags }) => !flags.includes('not_key'))
  );
}

/** If several selectors deny a call, the denial that comes last in this order is reported. */
const order = ['database', 'command', 'key', 'channel'] as const;

interface KeyUse {
  readonly key: string;
  readonly access: number;
  /** For a feed, the prefix of the keys that it shows. The user must be able to read them all. */
  readonly prefix?: string;
}

/** The prefix of the feed that a key names, or null if there is no such feed. */
export type FeedPrefixOf = (key: string) => string | null;

/** A call that may use every key of database 0 that has one of these prefixes. */
export interface PrefixCall {
  readonly command: CommandInfo;
  readonly args: readonly string[];
  readonly prefixes: readonly string[];
  /** Whether it also changes these keys, or what others find among them. */
  readonly writes: boolean;
}

interface Refusal extends Denial {
  /** The position of the denied key or channel in the call. */
  readonly position: number;
}

/** Whether one of a user's selectors allows it to read a key. */
export function mayReadKey({ selectors }: User, db: number, key: string): boolean {
  return selectors.some((one) => one.databases.allows(db) && one.keys.allows(key, keyAccess.read));
}

/** Decides what users may do with the commands of one server. */
export class AccessCheck {
  readonly #commands: () => CommandTable;
  readonly #permissions = new WeakMap<Selector, CommandPermissions>();

  constructor(commands: () => CommandTable) {
    this.#commands = commands;
  }

  /**
   * Why a user may not make this call, or null if it is allowed.
   * @param db the database in which the call runs
   * @param feeds without it, the key of a feed is like any other. With `later`, the caller makes
   *   sure that a node that knows the feed checks the call again.
   * @param readersChangeFeeds the rule for scripts before the sixth revision
   */
  denialOf(
    user: User,
    command: CommandInfo,
    args: readonly string[],
    db = 0,
    feeds: FeedPrefixOf | 'later' | null = null,
    readersChangeFeeds = false,
  ): Denial | null {
    if (user.isUnrestricted) return null;
    let denial: Refusal | null = null;
    let keys: readonly KeyUse[] | null = null;
    for (const selector of user.selectors) {
      const found =
        this.#deniedCommand(selector, command, args, db) ??
        deniedKey(
          selector,
          (keys ??= feedsOf(command, args, feeds, readersChangeFeeds) ?? keysOf(command, args)),
        ) ??
        deniedChannel(selector, command, args);
      if (found === null) return null;
      if (denial === null || isMoreRelevant(found, denial)) denial = found;
    }
    return denial;
  }

  /** Works like {@link denialOf}. One selector must allow the command and all prefixes. */
  prefixDenialOf(user: User, { command, args, prefixes, writes }: PrefixCall): Denial | null {
    if (user.isUnrestricted) return null;
    const access = keyAccess.read | (writes ? keyAccess.write : 0);
    const keys = prefixes.map((prefix) => ({ key: `${prefix}*`, access, prefix }));
    let denial: Refusal | null = null;
    for (const selector of user.selectors) {
      const found = this.#deniedCommand(selector, command, args, 0) ?? deniedKey(selector, keys);
      if (found === null) return null;
      if (denial === null || isMoreRelevant(found, denial)) denial = found;
    }
    return denial;
  }

  /**
   * Why a user may not use the options of this call, as an error line. The patterns of SORT's
   * options BY and GET can refer to any key, so these options require access to all keys.
   */
  optionDenialOf(user: User, command: CommandInfo, args: readonly string[], db = 0): string | null {
    if (user.isUnrestricted || command.keyPatternsOf === undefined) return null;
    const option = patternOption(args);
    if (option === null || this.#readsEveryKey(user, command, args, db)) return null;
    return `ERR ${option} option of SORT denied due to insufficient ACL permissions.`;
  }

  /** Whether a user may run all commands of a category, at least on some keys. */
  allowsCategory(user: User, category: string): boolean {
    const all = this.#commands().list.flatMap((one) => [one, ...(one.subcommands ?? [])]);
    // FT._LIST is administrative, but an operator without search is still an operator.
    const members = all.filter(
      ({ categories, group }) => categories.includes(category) && group !== 'search',
    );
    return members.every((command) => this.allowsCommand(user, command));
  }

  /** Whether one selector lets a user run every ordinary read on every key of every database. */
  readsAllKeys(user: User): boolean {
    if (user.isUnrestricted) return true;
    const reads = this.#commands().list.filter(
      ({ categories }) => categories.includes('read') && !categories.includes('dangerous'),
    );
    return user.selectors.some(
      (one) =>
        one.databases.isAll &&
        one.keys.allowsEvery(keyAccess.read) &&
        reads.every((command) => this.#permissionsOf(one).allows(command, [])),
    );
  }

  /** Whether a user may run a command, at least on some keys. */
  allowsCommand(user: User, command: CommandInfo): boolean {
    return user.selectors.some((selector) => this.#permissionsOf(selector).allows(command, []));
  }

  /** Checks a call apart from its keys and channels. */
  #deniedCommand(
    selector: Selector,
    command: CommandInfo,
    args: readonly string[],
    db: number,
  ): Refusal | null {
    const object = deniedDatabase(selector.databases, command, args, db);
    if (object !== null) return { reason: 'database', object, position: 0 };
    if (this.#permissionsOf(selector).allows(command, args)) return null;
    return { reason: 'command', object: command.name, position: 0 };
  }

  #readsEveryKey(user: User, command: CommandInfo, args: readonly string[], db: number): boolean {
    const keys = keysOf(command, args);
    return user.selectors.some(
      (selector) =>
        selector.keys.allowsEvery(keyAccess.read) &&
        this.#deniedCommand(selector, command, args, db) === null &&
        deniedKey(selector, keys) === null,
    );
  }

  #permissionsOf(selector: Selector): CommandPermissions {
    const known = this.#permissions.get(selector);
    if (known !== undefined) return known;
    const permissions = new CommandPermissions(selector.commands, this.#commands());
    this.#permissions.set(selector, permissions);
    return permissions;
  }
}

function isMoreRelevant(one: Refusal, other: Refusal): boolean {
  const difference = order.indexOf(one.reason) - order.indexOf(other.reason);
  return difference > 0 || (difference === 0 && one.position > other.position);
}

/** Returns no keys if the arguments are invalid. Then the command itself refuses them. */
function keysOf(command: CommandInfo, args: readonly string[]): readonly KeyUse[] {
  return (keyArguments(command, args) ?? [])
    .filter(({ flags }) => !flags.includes('not_key'))
    .map(({ key, flags }) => ({ key, access: accessOf(flags) }));
}

/** Null for a call without feeds. An unknown feed may exist a moment later, with any prefix. */
function feedsOf(
  command: CommandInfo,
  args: readonly string[],
  feeds: FeedPrefixOf | 'later' | null,
  readersChangeFeeds: boolean,
): readonly KeyUse[] | null {
  if (feeds === null) return null;
  const read = feedKeysOf(command, args);
  const changed = readersChangeFeeds ? [] : changedFeedKeysOf(command, args);
  if (read.length === 0 && changed.length === 0) return null;
  const writes = changed.map((key) => ({ key, access: keyAccess.write }));
  if (feeds === 'later') return writes;
  const reads = read.map((key) => ({ key, access: keyAccess.read, prefix: feeds(key) ?? '' }));
  return [...reads, ...writes];
}

function accessOf(flags: readonly KeyFlag[]): number {
  const isRead = flags.includes('access');
  const isWrite = ['insert', 'delete', 'update'].some((flag) => flags.includes(flag as KeyFlag));
  return (isRead ? keyAccess.read : 0) | (isWrite ? keyAccess.write : 0);
}

function deniedKey(selector: Selector, keys: readonly KeyUse[]): Refusal | null {
  const position = keys.findIndex(({ key, access, prefix }) =>
    prefix === undefined
      ? !selector.keys.allows(key, access)
      : !selector.keys.allowsPrefix(prefix, access),
  );
  return position < 0 ? null : { reason: 'key', object: keys[position]?.key ?? '', position };
}

function deniedChannel(
  selector: Selector,
  { name }: CommandInfo,
  args: readonly string[],
): Refusal | null {
  const channels = channelsOf(name, args);
  const isPattern = name === 'psubscribe';
  const position = channels.findIndex((one) => !selector.channels.allows(one, isPattern));
  return position < 0 ? null : { reason: 'channel', object: channels[position] ?? '', position };
}

function channelsOf(name: string, args: readonly string[]): readonly string[] {
  switch (name) {
    case 'publish':
    case 'spublish':
      return args.slice(1, 2);
    case 'subscribe':
    case 'psubscribe':
    case 'ssubscribe':
      return args.slice(1);
    default:
      return [];
  }
}

/** The first option whose pattern refers to other keys. */
function patternOption(args: readonly string[]): 'BY' | 'GET' | null {
  for (let i = 2; i < args.length; i++) {
    const option = (args[i] as string).toUpperCase();
    const value = args[i + 1];
    if (option === 'LIMIT') i += 2;
    else if (option === 'STORE') i++;
    else if (option === 'GET' && value !== undefined) return 'GET';
    else if (option === 'BY' && value !== undefined) {
      if (value.includes('*')) return 'BY';
      i++;
    }
  }
  return null;
}
