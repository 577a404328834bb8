import { keysOf } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { databaseCount, keySlot, revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import type { PinnedList, Shard } from '@kiwi/sharding';

/** A call names no key. */
export const noSlot = -1;
/** The keys of a call are in different slots. */
export const severalSlots = -2;
/** All keys of pinned databases count as one slot, which belongs to shard 0. */
export const pinnedSlot = -3;

/** The slot of all keys of a call, {@link noSlot} or {@link severalSlots}. */
export function slotOfCall(command: CommandInfo, args: readonly string[]): number {
  const { keys } = command;
  const spec = keys[0];
  if (spec === undefined) return noSlot;
  if (keys.length === 1 && spec.type === 'range' && spec.first === spec.last) {
    const key = args[spec.first];
    return key === undefined ? noSlot : keySlot(key);
  }
  if (keys.length === 1 && spec.type === 'range' && spec.last < 0) {
    return slotOfRange(args, spec.first, args.length + spec.last, spec.step);
  }
  return slotsOfCall(command, args).reduce(commonSlot, noSlot);
}

/** It stops at the second slot, so a long batch of unrelated keys costs only two hashes. */
function slotOfRange(args: readonly string[], first: number, last: number, step: number): number {
  let slot = noSlot;
  for (let at = first; at <= last && slot !== severalSlots; at += step) {
    slot = commonSlot(slot, keySlot(args[at] as string));
  }
  return slot;
}

/** The slot of each key of a call. A pattern of SORT may stand for {@link severalSlots}. */
export function slotsOfCall(command: CommandInfo, args: readonly string[]): number[] {
  const slots = keysOf(command, args).map(keySlot);
  const patterns = command.keyPatternsOf?.(args);
  return patterns === undefined ? slots : [...slots, ...patterns.map(slotOfPattern)];
}

/** The slot of two calls together. */
export function commonSlot(one: number, other: number): number {
  if (one === noSlot || one === other) return other;
  return other === noSlot ? one : severalSlots;
}

/** What a script needs to know of its shard; see `OwnedSlots`. */
export interface ScriptSlots {
  readonly hasAllKeys: boolean;
  readonly pinned: PinnedList;
  isOpen(slot: number, isWrite: boolean): boolean;
}

const nonLocalKey =
  'ERR Script attempted to access a non local key in a cluster node. Pass a key to the script, and give all its keys the same {hash tag}';

/**
 * Why a script must not make a call in this shard, as an error line. Null if it may.
 * @param db the database that the script has selected
 */
export function refusalInShard(
  slots: ScriptSlots,
  db: number,
  command: CommandInfo,
  args: readonly string[],
  rules: Revision,
): string | null {
  const { pinned } = slots;
  if (pinned.length > 0) {
    const crossing = refusalOfCrossing(pinned, db, command, args);
    if (crossing !== null) return crossing;
    // A script that has begun in another database may run in any shard.
    if (pinned.includes(db) && isPinnedCall(pinned, db, command, args)) return null;
  }
  if (command.wholeDatabases !== undefined) {
    return `CROSSSLOT A script runs in one shard, and '${command.name}' needs all of them`;
  }
  if (command.group === 'pubsub') return null;
  const isWrite = command.flags.includes('write');
  if (slotsOfCall(command, args).every((slot) => slots.isOpen(slot, isWrite))) return null;
  // A script can catch the error and store its text.
  if (rules < revision.fifth) return nonLocalKey;
  const remedy = rules < revision.ninth ? 'cluster.pinned_databases' : 'kiwi pin';
  return `${nonLocalKey}, or use a pinned database (${remedy})`;
}

/** The part that a shard has of a feed in a database. Null if it has all keys of that database. */
export function feedPartOf({ index, count }: Shard, pinned: PinnedList, db: number): number | null {
  return (index === 0 && count === 1) || pinned.includes(db) ? null : index;
}

/** Only a hash tag before the `*` fixes the slot. */
function slotOfPattern(pattern: string): number {
  return /^[^{*]*\{[^}*]+\}/.test(pattern) ? keySlot(pattern) : severalSlots;
}

/**
 * Whether a call uses pinned databases alone, or is refused by {@link refusalOfCrossing}.
 * @param db the selected database
 */
export function isPinnedCall(
  pinned: PinnedList,
  db: number,
  command: CommandInfo,
  args: readonly string[],
): boolean {
  const { keys, wholeDatabases } = command;
  if (wholeDatabases === 'named') return databasesOf(db, command, args).some(isIn(pinned));
  return pinned.includes(db) && (keys.length > 0 || wholeDatabases === 'selected');
}

/**
 * The error line for MOVE, COPY, SWAPDB or SELECT between a pinned database and another. Null for
 * all other calls.
 */
export function refusalOfCrossing(
  pinned: PinnedList,
  db: number,
  command: CommandInfo,
  args: readonly string[],
): string | null {
  const databases = databasesOf(db, command, args);
  if (databases.length === 0) return null;
  const inside = databases.find(isIn(pinned));
  const outside = databases.find(isIn(pinned, false));
  if (inside === undefined || outside === undefined) return null;
  return `CROSSSLOT Database ${inside} is pinned to shard 0 and database ${outside} is not, so '${command.name}' cannot go from one to the other`;
}

function isIn(pinned: PinnedList, wanted = true): (db: number) => boolean {
  return (db) => pinned.includes(db) === wanted;
}

const none: readonly number[] = [];

/** The two databases of a call that has two. The command itself refuses one that does not exist. */
export function databasesOf(
  db: number,
  command: CommandInfo,
  args: readonly string[],
): readonly number[] {
  const named = command.databasesOf?.(args);
  if (named === undefined) return none;
  const texts = command.wholeDatabases === 'named' ? named : [String(db), named.at(-1)];
  const databases = texts.map((text = '') => (/^\d+$/.test(text) ? Number(text) : Infinity));
  return databases.every((db) => db < databaseCount) ? databases : none;
}
