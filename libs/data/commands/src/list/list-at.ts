import { ListValue } from '@kiwi/datatypes';
import type { ReadonlyListValue } from '@kiwi/datatypes';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import { syntaxError, wrongType } from '../table/command-error.ts';

/** An end of a list. */
export type ListEnd = 'left' | 'right';

/**
 * A read-only view of the list at a key, or undefined when the key does not exist. Throws WRONGTYPE
 * for another type.
 * It is valid until another key is borrowed; see `Database.borrow`.
 */
export function listAt(db: Database, key: string): ReadonlyListValue | undefined {
  const value = db.borrow(key);
  if (value === undefined || isList(value)) return value;
  throw wrongType;
}

/** Works like {@link listAt}, for a command that changes the list. */
export function listForWrite(db: Database, key: string): ListValue | undefined {
  const value = db.borrowForWrite(key, 'list', 'untouched');
  if (value === undefined || value instanceof ListValue) return value;
  throw wrongType;
}

export function isList(value: ReadonlyValue): value is ReadonlyListValue {
  return typeof value === 'object' && value.type === 'list';
}

/** Reads LEFT or RIGHT; throws a syntax error for anything else. */
export function listEnd(text: string | undefined): ListEnd {
  const end = text?.toLowerCase();
  if (end === 'left' || end === 'right') return end;
  throw syntaxError;
}

export function push(list: ListValue, end: ListEnd, element: string): void {
  if (end === 'left') list.pushFirst(element);
  else list.pushLast(element);
}

/** Adds an element at one end. Creates the list if needed. */
export function pushAt(db: Database, key: string, end: ListEnd, element: string): void {
  const existing = listForWrite(db, key);
  const list = existing ?? new ListValue();
  push(list, end, element);
  if (existing === undefined) db.putKeepingTtl(key, list);
  db.notify('l', end === 'left' ? 'lpush' : 'rpush', key);
}

/** Removes an element from one end of a list. Returns undefined when the list is empty. */
export function pop(list: ListValue, end: ListEnd): string | undefined {
  return end === 'left' ? list.popFirst() : list.popLast();
}

/**
 * Removes up to `count` elements from one end of a list, if any. Deletes the key when the list
 * becomes empty.
 */
export function popAt(db: Database, key: string, end: ListEnd, count: number): string[] {
  const list = listForWrite(db, key);
  if (list === undefined) return [];
  const popped = list.popSeveral(end === 'left', count);
  db.notify('l', end === 'left' ? 'lpop' : 'rpop', key);
  deleteEmptyList(db, key, list);
  return popped;
}

/** Deletes the key when its list is empty. */
export function deleteEmptyList(db: Database, key: string, list: ListValue): void {
  if (list.size > 0) return;
  db.delete(key);
  db.notify('g', 'del', key);
}
