import { HashValue } from '@kiwi/datatypes';
import type { IndexedHash, ReadonlyHashValue } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import { wrongType } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';

export type WritableHash = HashValue | IndexedHash;

/**
 * A read-only view of the hash at a key, without expired fields. Undefined when the key does not
 * exist or all fields are expired. Throws WRONGTYPE for another type.
 * It is valid until another key is borrowed; see `Database.borrow`.
 */
export function hashAt(db: Database, key: string): ReadonlyHashValue | undefined {
  const value = db.borrow(key);
  if (value === undefined) return undefined;
  if (!isHash(value)) throw wrongType;
  const visible = db.visibleHash(value);
  return visible === value || visible.size > 0 ? visible : undefined;
}

/**
 * Works like {@link hashAt}, for a command that changes the hash. Expired fields are still
 * included; see {@link expireDueFields}. Call {@link hashChanged} after changing deadlines.
 */
export function hashForWrite(db: Database, key: string): WritableHash | undefined {
  const value = db.borrowForWrite(key, 'hash', 'signalled');
  if (value === undefined || (typeof value === 'object' && value.type === 'hash')) return value;
  throw wrongType;
}

function isHash(value: ReadonlyValue): value is ReadonlyHashValue {
  return typeof value === 'object' && value.type === 'hash';
}

/**
 * Deletes those of the fields that have expired, and the key with its last field. So their event
 * comes before that of the write which names them.
 */
export function expireDueFields(
  { db, keyspace }: CommandContext,
  key: string,
  fields: readonly string[],
): void {
  if (keyspace.revision < revision.fifth) return;
  const due = db.overdueFields(key, fields);
  const hash = due.length === 0 ? undefined : hashForWrite(db, key);
  if (hash === undefined) return;
  const deleted = due.filter((field) => hash.delete(field));
  db.expiryCounts.fields += deleted.length;
  db.notify('h', 'hexpired', key, deleted);
  hashChanged(db, key, hash);
}

/** Before the fifth revision, a write deletes an expired field without an event. */
function dropDueField(db: Database, hash: WritableHash, field: string): void {
  if (hash.expiring > 0 && hash.has(field) && !db.visibleHash(hash).has(field)) hash.delete(field);
}

/** Call after removing fields or changing deadlines. Deletes the key when no field is left. */
export function hashChanged(db: Database, key: string, hash: WritableHash): void {
  if (hash.size > 0) db.fieldDeadlinesChanged(key);
  else if (db.delete(key)) db.notify('g', 'del', key);
}

/**
 * Sets the alternating fields and values in `args` from `first` on. Returns the number of new
 * fields. Removes the deadlines of the fields unless `keepDeadlines` is set.
 */
export function setFields(
  context: CommandContext,
  key: string,
  args: readonly string[],
  first: number,
  keepDeadlines = false,
): number {
  const { db } = context;
  let hash = hashForWrite(db, key);
  if (hash !== undefined && hash.expiring > 0 && db.hasPassed(hash.firstDeadline)) {
    expireDueFields(context, key, fieldsOfPairs(args, first));
    if (!db.has(key)) hash = undefined;
  }
  if (hash === undefined) {
    const created = HashValue.of(args, first);
    db.putKeepingTtl(key, created);
    return created.size;
  }
  const hadDeadlines = hash.expiring > 0;
  let added = 0;
  for (let i = first; i + 1 < args.length; i += 2) {
    const field = args[i] as string;
    if (hadDeadlines) {
      dropDueField(db, hash, field);
      if (!keepDeadlines) hash.clearDeadline(field);
    }
    if (hash.set(field, args[i + 1] as string)) added++;
  }
  if (hadDeadlines) db.fieldDeadlinesChanged(key);
  return added;
}

/** The fields that {@link setFields} sets. */
export function fieldsOfPairs(args: readonly string[], first: number): string[] {
  return args.filter((_, i) => i >= first && (i - first) % 2 === 0);
}
