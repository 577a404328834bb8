import { singleOf } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';

const ofStorage = singleOf(({ storage }) => storage ?? null);

/** Data on disk, and the part of them that is in memory. */
export const storageMetrics: readonly MetricDefinition[] = [
  ofStorage(
    'kiwi_storage_on_disk',
    'gauge',
    '1 if the data are on disk. 0 while storage.memory_bytes waits for older members.',
    ({ isOnDisk }) => (isOnDisk ? 1 : 0),
  ),
  ofStorage(
    'kiwi_storage_budget_bytes',
    'gauge',
    'Memory that this process may use for its data.',
    ({ budgetBytes }) => budgetBytes,
  ),
  ofStorage(
    'kiwi_storage_data_bytes',
    'gauge',
    'Memory that all keys and values would take if they were loaded.',
    ({ dataBytes }) => dataBytes,
  ),
  ofStorage(
    'kiwi_storage_stored_bytes',
    'gauge',
    'Size of the data on disk.',
    ({ storedBytes }) => storedBytes,
  ),
  ofStorage(
    'kiwi_storage_changed_bytes',
    'gauge',
    'Memory of the changes that wait for a checkpoint.',
    ({ changedBytes }) => changedBytes,
  ),
  ofStorage(
    'kiwi_storage_merge_backlog_bytes',
    'gauge',
    'Size of the runs that are due for a merge.',
    ({ mergeBacklogBytes }) => mergeBacklogBytes,
  ),
  ofStorage(
    'kiwi_storage_runs_per_stack',
    'gauge',
    'Mean number of runs in which a key may be. It rises to 12 when merges fall behind.',
    ({ runsPerStack }) => runsPerStack,
  ),
  ofStorage(
    'kiwi_storage_hits_total',
    'counter',
    'Lookups that found their key in memory.',
    ({ hits }) => hits,
  ),
  ofStorage(
    'kiwi_storage_misses_total',
    'counter',
    'Lookups that had to load their key.',
    ({ misses }) => misses,
  ),
  ofStorage(
    'kiwi_storage_reads_total',
    'counter',
    'Reads from disk for lookups and scans.',
    ({ reads }) => reads,
  ),
  ofStorage(
    'kiwi_storage_blocking_reads_total',
    'counter',
    'Reads from disk during which the node did nothing else.',
    ({ blockingReads }) => blockingReads,
  ),
  ofStorage(
    'kiwi_storage_read_bytes_total',
    'counter',
    'Bytes read for lookups and scans.',
    ({ readBytes }) => readBytes,
  ),
  ofStorage(
    'kiwi_storage_written_bytes_total',
    'counter',
    'Bytes that checkpoints wrote as runs, including merges.',
    ({ writtenBytes }) => writtenBytes,
  ),
];
