import { seconds, numbersOf } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';

const ofPersistence = numbersOf(({ persistence }) => persistence);
const ofDisk = numbersOf(({ persistence }) => persistence?.diskHealth);
const ofBackup = numbersOf(({ backup }) => backup);

/** What is stored: the log, checkpoints and the backup. */
export const persistenceMetrics: readonly MetricDefinition[] = [
  ...ofPersistence({
    kiwi_loading: [
      'loading',
      '1 while the checkpoint is loaded and the log replayed at the start.',
    ],
    kiwi_log_bytes: ['logBytes', 'Size of the log.'],
    kiwi_log_first_index: ['logFirstIndex', 'First index still in the log.'],
    kiwi_checkpoint_in_progress: ['checkpointInProgress', '1 while a checkpoint is written.'],
    kiwi_checkpoint_last_success_timestamp_seconds: [
      'lastCheckpointMs',
      'Unix time of the newest checkpoint. Missing before the first one.',
    ],
    kiwi_checkpoint_last_duration_seconds: [
      'lastCheckpointDurationMs',
      'Duration of the newest checkpoint.',
    ],
    kiwi_checkpoint_bytes: ['checkpointBytes', 'Size of the newest checkpoint.'],
    kiwi_checkpoint_index: ['checkpointIndex', 'Log index of the newest checkpoint.'],
    kiwi_checkpoints_total: ['checkpoints', 'Checkpoints made.'],
    kiwi_checkpoint_failures_total: ['checkpointFailures', 'Checkpoints that failed.'],
    kiwi_checkpoint_consecutive_failures: [
      'checkpointFailuresInRow',
      'Checkpoints that failed since the last one that succeeded.',
    ],
    kiwi_snapshots_sent_total: [
      'snapshotsSent',
      'Checkpoints sent to peers by this node as leader.',
    ],
    kiwi_snapshots_installed_total: [
      'snapshotsInstalled',
      'Checkpoints received from a leader and installed on this node.',
    ],
  }),
  ...ofDisk({
    kiwi_disk_damaged: ['isDamaged', '1 while the data on disk have known damage.'],
    kiwi_disk_repairs_total: [
      'repairs',
      "Damaged checkpoints that were replaced with another member's. It outlives restarts.",
    ],
    kiwi_disk_full: [
      'isFull',
      '1 while the disk can take no more data, so that writes are refused.',
    ],
    kiwi_disk_scan_last_pass_timestamp_seconds: [
      'scannedAtMs',
      'Unix time at which the scan for damage last ended a pass. Missing before the first one.',
    ],
  }),
  ...ofBackup({
    kiwi_backup_copying: ['isCopying', '1 on the node that makes the backup.'],
    kiwi_backup_lag_seconds: [
      (sample) => (sample.isCopying ? seconds(sample.lagMs) : null),
      'Age of the oldest write that is not in the backup yet.',
    ],
    kiwi_backup_last_success_timestamp_seconds: [
      'lastSuccessMs',
      'Unix time at which this node last had copied everything. Missing before the first time.',
    ],
    kiwi_backup_failures_total: ['failures', 'Attempts to copy that failed.'],
    kiwi_backup_failing: [
      ({ lastError }) => Boolean(lastError),
      '1 while the newest attempt to copy has failed.',
    ],
    kiwi_backup_lost_files: [
      ({ lostFiles = 0 }) => lostFiles,
      'Files of the backup that something else has removed or archived.',
    ],
    kiwi_backup_target_exchanged: [
      ({ wasExchanged = false }) => wasExchanged,
      '1 while the backup fails or lacks files because its target was exchanged, emptied or rolled back.',
    ],
    kiwi_backup_keys_checksum: [
      ({ keysChecksum = 0 }) => keysChecksum,
      'Equal on nodes whose key files have the same keys in the same order. 0 without encryption.',
    ],
    kiwi_backup_checkpoints_total: ['checkpoints', 'Checkpoints copied to the backup.'],
    kiwi_backup_bytes_total: ['copiedBytes', 'Bytes copied to the backup.'],
  }),
];

const ofStorage = numbersOf(({ storage }) => storage);

/** Data on disk, and the part of them that is in memory. */
export const storageMetrics: readonly MetricDefinition[] = [
  ...ofStorage({
    kiwi_storage_on_disk: [
      'isOnDisk',
      '1 if the data are on disk. 0 while storage.memory_bytes waits for older members.',
    ],
    kiwi_storage_budget_bytes: ['budgetBytes', 'Memory that this process may use for its data.'],
    kiwi_storage_data_bytes: [
      'dataBytes',
      'Memory that all keys and values would take if they were loaded.',
    ],
    kiwi_storage_stored_bytes: ['storedBytes', 'Size of the data on disk.'],
    kiwi_storage_changed_bytes: [
      'changedBytes',
      'Memory of the changes that wait for a checkpoint.',
    ],
    kiwi_storage_merge_backlog_bytes: [
      'mergeBacklogBytes',
      'Size of the runs that are due for a merge.',
    ],
    kiwi_storage_runs_per_stack: [
      'runsPerStack',
      'Mean number of runs in which a key may be. It rises to 12 when compaction falls behind.',
    ],
    kiwi_storage_largest_json_ratio: [
      ({ largestJsonShare = 0 }) => largestJsonShare,
      'The largest JSON document as a share of its limit. It is 0 below an eighth.',
    ],
    kiwi_storage_largest_bloom_ratio: [
      ({ largestBloomShare = 0 }) => largestBloomShare,
      'The largest Bloom filter as a share of its limit. It is 0 below an eighth.',
    ],
    kiwi_storage_hits_total: ['hits', 'Lookups that found their key in memory.'],
    kiwi_storage_misses_total: ['misses', 'Lookups that had to load their key.'],
    kiwi_storage_reads_total: ['reads', 'Reads from disk for lookups and scans.'],
    kiwi_storage_blocking_reads_total: [
      'blockingReads',
      'Reads from disk during which the node did nothing else.',
    ],
    kiwi_storage_read_bytes_total: ['readBytes', 'Bytes read for lookups and scans.'],
    kiwi_storage_written_bytes_total: [
      'writtenBytes',
      'Bytes that checkpoints wrote as runs, including merges.',
    ],
  }),
];
