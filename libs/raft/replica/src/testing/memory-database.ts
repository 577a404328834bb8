import { compareKeys, sortedRows } from '../state/database.ts';
import type { Database } from '../state/database.ts';

/** Stands in for LevelDB. */
export function memoryDatabase(): Database {
  const rows = new Map<string, Uint8Array>();
  return {
    get: (key) => rows.get(key),
    from: (first) => sortedRows(rows).filter(([key]) => compareKeys(key, first) >= 0),
    async write(changes) {
      for (const [key, value] of changes) {
        if (value === null) rows.delete(key);
        else rows.set(key, value);
      }
    },
    close: () => Promise.resolve(),
  };
}
