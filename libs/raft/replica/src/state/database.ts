import type { Logger } from '@kiwi/kernel';
import { openDatabase } from '@kiwi/log-storage';
import type { Changes, Row, Rows } from './rows.ts';

/** Rows in the order of their keys' UTF-8. */
export interface Database {
  get(key: string): Uint8Array | undefined;
  /** The rows from a key on, as they are at the time of this call. */
  from(key: string): Rows & { close?(): Promise<void> };
  /** Writes all changes durably, or none. */
  write(changes: Changes): Promise<void>;
  close(): Promise<void>;
}

export function compareKeys(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}

export function sortedRows(rows: Iterable<Row>): Row[] {
  return [...rows].sort(([a], [b]) => compareKeys(a, b));
}

/** Checks the files first, because LevelDB itself would skip what is damaged. */
export async function openLevel(directory: string, logger: Logger): Promise<Database> {
  const level = await openDatabase(directory, logger);
  const keyEncoding = 'utf8';
  return {
    get: (key) => level.getSync(Buffer.from(key)),
    from: (gte) => level.iterator<string, Uint8Array>({ gte, keyEncoding }),
    write: (changes) =>
      level.batch<string, Uint8Array>(
        Array.from(changes, ([key, value]) =>
          value === null ? { type: 'del' as const, key } : { type: 'put' as const, key, value },
        ),
        { keyEncoding, sync: true },
      ),
    close: () => level.close(),
  };
}
