import { RecordStore } from '@kiwi/runs';
import { ChangeTracker } from '../checkpoint/change-tracker.ts';
import type { LoadedKeyspace } from '../checkpoint/keyspace-loader.ts';
import { namedPageError } from '../checkpoint/named-page-error.ts';
import { Table } from '../table.ts';
import type { DiskSettings } from './disk-settings.ts';
import { DiskStore } from './disk-store.ts';
import type { RunPages } from './disk-store.ts';
import { readRunsHeader } from './format/runs-header.ts';

/**
 * Opens a checkpoint with runs for `Keyspace.replaceWith`. It reads no page, so it takes about the
 * same time at any size.
 *
 * @param keyspace the one that will take the result
 * @throws StorageError if the header is damaged, or of another release
 */
export function openRuns(
  header: Uint8Array,
  pages: RunPages,
  { hashSeed, diskSettings }: { readonly hashSeed: number; readonly diskSettings: DiskSettings },
): LoadedKeyspace {
  try {
    const { appliedMs, tables: summaries, catalog } = readRunsHeader(header);
    const tracker = new ChangeTracker(hashSeed);
    const records = RecordStore.open(catalog, pages, { limits: diskSettings.limits ?? {} });
    const disk = new DiskStore(tracker, records, pages);
    const tables = summaries.map(({ tableId, counts, logicalBytes, lastLargeId }) => {
      tracker.reserve(tableId, 0);
      return disk.add(new Table(tracker, tableId, counts), logicalBytes, lastLargeId).table;
    });
    return { tracker, tables, appliedMs, disk };
  } catch (error) {
    throw namedPageError('its header', error);
  }
}
