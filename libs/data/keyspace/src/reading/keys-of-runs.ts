import { RecordStore } from '@kiwi/runs';
import type { Section } from '@kiwi/runs';
import { namedPageError } from '../checkpoint/named-page-error.ts';
import { KeyRecord } from '../disk/format/key-record.ts';
import type { RunsHeader } from '../disk/format/runs-header.ts';
import { sectionsOf } from '../disk/format/sections.ts';
import { readInline } from '../slot/inline-value.ts';
import type { KeyBatches, NamedPages, StoredKey } from './stored-key.ts';
import { StoredParts } from './stored-parts.ts';

/** Enough for the summaries of the pages that one scan has open. */
const cacheBytes = 4 * 1024 * 1024;
/** A batch ends with the record that reaches this size. Each record counts `keyBytes` more. */
const batchBytes = 256 * 1024;
const keyBytes = 100;

/** The keys of a checkpoint with runs, by a sequential scan. Its reads block. */
export async function* keysOfRuns({ tables, catalog }: RunsHeader, pages: NamedPages): KeyBatches {
  const store = RecordStore.open(catalog, pages);
  store.cacheBytesMax = cacheBytes;
  for (const [database, { tableId }] of tables.entries()) {
    const { keys, parts } = sectionsOf(tableId);
    try {
      yield* keysOfTable(database, store.section(keys), new StoredParts(store.section(parts)));
    } catch (error) {
      throw namedPageError(`a key of database ${database}`, error);
    }
  }
}

function* keysOfTable(database: number, keys: Section, parts: StoredParts): Generator<StoredKey[]> {
  const record = new KeyRecord();
  let [nextPlace, nextKey] = [0, ''];
  for (;;) {
    const batch: StoredKey[] = [];
    let room = batchBytes;
    keys.scan(nextPlace, nextKey, (found) => {
      const { kind, deadlineMs, bytes, from, to, large } = record.read(found);
      const { key } = found;
      const value = large === null ? readInline(kind, bytes, from, to) : parts.valueOf(large);
      batch.push({ database, key, deadlineMs: deadlineMs === Infinity ? null : deadlineMs, value });
      nextPlace = found.place;
      room -= keyBytes + key.length + to - from;
      return room > 0;
    });
    const last = batch.at(-1);
    if (last === undefined) return;
    nextKey = `${last.key}\0`;
    yield batch;
  }
}
