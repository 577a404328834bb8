import type { CommandInfo } from '@kiwi/commands';
import { databaseCount } from '@kiwi/keyspace';
import type { PinnedList } from '@kiwi/sharding';

/** These name no key, and use all keys of the selected database. */
const ofSelectedDatabase = new Set(['dbsize', 'flushdb', 'keys', 'randomkey', 'scan']);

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
  if (command.name === 'swapdb') return databasesOf(db, 'swapdb', args).some(isIn(pinned));
  return pinned.includes(db) && (command.keys.length > 0 || ofSelectedDatabase.has(command.name));
}

/**
 * The error line for MOVE, COPY, SWAPDB or SELECT between a pinned database and another. Null for
 * all other calls.
 */
export function refusalOfCrossing(
  pinned: PinnedList,
  db: number,
  { name }: CommandInfo,
  args: readonly string[],
): string | null {
  const databases = databasesOf(db, name, args);
  if (databases.length === 0) return null;
  const [inside, outside] = [databases.find(isIn(pinned)), databases.find(isIn(pinned, false))];
  if (inside === undefined || outside === undefined) return null;
  return `CROSSSLOT Database ${inside} is pinned to shard 0 and database ${outside} is not, so '${name}' cannot go from one to the other`;
}

function isIn(pinned: PinnedList, wanted = true): (db: number) => boolean {
  return (db) => pinned.includes(db) === wanted;
}

const none: readonly number[] = [];

/** The two databases of a call that has two. The command itself refuses one that does not exist. */
function databasesOf(db: number, name: string, args: readonly string[]): readonly number[] {
  switch (name) {
    case 'select':
      return existing([String(db), args[1]]);
    case 'move':
      return existing([String(db), args[2]]);
    case 'copy':
      // The last of repeated options wins.
      return existing([
        String(db),
        args.findLast((_, i) => i > 3 && /^db$/i.test(args[i - 1] ?? '')),
      ]);
    case 'swapdb':
      return existing([args[1], args[2]]);
    default:
      return none;
  }
}

function existing(texts: readonly (string | undefined)[]): readonly number[] {
  const databases = texts.map((text = '') => (/^\d+$/.test(text) ? Number(text) : Infinity));
  return databases.every((db) => db < databaseCount) ? databases : none;
}
