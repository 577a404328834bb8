import { seconds, singleOf } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';

const ofPersistence = singleOf(({ persistence }) => persistence);
const ofDisk = singleOf(({ persistence }) => persistence?.diskHealth ?? null);
const ofBackup = singleOf(({ backup }) => backup);

/** What is stored: the log, checkpoints and the backup. */
export const persistenceMetrics: readonly MetricDefinition[] = [
  ofPersistence(
    'kiwi_loading',
    'gauge',
    '1 while the checkpoint is loaded and the log replayed at the start.',
    (sample) => (sample.loading ? 1 : 0),
  ),
  ofPersistence('kiwi_log_bytes', 'gauge', 'Size of the log.', (sample) => sample.logBytes),
  ofPersistence(
    'kiwi_log_first_index',
    'gauge',
    'First index still in the log.',
    (sample) => sample.logFirstIndex,
  ),
  ofPersistence(
    'kiwi_checkpoint_in_progress',
    'gauge',
    '1 while a checkpoint is written.',
    (sample) => (sample.checkpointInProgress ? 1 : 0),
  ),
  ofPersistence(
    'kiwi_checkpoint_last_success_timestamp_seconds',
    'gauge',
    'Unix time of the newest checkpoint. Missing before the first one.',
    (sample) => seconds(sample.lastCheckpointMs),
  ),
  ofPersistence(
    'kiwi_checkpoint_last_duration_seconds',
    'gauge',
    'Duration of the newest checkpoint.',
    (sample) => seconds(sample.lastCheckpointDurationMs),
  ),
  ofPersistence(
    'kiwi_checkpoint_bytes',
    'gauge',
    'Size of the newest checkpoint.',
    (sample) => sample.checkpointBytes,
  ),
  ofPersistence(
    'kiwi_checkpoint_index',
    'gauge',
    'Log index of the newest checkpoint.',
    (sample) => sample.checkpointIndex,
  ),
  ofPersistence(
    'kiwi_checkpoints_total',
    'counter',
    'Checkpoints made.',
    (sample) => sample.checkpoints,
  ),
  ofPersistence(
    'kiwi_checkpoint_failures_total',
    'counter',
    'Checkpoints that failed.',
    (sample) => sample.checkpointFailures,
  ),
  ofPersistence(
    'kiwi_snapshots_sent_total',
    'counter',
    'Checkpoints sent to peers by this node as leader.',
    (sample) => sample.snapshotsSent,
  ),
  ofPersistence(
    'kiwi_snapshots_installed_total',
    'counter',
    'Checkpoints received from a leader and installed on this node.',
    (sample) => sample.snapshotsInstalled,
  ),
  ofDisk('kiwi_disk_damaged', 'gauge', '1 while the data on disk have known damage.', (disk) =>
    Number(disk.isDamaged),
  ),
  ofDisk(
    'kiwi_disk_repairs_total',
    'counter',
    "Damaged checkpoints that were replaced with another member's. It outlives restarts.",
    (disk) => disk.repairs,
  ),
  ofDisk(
    'kiwi_disk_full',
    'gauge',
    '1 while the data are on disk, and it can take no more.',
    (disk) => Number(disk.isFull),
  ),
  ofDisk(
    'kiwi_disk_scan_last_pass_timestamp_seconds',
    'gauge',
    'Unix time at which the scan for damage last ended a pass. Missing before the first one.',
    (disk) => seconds(disk.scannedAtMs),
  ),
  ofBackup(
    'kiwi_backup_copying',
    'gauge',
    '1 on the node that makes the backup.',
    ({ isCopying }) => (isCopying ? 1 : 0),
  ),
  ofBackup(
    'kiwi_backup_lag_seconds',
    'gauge',
    'Age of the oldest write that is not in the backup yet.',
    (sample) => (sample.isCopying ? seconds(sample.lagMs) : null),
  ),
  ofBackup(
    'kiwi_backup_last_success_timestamp_seconds',
    'gauge',
    'Unix time at which this node last had copied everything. Missing before the first time.',
    ({ lastSuccessMs }) => seconds(lastSuccessMs),
  ),
  ofBackup(
    'kiwi_backup_failures_total',
    'counter',
    'Attempts to copy that failed.',
    ({ failures }) => failures,
  ),
  ofBackup(
    'kiwi_backup_failing',
    'gauge',
    '1 while the newest attempt to copy has failed.',
    ({ lastError }) => (lastError ? 1 : 0),
  ),
  ofBackup(
    'kiwi_backup_lost_files',
    'gauge',
    'Files of the backup that something else has removed or archived.',
    ({ lostFiles = 0 }) => lostFiles,
  ),
  ofBackup(
    'kiwi_backup_checkpoints_total',
    'counter',
    'Checkpoints copied to the backup.',
    ({ checkpoints }) => checkpoints,
  ),
  ofBackup(
    'kiwi_backup_bytes_total',
    'counter',
    'Bytes copied to the backup.',
    ({ copiedBytes }) => copiedBytes,
  ),
];
