import type { Keyspace } from '@kiwi/keyspace';
import { storageFigures } from '../../memory/storage-figures.ts';
import type { InfoFields } from '../server/info-sections.ts';

/** The fields of INFO memory about data on disk. A node that keeps all in memory has none. */
export function storageFields(keyspace: Keyspace): InfoFields {
  const figures = storageFigures(keyspace);
  if (figures === null) return [];
  return [
    ['kiwi_storage_state', figures.isOnDisk ? 'on_disk' : 'waiting_for_upgrade'],
    ['kiwi_storage_budget_bytes', figures.budgetBytes],
    ['kiwi_storage_data_bytes', figures.dataBytes],
    ['kiwi_storage_stored_bytes', figures.storedBytes],
    ['kiwi_storage_changed_bytes', figures.changedBytes],
    ['kiwi_storage_merge_backlog_bytes', figures.mergeBacklogBytes],
    ['kiwi_storage_runs_per_stack', figures.runsPerStack.toFixed(2)],
    ['kiwi_storage_hits', figures.hits],
    ['kiwi_storage_misses', figures.misses],
    ['kiwi_storage_reads', figures.reads],
    ['kiwi_storage_blocking_reads', figures.blockingReads],
    ['kiwi_storage_read_bytes', figures.readBytes],
    ['kiwi_storage_written_bytes', figures.writtenBytes],
  ];
}
