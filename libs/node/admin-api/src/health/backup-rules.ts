import { backupStateOf } from './cluster-view.ts';
import type { Members } from './cluster-view.ts';
import type { Finding } from './finding.ts';
import { nameOf, namesOf, warning } from './finding.ts';

const lagSecondsMax = 300;

/** Whether the data would survive the loss of the cluster, or a wrong command. */
export function backupFindings(view: Members): readonly Finding[] {
  const { state } = backupStateOf(view);
  if (state === 'unknown') return [];
  if (state === 'none') {
    return [
      warning(
        'no_backup',
        'There is no backup.',
        'An accidental deletion or the loss of a quorum could lose data permanently.',
        'Set backup.target on all members. See docs/operating/backup.md.',
      ),
    ];
  }
  const findings: Finding[] = [];
  // A standby writes the backup after a switchover.
  const writers = view.members.filter(({ member }) => member.role === 'voter' || member.is_standby);
  const without = writers.filter(({ metrics }) => metrics?.has('kiwi_backup_copying') === false);
  if (without.length > 0) {
    const what = `${namesOf(without)} cannot write backups, because backup.target is not set.`;
    const why = 'The leader writes the backup, so it stops while such a member is the leader.';
    findings.push(warning('backup_partial', what, why, 'Set backup.target on all members.'));
  }
  const byKeys = new Map<number, number[]>();
  for (const { member, metrics } of writers) {
    if (!metrics?.has('kiwi_backup_copying')) continue;
    const checksum = metrics.get('kiwi_backup_keys_checksum') ?? 0;
    byKeys.getOrInsert(checksum, []).push(member.node_id);
  }
  if (byKeys.size > 1) {
    const groups = Array.from(byKeys.values(), (ids) => ids.join(', ')).join(' against ');
    const why = 'The backup stops while a member that lacks a key is the leader.';
    const advice = 'Give all members the same backup.key_file.';
    findings.push(
      warning('backup_keys_differ', `Members have different keys: ${groups}.`, why, advice),
    );
  }
  for (const one of view.members) {
    const lost = one.metrics?.get('kiwi_backup_lost_files') ?? 0;
    const isFailing = one.metrics?.get('kiwi_backup_failing') === 1;
    if (one.metrics?.get('kiwi_backup_target_exchanged') === 1) {
      findings.push(
        warning(
          'backup_exchanged',
          `${nameOf(one)} has found the backup's target exchanged, emptied or rolled back.`,
          isFailing
            ? 'A restore may fail until the leader has copied the missing files again.'
            : 'The present can be restored again, but some earlier points in time may be lost.',
          'Check that backup.target is the same mounted volume or bucket on all members. See docs/reference/backup.md.',
        ),
      );
    } else if (lost > 0) {
      findings.push(
        warning(
          'backup_files_lost',
          `${nameOf(one)} cannot find ${lost} of the backup's files, which were removed or archived.`,
          'Some points in time can no longer be restored.',
          'Exempt the backup from lifecycle rules and cleanup jobs. See docs/operating/backup.md.',
        ),
      );
    }
    const lag = Math.round(one.metrics?.get('kiwi_backup_lag_seconds') ?? 0);
    const advice = 'See backup_last_error in INFO persistence on this member.';
    if (isFailing) {
      const what = `${nameOf(one)} cannot write the backup, or cannot find it as a restore would.`;
      const risk = 'A restore may fail, or miss the latest writes.';
      findings.push(warning('backup_fails', what, risk, advice));
    } else if (lag > lagSecondsMax) {
      const what = `${nameOf(one)} is ${lag} s behind with the backup.`;
      const why = 'A restore would miss the latest writes.';
      findings.push(warning('backup_lags', what, why, advice));
    }
  }
  return findings;
}
