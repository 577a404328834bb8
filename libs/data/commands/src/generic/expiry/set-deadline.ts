import type { Database } from '@kiwi/keyspace';

/**
 * Sets the deadline (Unix milliseconds) of an existing key. A deadline that has passed deletes the
 * key.
 */
export function setDeadlineOrDelete(db: Database, key: string, deadlineMs: number): void {
  if (db.hasPassed(deadlineMs)) {
    db.delete(key);
    db.notify('g', 'del', key);
  } else {
    db.setDeadline(key, deadlineMs);
    db.notify('g', 'expire', key);
  }
}
