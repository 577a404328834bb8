// The compiler demands a case here for each code that `kiwi doctor` can give.
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { clusterHealth, combineReports, examine, noReport } from '@kiwi/admin-api/health';
import type { FindingCode, NodeStatus } from '@kiwi/admin-api/health';
import { madeUpReports } from '@kiwi/admin-api/testing';
import type { MadeUpCluster } from '@kiwi/admin-api/testing';
import { MemoryProcess } from '@kiwi/rpc/testing';
import { healthyState } from '../testing/made-up-machines.ts';
import { clusterUpdate } from './cluster-update.ts';
import { observe } from './node-report.ts';
import { OwnRecord } from './own-record.ts';
import { Reports } from './reports.ts';

const nowMs = Date.UTC(2030, 0, 1);
type Change = NonNullable<MadeUpCluster['changes']>[number];

const second = (change: Change): MadeUpCluster => ({ changes: { 2: change } });
const withStatus = (status: Partial<NodeStatus>) => second({ status });
const withMetrics = (metrics: NonNullable<Change['metrics']>) => second({ metrics });
const onDisk = (metrics: Change['metrics']) => withMetrics({ kiwi_storage_on_disk: 1, ...metrics });
const expiresIn = (days: number) =>
  withMetrics({ kiwi_certificate_expiry_timestamp_seconds: nowMs / 1000 + days * 86_400 });
const noLeader = { leader_id: null, role: 'follower' };
const silent = { isSilent: true };
const empty = { status: { last_index: 0, waiting: 'its data directory is empty' } };
const lookup = { name: 'db', description: 'the look-up of db has trouble' };
const index = { name: 'i', backfill_ratio: 1, documents: 0, unindexed_documents: 0, bytes: 0 };

const ofConnection = 'It is about the connection of the command line, and not about the cluster.';
const ofSettings = 'Only an administrator may compare the settings, and every user sees the page.';
const ofSlots = 'Clients wait while a member sorts its slots, so nothing does that every second.';
const ofShards = 'It needs shards: see shards-watch.spec.ts.';

/** A cluster with that finding, or why this spec has none. */
const cases: Record<FindingCode, MadeUpCluster | string> = {
  backup_exchanged: withMetrics({ kiwi_backup_target_exchanged: 1 }),
  backup_fails: withMetrics({ kiwi_backup_failing: 1 }),
  backup_files_lost: withMetrics({ kiwi_backup_lost_files: 2 }),
  backup_keys_differ: withMetrics({ kiwi_backup_keys_checksum: 7 }),
  backup_lags: withMetrics({ kiwi_backup_lag_seconds: 900 }),
  backup_partial: second({ hasBackup: false }),
  bootstraps_alone: withStatus({ bootstraps_alone: true }),
  certificate_expired: expiresIn(-1),
  certificate_expires: expiresIn(1),
  certificate_kept: withMetrics({ 'kiwi_certificate_kept{reason="expired"}': 1 }),
  certificate_refused: withMetrics({ 'kiwi_certificate_refused{reason="wrong_name"}': 1 }),
  checkpoints_fail: withStatus({ checkpoint_failures: { count: 3, error: 'EIO' } }),
  clock_wrong: withMetrics({ kiwi_clock_offset_seconds: 3 }),
  cluster_detected: withMetrics({ kiwi_cluster_detecting_clients: 1 }),
  connections_nearly_used: withMetrics({ kiwi_connected_clients: 95, kiwi_max_clients: 100 }),
  descriptors_nearly_used: withMetrics({ process_open_fds: 95, process_max_fds: 100 }),
  different_releases: withStatus({ version: '0.9.0' }),
  disk_damaged: withStatus({ damage: { error: 'EIO', obstacle: null } }),
  disk_nearly_full: withMetrics({ kiwi_disk_used_bytes: 95, kiwi_disk_bytes: 100 }),
  disk_slow: withMetrics({ kiwi_disk_slow: 1 }),
  disk_takes_no_data: withStatus({ disk_shortage: '1 MiB is free' }),
  even_voters: { size: 4 },
  following_data_missing: withMetrics({ kiwi_following_data_missing: 1 }),
  following_keys_left_out: withMetrics({ kiwi_following_left_out_keys: 1 }),
  following_link_down: withMetrics({ kiwi_following_link_up: 0 }),
  hot_shard: ofShards,
  index_failed: withStatus({ indexes: [{ ...index, state: 'failed', fault: 'no memory' }] }),
  cpu_throttled: withMetrics({ kiwi_cpu_throttled_ratio: 0.5 }),
  io_threads_missing: withMetrics({ kiwi_io_threads_missing: 1 }),
  large_shard: ofSlots,
  large_slot: ofSlots,
  lookup_failed: withStatus({ lookups: [{ ...lookup, state: 'failed' }] }),
  lookup_slow: withStatus({ lookups: [{ ...lookup, state: 'slow' }] }),
  main_thread_saturated: withMetrics({
    kiwi_main_thread_busy_ratio: 0.95,
    kiwi_recent_commands_per_second: 30_000,
    kiwi_free_cores: 3,
  }),
  member_differs: withStatus({
    differences: [{ node_id: 3, area: 'slot 1', index: 9, is_outvoted: true }],
  }),
  member_lags: second({ member: { match_index: 9_000 } }),
  member_not_ready: second({ readiness: { status: 'not_ready', reason: 'no read index' } }),
  member_out_of_reach: ofConnection,
  member_rebuilding: withStatus({ rebuild: { reason: 'old_copy', obstacle: null } }),
  member_silent: second(silent),
  member_waits: second(empty),
  member_warning: second({ readiness: { status: 'ready', warnings: ['its clock jumps'] } }),
  memory_full: withStatus({ memory_shortage: 'Member 2 is full.' }),
  memory_nearly_full: withMetrics({ kiwi_keyspace_bytes: 95, kiwi_keyspace_max_bytes: 100 }),
  no_backup: { size: 1, changes: { 1: { hasBackup: false } } },
  no_leader: { status: noLeader },
  no_majority: { status: noLeader, changes: { 2: silent, 3: silent } },
  no_spare_member: second(silent),
  not_a_member: 'The first line of the page says it, with its own advice: see verdict.spec.ts.',
  not_examined: ofConnection,
  open_to_clients: withMetrics({ kiwi_open_to_clients: 1 }),
  other_cluster: withStatus({ other_cluster: [3] }),
  process_silent: ofShards,
  quorum_lost: { status: noLeader, changes: { 2: empty, 3: empty } },
  rebuild_postponed: withStatus({ rebuild: { reason: 'differs', obstacle: 'no quorum is left' } }),
  resharding_stopped: 'The page shows how many slots each shard has, but not the past plans.',
  resharding_stuck: ofShards,
  setting_overridden: ofSettings,
  settings_differ: ofSettings,
  settings_unknown: ofSettings,
  single_voter: { size: 1 },
  standby_lags: second({ member: { lag_seconds: 11 } }),
  storage_budget_waits: withMetrics({ kiwi_storage_on_disk: 0 }),
  storage_hit_rate_low: onDisk({ kiwi_storage_misses_total: 9e6, kiwi_storage_reads_total: 9e6 }),
  storage_merges_lag: onDisk({ kiwi_storage_runs_per_stack: 10 }),
  storage_value_near_limit: onDisk({ kiwi_storage_largest_json_ratio: 0.8 }),
  two_histories: withStatus({ forks: [{ node_id: 1, index: 7 }] }),
  unbalanced: 'The page lists the moves themselves, under "Rebalance".',
  upgrade_not_finalized: withStatus({ upgrade_held_since_ms: nowMs - 8 * 86_400_000 }),
};

function doctor(cluster: MadeUpCluster) {
  const { status, reports } = madeUpReports(cluster);
  const view = combineReports(status, ({ node_id }) => reports.get(node_id) ?? noReport);
  return examine(clusterHealth(view, nowMs));
}

/** The findings on the page of member 1, which asks the others. */
async function page(cluster: MadeUpCluster) {
  const { status, reports } = madeUpReports(cluster);
  const groupAt = (self: number) => ({
    term: status.term,
    leaderId: status.leader_id,
    members: status.members.map(({ node_id: id, address, role, health, is_leader: isLeader }) => {
      return { id, address, role, health, isLeader, isSelf: id === self, roundTripMs: null };
    }),
  });
  const processes: MemoryProcess[] = [];
  for (const { node_id: nodeId } of status.members) {
    const report = reports.get(nodeId);
    const state = () => ({ ...healthyState, version: report?.status?.version ?? '' });
    new MemoryProcess({ machine: nodeId, shard: 0 }, processes).serve(observe, (question) => {
      if (report === undefined) throw new Error('it timed out');
      const node = { nodeId, state, report: () => report, counters: () => ({}) as never };
      return { ...new OwnRecord(node, () => nowMs).report(question), group: groupAt(nodeId) };
    });
  }
  const answers = new Reports(processes[0] as MemoryProcess, () => nowMs);
  answers.ask();
  await setImmediate();
  return clusterUpdate({ ...groupAt(1), mode: 'cluster' }, answers, new Map()).findings;
}

describe('the console finds what the doctor finds', () => {
  const shown = Object.entries(cases).flatMap(([code, cluster]) =>
    typeof cluster === 'string' ? [] : [[code, cluster] as const],
  );

  it.each(shown)('%s', async (code, cluster) => {
    expect(doctor(cluster).map((finding) => finding.code)).toContain(code);
    expect(await page(cluster)).toEqual(doctor(cluster));
  });

  it('nothing in a healthy cluster', async () => {
    expect(await page({})).toEqual([]);
  });
});
