import { PageMiss } from '@kiwi/runs';
import type { RecordStore, Section, StoredRecord } from '@kiwi/runs';

/**
 * Reads in progress, or null if everything is at hand. The promise never rejects: a prefetch only
 * fills the cache, and the lookup that follows meets any error itself.
 */
export type Prefetch = Promise<unknown> | null;

/** Waits for all of them. */
export function allOf(reads: readonly Promise<unknown>[]): Prefetch {
  return reads.length > 1 ? Promise.all(reads) : (reads[0] ?? null);
}

/** Works like `Section.scan`, but never blocks. It ends early if the cache could not keep more. */
export function prefetchScan(
  records: RecordStore,
  section: Section,
  place: number,
  key: string,
  visit: (record: StoredRecord) => boolean,
): Prefetch {
  let bytesLeft = records.prefetchBytesMax;
  const attempt = (): Prefetch => {
    records.isBlocking = false;
    try {
      section.scan(place, key, (record) => {
        place = record.place;
        key = `${record.key}\0`;
        bytesLeft -= key.length + record.to - record.from;
        return visit(record) && bytesLeft > 0;
      });
      return null;
    } catch (error) {
      return error instanceof PageMiss ? error.loaded : null;
    } finally {
      records.isBlocking = true;
    }
  };
  return attempt()?.then(() => repeat(attempt)) ?? null;
}

async function repeat(attempt: () => Prefetch): Promise<void> {
  for (let read = attempt(); read !== null; read = attempt()) await read;
}
