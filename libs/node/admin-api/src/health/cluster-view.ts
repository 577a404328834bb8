import type { MetricName } from './metrics.ts';
import type { Difference, Member, NodeStatus, ProcessReport } from './process-report.ts';

/** A member as the leader describes it, with its own report. */
export interface MemberView extends ProcessReport {
  readonly member: Member;
}

export interface ClusterView {
  /** The status from the leader, or from the node that was asked when no leader answers. */
  readonly status: NodeStatus;
  readonly members: readonly MemberView[];
}

/** Combines the status of the node that was asked with the reports of its members. */
export function combineReports(
  asked: NodeStatus,
  reportOf: (member: Member) => ProcessReport,
): ClusterView {
  const members = asked.members.map((member) => ({ ...reportOf(member), member }));
  const leader = members.find(({ status }) => status?.role === 'leader');
  const status = leader?.status ?? withoutFormerLeader(asked, members);
  // Only the leader knows how far the others are.
  const known = new Map(status.members.map((member) => [member.node_id, member]));
  return {
    status,
    members: members.map((view) => ({
      ...view,
      member: known.get(view.member.node_id) ?? view.member,
    })),
  };
}

/** A learner has no election time-out, so it may name a member that has long stopped leading. */
function withoutFormerLeader(asked: NodeStatus, members: readonly MemberView[]): NodeStatus {
  const isFormer = members.some(({ status }) => status?.node_id === asked.leader_id);
  if (asked.role !== 'learner' || !isFormer) return asked;
  return { ...asked, leader_id: null, leader_address: null };
}

/** Most rules need only what the members say about themselves. */
export type Members = Pick<ClusterView, 'members'>;

/** Whether the member finds its disk much slower than those of a majority. */
export function hasSlowDisk({ metrics }: MemberView): boolean {
  return metrics?.get('kiwi_disk_slow') === 1;
}

export function hasAnswered({ status, readiness }: MemberView): boolean {
  return status !== null || readiness !== null;
}

/** Whether a member runs, as far as it or the leader says. */
export function isAlive(view: MemberView): boolean {
  return hasAnswered(view) || view.member.health === 'healthy';
}

/** Log entries that a member lacks. Null when nobody knows. */
export function lagOf({ status }: ClusterView, view: MemberView): number | null {
  // A new leader's match index is 0 until the member answers, whatever its log holds.
  const position = view.member.match_index || (view.status?.last_index ?? null);
  return position === null ? null : Math.max(0, status.last_index - position);
}

/** Where the data of a member differs, as any member has seen it. */
export function differencesOf({ members }: Members, { member }: MemberView): Difference[] {
  return members
    .flatMap(({ status }) => status?.differences ?? [])
    .filter(({ node_id }) => node_id === member.node_id);
}

/** Why a member is being rebuilt, as it or any other member says. Null if it is not. */
export function rebuildOf({ members }: Members, one: MemberView): NodeStatus['rebuild'] | null {
  const isSaid = [one.member, ...members.flatMap(({ status }) => status?.members ?? [])].some(
    ({ node_id, is_rebuilding }) => node_id === one.member.node_id && is_rebuilding,
  );
  // A directory that has been replaced cannot know that until it hears from a leader.
  const reason = hasLog(one) ? 'former_directory' : 'empty_directory';
  return one.status?.rebuild ?? (isSaid ? { reason, obstacle: null } : null);
}

/** A member that is being rebuilt becomes a voter again by itself, so it is one of them. */
export function votersOf(view: Members): MemberView[] {
  return view.members.filter(
    (one) => one.member.role === 'voter' || (rebuildOf(view, one) && !one.member.is_standby),
  );
}

export function hasLog({ status }: MemberView): boolean {
  return (status?.last_index ?? 0) > 0;
}

export function isLeader({ status }: ClusterView, { member }: MemberView): boolean {
  return member.node_id === status.leader_id;
}

export interface BackupState {
  /** `stopped`: members have a backup, and none of them copies. `unknown`: no metrics. */
  readonly state: 'copying' | 'stopped' | 'none' | 'unknown';
  /** Age of the oldest write that is not copied. Null unless a member copies. */
  readonly lagSeconds: number | null;
  /** Unix time of the last moment at which everything was copied, as far as members remember. */
  readonly lastSuccessSeconds: number | null;
}

/** The backup of the cluster. The leader copies, and the others stand by. */
export function backupStateOf({ members }: Members): BackupState {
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

/** A member with data on disk, as `kiwi status --json` shows it. Counts are since its start. */
export interface StorageState {
  /** `waiting_for_upgrade`: its budget is not in force, because a member runs an older release. */
  readonly state: 'on_disk' | 'waiting_for_upgrade';
  readonly budget_bytes: number;
  readonly data_bytes: number;
  readonly stored_bytes: number;
  /** The share of lookups that found their key in memory. It is null before the first one. */
  readonly hit_rate: number | null;
  readonly reads: number;
  readonly merge_backlog_bytes: number;
  readonly runs_per_stack: number;
}

/** Returns null for a member that keeps all data in memory, still loads them, or does not tell. */
export function storageStateOf({ metrics }: MemberView): StorageState | null {
  if (metrics?.has('kiwi_storage_on_disk') !== true) return null;
  if (metrics.get('kiwi_loading') === 1) return null;
  const figure = (name: MetricName): number => metrics.get(name) ?? 0;
  const lookups = figure('kiwi_storage_hits_total') + figure('kiwi_storage_misses_total');
  return {
    state: figure('kiwi_storage_on_disk') === 1 ? 'on_disk' : 'waiting_for_upgrade',
    budget_bytes: figure('kiwi_storage_budget_bytes'),
    data_bytes: figure('kiwi_storage_data_bytes'),
    stored_bytes: figure('kiwi_storage_stored_bytes'),
    hit_rate: lookups === 0 ? null : figure('kiwi_storage_hits_total') / lookups,
    reads: figure('kiwi_storage_reads_total'),
    merge_backlog_bytes: figure('kiwi_storage_merge_backlog_bytes'),
    runs_per_stack: figure('kiwi_storage_runs_per_stack'),
  };
}
