import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

const SQLITE_BUSY = 5;
const foreverMs = 2 ** 31 - 1;

/**
 * Waits until no other process has the lock. SQLite is the only way of Node.js to a file lock of
 * the system, which ends with its process even after a kill.
 */
export function lockUntilExit(file: string) {
  mkdirSync(dirname(file), { recursive: true });
  const database = new DatabaseSync(file);
  // The listener also keeps the garbage collector from closing the database.
  process.once('exit', () => database.close());
  try {
    database.exec('BEGIN IMMEDIATE');
  } catch (error) {
    if ((error as { errcode?: number }).errcode !== SQLITE_BUSY) throw error;
    console.error('Waiting for another build of this checkout.');
    database.exec(`PRAGMA busy_timeout = ${foreverMs}; BEGIN IMMEDIATE`);
  }
}
