import { hasFullKey } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { StorageError } from '@kiwi/kernel';
import type { Database, Keyspace } from '@kiwi/keyspace';

/** Whether a script declares a key that must not grow. It then runs as if the memory were full. */
export function declaresFullKey(
  { disk, databases }: Keyspace,
  db: number,
  command: DataCommand,
  args: readonly string[],
): boolean {
  try {
    return disk !== null && hasFullKey(databases[db] as Database, command, args);
  } catch (error) {
    // The script meets the failing disk itself, where the node knows what to do about it.
    if (error instanceof StorageError) return false;
    throw error;
  }
}
