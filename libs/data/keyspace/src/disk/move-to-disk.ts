import { RecordStore } from '@kiwi/runs';
import type { ChangeTracker } from '../table/change-tracker.ts';
import type { Table } from '../table/table.ts';
import type { DiskSettings } from './disk-settings.ts';
import { DiskStore } from './disk-store.ts';

/**
 * Gives tables in memory a store without records. `DiskStore.moveKeys` then turns their keys into
 * changed records, which the next checkpoint writes as runs. No cut may be in progress.
 */
export function beginMoveToDisk(
  tracker: ChangeTracker,
  tables: readonly Table[],
  settings: DiskSettings,
): DiskStore {
  const disk = new DiskStore(tracker, new RecordStore({ limits: settings.limits ?? {} }), null);
  for (const table of tables) {
    table.takeDirty();
    table.pages.written.clear();
    disk.add(table).changes.recordedSlots = table.counts.nextFilledSlot(0);
  }
  tracker.largePages.clear();
  tracker.droppedTables = [];
  return disk;
}
