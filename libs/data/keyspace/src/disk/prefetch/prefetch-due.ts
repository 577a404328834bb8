import type { Database } from '../../database.ts';
import type { Keyspace } from '../../keyspace.ts';
import { allOf } from './prefetch-scan.ts';
import type { Prefetch } from './prefetch-scan.ts';

/** Whether keys that are only on disk may expire by this time. */
export function hasDueOnDisk({ databases }: Keyspace, timeMs: number): boolean {
  return databases.some((database) => mayBeDue(database, timeMs));
}

/** Reads the first `count` keys of each database that expire by this time. */
export function prefetchDue(keyspace: Keyspace, timeMs: number, count: number): Prefetch {
  const reads: Promise<unknown>[] = [];
  for (const database of keyspace.databases) {
    const { stored } = database.contents;
    if (stored === null || !mayBeDue(database, timeMs)) continue;
    const { records } = stored.disk;
    const read = stored.alarms.prefetch(records, timeMs, count, (key) => database.prefetch(key));
    if (read !== null) reads.push(read);
  }
  return allOf(reads);
}

function mayBeDue({ contents, size }: Database, timeMs: number): boolean {
  return size > 0 && contents.stored !== null && contents.stored.alarms.nextMs <= timeMs;
}
