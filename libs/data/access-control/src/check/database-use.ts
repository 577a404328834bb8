import type { CommandInfo } from '@kiwi/commands';
import type { Databases } from '../user/databases.ts';

/** These change or show the data of every database. */
const ofAllDatabases = /^(?:flushall|p?sync|monitor|replicaof|slaveof|debug(?:\|.*)?)$/;
const dataCategories = new Set(['keyspace', 'read', 'write']);

/**
 * What keeps a call from running with these databases: the index of a database that it names, or
 * else the name of the command. Null if nothing does.
 * @param selected the database in which the call runs
 */
export function deniedDatabase(
  databases: Databases,
  command: CommandInfo,
  args: readonly string[],
  selected: number,
): string | null {
  if (databases.isAll) return null;
  // The command itself refuses a text that is no number.
  const named = namedDatabases(command.name, args).find(
    (text) => Number.isInteger(Number(text)) && !databases.allows(Number(text)),
  );
  if (named !== undefined) return named;
  const isDenied =
    ofAllDatabases.test(command.name) || (usesSelected(command) && !databases.allows(selected));
  return isDenied ? (args[0] ?? command.name) : null;
}

function namedDatabases(name: string, args: readonly string[]): readonly string[] {
  switch (name) {
    case 'select':
    case 'swapdb':
      return args.slice(1);
    case 'move':
      return args.slice(2);
    case 'copy':
      return args.filter((_, i) => i > 3 && args[i - 1]?.toLowerCase() === 'db');
    default:
      return [];
  }
}

function usesSelected({ name, categories, keys }: CommandInfo): boolean {
  if (name === 'swapdb') return false;
  return (
    categories.some((category) => dataCategories.has(category)) ||
    keys.some(({ flags }) => !flags.includes('not_key'))
  );
}
