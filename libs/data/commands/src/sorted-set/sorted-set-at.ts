import { formatDouble, sortedSetOf } from '@kiwi/datatypes';
import type {
  IndexedSortedSet,
  ReadonlySortedSetValue,
  ScoredMember,
  SortedSetValue,
} from '@kiwi/datatypes';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import { reserveResult } from '../limits/reserving.ts';
import { wrongType } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';

export type WritableSortedSet = SortedSetValue | IndexedSortedSet;

/**
 * A read-only view of the sorted set at a key, or undefined when the key does not exist. Throws
 * WRONGTYPE for another type.
 * It is valid until another key is borrowed; see `Database.borrow`.
 */
export function sortedSetAt(db: Database, key: string): ReadonlySortedSetValue | undefined {
  const value = db.borrow(key);
  if (value === undefined || isSortedSet(value)) return value;
  throw wrongType;
}

/** Works like {@link sortedSetAt}, for a command that changes the set. */
export function sortedSetForWrite(db: Database, key: string): WritableSortedSet | undefined {
  const value = db.borrowForWrite(key, 'zset', 'untouched');
  if (value === undefined || (typeof value === 'object' && value.type === 'zset')) return value;
  throw wrongType;
}

export function isSortedSet(value: ReadonlyValue): value is ReadonlySortedSetValue {
  return typeof value === 'object' && value.type === 'zset';
}

/**
 * Removes elements from position `first` on from an existing set. Deletes the key when the set
 * becomes empty. Sends the key event `event`.
 */
export function removeRangeAt(
  db: Database,
  key: string,
  position: number,
  count: number,
  event: string,
): void {
  if (count <= 0) return;
  if (sortedSetAt(db, key)?.size !== count) {
    sortedSetForWrite(db, key)?.removeRange(position, count);
    db.notify('z', event, key);
    return;
  }
  db.delete(key);
  db.notify('z', event, key);
  db.notify('g', 'del', key);
}

/**
 * Stores elements at a key, without a deadline, or deletes the key when there are none. Returns the
 * number of elements. Sends the key event `event`.
 */
export function storeSortedSet(
  context: CommandContext,
  key: string,
  elements: readonly ScoredMember[],
  event: string,
): number {
  const { db } = context;
  if (elements.length > 0) {
    const set = sortedSetOf(elements);
    reserveResult(context, key, set);
    db.put(key, set);
    db.notify('z', event, key);
  } else if (db.delete(key)) db.notify('g', 'del', key);
  return elements.length;
}

const wordsPerCommand = 1000;

/** Commands that store the sorted set at a key, for a replica that cannot compute it. */
export function storeEffects(db: Database, key: string): string[][] {
  const commands = [['DEL', key]];
  const set = sortedSetAt(db, key);
  let zadd: string[] | null = null;
  set?.forRange(0, set.size, (member, score) => {
    if (zadd === null || zadd.length >= wordsPerCommand) commands.push((zadd = ['ZADD', key]));
    zadd.push(formatDouble(score), member);
  });
  return commands;
}
