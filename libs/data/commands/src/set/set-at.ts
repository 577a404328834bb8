import { SetValue } from '@kiwi/datatypes';
import type { IndexedSet, ReadonlySetValue } from '@kiwi/datatypes';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import { wrongType } from '../table/command-error.ts';

/**
 * A read-only view of the set at a key, or undefined when the key does not exist. Throws WRONGTYPE
 * for another type.
 * It is valid until another key is borrowed; see `Database.borrow`.
 */
export function setAt(db: Database, key: string): ReadonlySetValue | undefined {
  const value = db.borrow(key);
  if (value === undefined || isSet(value)) return value;
  throw wrongType;
}

/** Works like {@link setAt}, for a command that changes the set. */
export function setForWrite(db: Database, key: string): SetValue | IndexedSet | undefined {
  const value = db.borrowForWrite(key, 'set', 'untouched');
  if (value === undefined || (typeof value === 'object' && value.type === 'set')) return value;
  throw wrongType;
}

export function isSet(value: ReadonlyValue): value is ReadonlySetValue {
  return typeof value === 'object' && value.type === 'set';
}

/**
 * Adds the members in `args` from `first` on. Creates the set if needed. Returns the number of new
 * members.
 */
export function addMembers(
  db: Database,
  key: string,
  args: readonly string[],
  first: number,
): number {
  const found = setAt(db, key);
  // The key counts as changed only when a member is added.
  if (found !== undefined && hasAll(found, args, first)) return 0;
  const set = setForWrite(db, key) ?? new SetValue();
  set.expect(args.length - first, args[first] as string);
  let added = 0;
  for (let i = first; i < args.length; i++) if (set.add(args[i] as string)) added++;
  if (found === undefined) db.putKeepingTtl(key, set);
  db.notify('s', 'sadd', key);
  return added;
}

function hasAll(set: ReadonlySetValue, args: readonly string[], first: number): boolean {
  for (let i = first; i < args.length; i++) if (!set.has(args[i] as string)) return false;
  return true;
}

/**
 * Removes members from an existing set, and deletes the key when the set becomes empty. Returns the
 * number of removed members. Sends the key event `event`.
 */
export function removeMembers(
  db: Database,
  key: string,
  members: readonly string[],
  event: 'srem' | 'spop' = 'srem',
): number {
  const set = setForWrite(db, key) as SetValue | IndexedSet;
  let removed = 0;
  for (const member of members) if (set.delete(member)) removed++;
  db.notify('s', event, key);
  if (set.size === 0) {
    db.delete(key);
    db.notify('g', 'del', key);
  }
  return removed;
}
