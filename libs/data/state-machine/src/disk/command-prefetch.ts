import { keysOf } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { prefetchPage, prefetchWithValue } from '@kiwi/keyspace';
import type { Database, Prefetch } from '@kiwi/keyspace';

/** These commands replace or remove a large value without reading it. */
const blindCommands = new Set(['set', 'setex', 'psetex', 'mset', 'del', 'unlink']);
const scanCountDefault = 10;

/**
 * Starts the reads that a command will need for its declared keys, and adds them to `reads`.
 * It stops when that list has `readsMax` elements.
 */
export function prefetchCommand(
  database: Database,
  command: CommandInfo,
  args: readonly string[],
  reads: Promise<unknown>[],
  readsMax: number,
): void {
  const { keys, name } = command;
  const spec = keys[0];
  if (spec === undefined) {
    if (name === 'scan') add(reads, prefetchPage(database, Number(args[1]), scanCountOf(args)));
    return;
  }
  const prefetch = blindCommands.has(name) ? prefetchKey : prefetchWithValue;
  // Most commands have one key, and hot ones must not pay for a list.
  if (keys.length === 1 && spec.type === 'range' && spec.first === spec.last) {
    const key = args[spec.first];
    if (key !== undefined) add(reads, prefetch(database, key));
    return;
  }
  for (const key of keysOf(command, args)) {
    if (reads.length >= readsMax) return;
    add(reads, prefetch(database, key));
  }
}

function prefetchKey(database: Database, key: string): Prefetch {
  return database.prefetch(key);
}

function add(reads: Promise<unknown>[], read: Prefetch): void {
  if (read !== null) reads.push(read);
}

function scanCountOf(args: readonly string[]): number {
  let count = scanCountDefault;
  for (let i = 2; i + 1 < args.length; i += 2) {
    if (args[i]?.toLowerCase() === 'count') count = Number(args[i + 1]) || count;
  }
  return count;
}
