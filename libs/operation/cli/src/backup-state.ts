import type { ClusterView } from './cluster-view.ts';

export interface BackupState {
  /** `stopped`: members have a backup, and none of them copies. `unknown`: no metrics. */
  readonly state: 'copying' | 'stopped' | 'none' | 'unknown';
  /** Age of the oldest write that is not copied. Null unless a member copies. */
  readonly lagSeconds: number | null;
  /** Unix time of the last moment at which everything was copied, as far as members remember. */
  readonly lastSuccessSeconds: number | null;
}

/** The backup of the cluster. The leader copies, and the others stand by. */
export function backupStateOf({ members }: ClusterView): BackupState {
  const known = members.flatMap(({ metrics }) => (metrics === null ? [] : [metrics]));
  const configured = known.filter((metrics) => metrics.has('kiwi_backup_copying'));
  const copying = configured.find((metrics) => metrics.get('kiwi_backup_copying') === 1);
  const successes = configured.flatMap(
    (metrics) => metrics.get('kiwi_backup_last_success_timestamp_seconds') ?? [],
  );
  const withoutBackup = known.length === 0 ? 'unknown' : 'none';
  return {
    state: copying ? 'copying' : configured.length > 0 ? 'stopped' : withoutBackup,
    lagSeconds: copying?.get('kiwi_backup_lag_seconds') ?? null,
    lastSuccessSeconds: successes.length === 0 ? null : Math.max(...successes),
  };
}
