import type { NameTrouble } from '@kiwi/kernel/names';
import type { MemberView } from './cluster-view.ts';

/** Stable, for programs. The console has a spec for each of them. */
export type FindingCode =
  | 'backup_exchanged'
  | 'backup_fails'
  | 'backup_files_lost'
  | 'backup_keys_differ'
  | 'backup_lags'
  | 'backup_partial'
  | 'bootstraps_alone'
  | 'certificate_expired'
  | 'certificate_expires'
  | 'certificate_kept'
  | 'certificate_refused'
  | 'checkpoints_fail'
  | 'clock_wrong'
  | 'cluster_detected'
  | 'connections_nearly_used'
  | 'cpu_throttled'
  | 'descriptors_nearly_used'
  | 'different_releases'
  | 'disk_damaged'
  | 'disk_nearly_full'
  | 'disk_slow'
  | 'disk_takes_no_data'
  | 'even_voters'
  | 'following_data_missing'
  | 'following_keys_left_out'
  | 'following_link_down'
  | 'hot_shard'
  | 'index_failed'
  | 'io_threads_missing'
  | 'large_shard'
  | 'large_slot'
  | 'main_thread_saturated'
  | 'member_differs'
  | 'member_lags'
  | 'member_not_ready'
  | 'member_out_of_reach'
  | 'member_rebuilding'
  | 'member_silent'
  | 'member_waits'
  | 'member_warning'
  | 'memory_full'
  | 'memory_nearly_full'
  | 'no_backup'
  | 'no_leader'
  | 'no_majority'
  | 'no_spare_member'
  | 'not_a_member'
  | 'not_examined'
  | 'open_to_clients'
  | 'other_cluster'
  | 'process_silent'
  | 'quorum_lost'
  | 'rebuild_postponed'
  | 'resharding_stopped'
  | 'resharding_stuck'
  | 'setting_overridden'
  | 'settings_differ'
  | 'settings_unknown'
  | 'single_voter'
  | 'standby_lags'
  | 'storage_budget_waits'
  | 'storage_hit_rate_low'
  | 'storage_merges_lag'
  | 'storage_value_near_limit'
  | 'two_histories'
  | 'unbalanced'
  | 'upgrade_not_finalized'
  | `lookup_${NameTrouble['state']}`;

/** Something that needs attention. */
export interface Finding {
  readonly code: FindingCode;
  readonly severity: 'critical' | 'warning';
  readonly what: string;
  /** Why it matters. */
  readonly why: string;
  readonly advice: string;
}

export const nameOf = ({ member }: MemberView): string =>
  `Member ${member.node_id} (${member.address})`;

/** The same name inside a sentence. */
export const innerNameOf = (view: MemberView): string => nameOf(view).replace('M', 'm');

/** `Member 1`, or `Members 1 and 2`. */
export function namesOf(members: readonly MemberView[]): string {
  const ids = members.map(({ member }) => String(member.node_id));
  const list = new Intl.ListFormat('en').format(ids);
  return `${ids.length === 1 ? 'Member' : 'Members'} ${list}`;
}

export function warning(code: FindingCode, what: string, why: string, advice: string): Finding {
  return { code, severity: 'warning', what, why, advice };
}

export function bySeverity(findings: readonly (Finding | null)[]): Finding[] {
  return findings
    .filter((one) => one !== null)
    .sort((a, b) => a.severity.localeCompare(b.severity));
}
