import { feedKeysOf } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { keySlot } from '@kiwi/keyspace';
import { selectedDatabase } from '@kiwi/redis-server';
import type { ScriptWatch, Session } from '@kiwi/redis-server';
import type { PinnedList } from '@kiwi/sharding';
import { commonSlot, databasesOf, noSlot, severalSlots, slotOfCall } from '@kiwi/state-machine';
import { kindOfTransaction } from '../division/transaction-division.ts';
import { placeOfFeeds } from '../routing/feed-route.ts';
import { isOfExtension } from '../routing/route.ts';
import { spanningCommandOf } from '../spanning/spanning-commands.ts';

/** A kind of call that works with one shard, and that several may refuse or divide. */
export interface Mixing {
  readonly database: number;
  /** For people, such as `rename` or `keys in a script`. */
  readonly command: string;
  /**
   * - `slots`: it needs all keys of its database in one shard.
   * - `shards`: it needs all shards, whatever is pinned.
   * - `databases`: it needs both of its databases pinned, or neither.
   */
  readonly scope: 'slots' | 'shards' | 'databases';
  /** It differs from `database` only in the scope `databases`. */
  readonly otherDatabase: number;
}

/** The only kind that also works with several shards, while its slots happen to share one. */
export const undeclaredKeys = 'a script with undeclared keys';

export type Found = (mixing: Mixing, outcome?: 'refused' | 'divided') => void;

/** Whether several shards with these pinned databases refuse or divide such calls. */
export function breaksWith({ scope, database, otherDatabase }: Mixing, pinned: PinnedList) {
  if (scope === 'databases') return pinned.includes(database) !== pinned.includes(otherDatabase);
  return scope === 'shards' || !pinned.includes(database);
}

/** The stream commands of groups. The others of one key work on a whole feed as with one shard. */
const ofGroups = /^x(?:group|ack|pending|claim|autoclaim|info\|(?:groups|consumers))/;

/** Whether any call of a command can mix. Scripts are watched when they run. */
export function mayMix({ name, group, keys, keyPatternsOf, ...info }: CommandInfo): boolean {
  if (group === 'scripting' || group === 'pubsub') return false;
  const hasSeveral = keys.some((spec) => spec.type !== 'range' || spec.first !== spec.last);
  if (hasSeveral || keys.length > 1 || keyPatternsOf !== undefined) return true;
  if (name === 'select') return false;
  return name === 'exec' || info.databasesOf !== undefined || ofGroups.test(name);
}

/** Looks at a call outside a transaction. */
export function findInCall(
  session: Session,
  info: CommandInfo,
  args: readonly string[],
  found: Found,
): void {
  const { db } = session;
  const { name } = info;
  findCrossing(db, info, args, name, found);
  const feedKeys = feedKeysOf(info, args);
  if (feedKeys.length > 0) {
    const isRefused = typeof placeOfFeeds(name, feedKeys, 2, false) === 'string';
    if (isRefused) found(within(db, `${name} of a feed`));
    return;
  }
  const slot = commonSlot(slotOfCall(info, args), name === 'watch' ? watchedSlot(session) : noSlot);
  if (slot !== severalSlots) return;
  found(within(db, name), info.division !== undefined && divides(session) ? 'divided' : 'refused');
}

/** Looks at the transaction that EXEC is about to run. */
export function findInTransaction(session: Session, found: Found): void {
  const { transactions, context } = session;
  const { commands = [], failed = false } = transactions.queued ?? {};
  if (failed) return;
  const databases = new Set(transactions.watched.map(({ db }) => db));
  let db = session.db;
  let slot = watchedSlot(session);
  for (const { command, args } of commands) {
    const { info } = command;
    const where = `${info.name} in a transaction`;
    if (info.name === 'select') db = selectedDatabase(args[1]) ?? db;
    else findCrossing(db, info, args, info.name, found);
    if (isOfExtension(info)) found(within(0, where));
    else if (info.keys.length === 0) {
      const isSpanning = info.name !== 'info' && spanningCommandOf(info.name, false) !== undefined;
      if (isSpanning) found(ofAllShards(db, info, where));
    } else if (feedKeysOf(info, args).length > 0) found(within(db, 'a feed in a transaction'));
    else if (command.data !== null) {
      databases.add(db);
      if (slot !== severalSlots) slot = commonSlot(slot, slotOfCall(info, args));
    }
  }
  const [first = db, ...others] = databases;
  for (const other of others) found(between(first, other, 'exec'));
  if (slot !== severalSlots) return;
  const kind = transactions.watchedKeys > 0 ? 'atomic' : kindOfTransaction(commands);
  const isAllowed = kind === 'series' ? context.settings.crossSlot === 'divide-multi' : true;
  const isDivided = kind !== 'atomic' && isAllowed && divides(session);
  for (const one of databases) found(within(one, 'exec'), isDivided ? 'divided' : 'refused');
}

/**
 * Looks at the keys that a script declares, and returns what looks at its calls. A key of another
 * slot counts although it may be in the same shard, because that holds only by chance.
 */
export function findInScript(keys: readonly string[], first: number, found: Found): ScriptWatch {
  const declared = keys.map(keySlot).reduce(commonSlot, noSlot);
  let db = first;
  let isCounted = declared === severalSlots;
  if (isCounted) found(within(db, 'a script with keys of several slots'));
  return (info, args) => {
    const where = `${info.name} in a script`;
    findCrossing(db, info, args, where, found);
    if (info.name === 'select') {
      db = selectedDatabase(args[1]) ?? db;
      isCounted = false;
    } else if (info.wholeDatabases !== undefined) found(ofAllShards(db, info, where));
    else if (!isCounted && info.group !== 'pubsub') {
      const slot = slotOfCall(info, args);
      isCounted = slot !== noSlot && (slot !== declared || slot === severalSlots);
      if (isCounted) found(within(db, undeclaredKeys));
    }
  };
}

function findCrossing(
  db: number,
  info: CommandInfo,
  args: readonly string[],
  command: string,
  found: Found,
): void {
  const [one, other] = databasesOf(db, info, args);
  if (one !== undefined && other !== undefined && one !== other)
    found(between(one, other, command));
}

function divides({ mode, context, once, transactions }: Session): boolean {
  if ((once ?? transactions.once) !== null) return false;
  return mode !== 'redirect' && context.settings.crossSlot !== 'refuse';
}

function watchedSlot({ transactions }: Session): number {
  return transactions.watched.map(({ key }) => keySlot(key)).reduce(commonSlot, noSlot);
}

function within(database: number, command: string): Mixing {
  return { database, command, scope: 'slots', otherDatabase: database };
}

function between(database: number, otherDatabase: number, command: string): Mixing {
  const text = `${command} with database ${otherDatabase}`;
  return { database, command: text, scope: 'databases', otherDatabase };
}

function ofAllShards(db: number, { wholeDatabases }: CommandInfo, command: string): Mixing {
  return { ...within(db, command), scope: wholeDatabases === 'selected' ? 'slots' : 'shards' };
}
