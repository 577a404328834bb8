import {
  backupStateOf,
  clusterHealth,
  differencesOf,
  examine,
  hasAnswered,
  hasSlowDisk,
  isAlive,
  isLeader,
  lagOf,
  rebuildOf,
  storageStateOf,
} from '@kiwi/admin-api/health';
import type {
  BackupState,
  ClusterView,
  Finding,
  FindingCode,
  MemberView,
  Metrics,
} from '@kiwi/admin-api/health';
import { counted } from '@kiwi/kernel';
import { storageTable, viewCluster } from '../cluster-view.ts';
import { feedsOf, feedTable } from '../feed-view.ts';
import { indexesOf, indexTable } from '../index-view.ts';
import type { Target } from '../node/target.ts';
import { table } from '../output.ts';
import type { Print } from '../output.ts';
import { askProgress } from '../reshard/reshard-client.ts';
import { findShards, machineTable, rangesText } from '../shards/shard-layout.ts';
import type { ShardedCluster } from '../shards/shard-layout.ts';
import { examineShards } from '../shards/shard-rules.ts';
import { summarize, summaryJson, summaryLines, summaryTable } from '../shards/shard-summary.ts';
import { viewShards } from '../shards/shard-views.ts';

/** These concern how a cluster is set up, and not how it runs, so only the JSON has them. */
const setupCodes: readonly FindingCode[] = ['no_backup', 'open_to_clients'];
const mebibyte = 1024 * 1024;

/** Shows the cluster at a glance. */
export async function showStatus(target: Target, print: Print): Promise<void> {
  const sharded = await findShards(target);
  if (sharded !== null) return showShards(sharded, print);
  const view = await viewCluster(target);
  const backup = backupStateOf(view);
  const findings = examine(clusterHealth(view, Date.now()));
  print({ ...statusJson(view, backup), ...contentJson([view]), findings }, () =>
    [
      headline(view),
      memberTables(view),
      findingLines(findings) || [],
      feedTable([view]) ?? [],
      indexTable([view]) ?? [],
      `Backup: ${backupText(backup)}`,
    ]
      .flat()
      .join('\n\n'),
  );
}

async function showShards(cluster: ShardedCluster, print: Print): Promise<void> {
  const { layout } = cluster;
  const [views, resharding] = await Promise.all([viewShards(cluster), askProgress(cluster)]);
  // Clients wait while a member sorts its slots, so only the doctor asks for the largest.
  const slots = { largest: [], hasPinned: true };
  const findings = examineShards({ layout, views, resharding, slots }, Date.now());
  const summary = summarize(layout, views, resharding);
  const groups = layout.shards.map(({ shard }) => views[shard]?.group ?? null);
  const shards = groups.map((group) => group && statusJson(group, backupStateOf(group)));
  const sections = layout.shards.map((one) => {
    const title = `Shard ${one.shard}, ${rangesText(one.ranges)}`;
    const view = groups[one.shard];
    if (!view) return `${title}: no voter answers`;
    return `${title}; backup: ${backupText(backupStateOf(view))}\n${memberTables(view)}`;
  });
  print(
    {
      machines: layout.machines,
      ...summaryJson(summary),
      shards,
      ...contentJson(groups),
      findings,
    },
    () =>
      [
        summaryLines(summary).join('\n'),
        summaryTable(summary),
        machineTable(layout),
        findingLines(findings) || [],
        feedTable(groups) ?? [],
        indexTable(groups) ?? [],
        sections,
      ]
        .flat()
        .join('\n\n'),
  );
}

function contentJson(shards: readonly (ClusterView | null)[]): object {
  const feeds = feedsOf(shards);
  const indexes = indexesOf(shards);
  return { ...(feeds.length > 0 && { feeds }), ...(indexes.length > 0 && { indexes }) };
}

function headline({ status, members }: ClusterView): string {
  if (status.mode === 'standalone') return `A standalone node, release ${status.version}`;
  const answering = members.filter(hasAnswered).length;
  const leader = status.leader_id === null ? 'no leader' : `leader ${status.leader_id}`;
  return `A cluster of ${counted(members.length, 'member')}, ${answering} answering; ${leader}, term ${status.term}`;
}

function memberTables(view: ClusterView): string {
  return [table(rowsOf(view)), preferenceText(view) ?? [], storageTable(view) ?? []]
    .flat()
    .join('\n\n');
}

/** `kiwi doctor` adds the reasons and the advice. */
function findingLines(findings: readonly Finding[]): string {
  return findings
    .filter(({ code }) => !setupCodes.includes(code))
    .map(({ what }) => what)
    .join('\n');
}

/** The setting of the leader counts, and only the leader knows why it does not hand over. */
function preferenceOf(view: ClusterView): ClusterView['status']['leader_preference'] {
  return (view.members.find((one) => isLeader(view, one))?.status ?? view.status).leader_preference;
}

function preferenceText(view: ClusterView): string | null {
  const preference = preferenceOf(view);
  if (preference === undefined) return null;
  const { preferred, obstacle } = preference;
  return `Preferred leaders: ${preferred.join(', ')}${obstacle === null ? '' : `; ${obstacle}`}`;
}

function rowsOf(view: ClusterView): string[][] {
  const heading = ['ID', 'ADDRESS', 'ROLE', 'STATE', 'LAG', 'MEMORY', 'DISK', 'CLIENTS', 'RELEASE'];
  return [heading, ...view.members.map((one) => rowOf(view, one))];
}

function rowOf(view: ClusterView, one: MemberView): string[] {
  const { member, status, metrics } = one;
  const memory = metrics?.get('process_resident_memory_bytes');
  const disk = diskShareOf(metrics);
  return [
    String(member.node_id),
    member.address,
    isLeader(view, one) ? 'leader' : member.is_standby ? 'standby' : member.role,
    stateOf(view, one).replaceAll('_', ' '),
    member.lag_seconds?.toFixed(1).concat(' s') ?? String(lagOf(view, one) ?? '-'),
    memory === undefined ? '-' : `${Math.round(memory / mebibyte)} MiB`,
    disk === null ? '-' : `${Math.round(disk * 100)} %`,
    String(metrics?.get('kiwi_connected_clients') ?? '-'),
    status?.version ?? '-',
  ];
}

function stateOf(view: ClusterView, one: MemberView): string {
  const rebuild = hasAnswered(one) && rebuildOf(view, one);
  if (rebuild) return rebuild.obstacle === null ? 'rebuilding' : 'differs';
  if (one.status?.waiting !== undefined) return 'waiting';
  if (hasAnswered(one) && differencesOf(view, one).length > 0) return 'differs';
  if (one.status?.damage !== undefined) return 'damaged';
  if (one.status?.disk_shortage !== undefined) return 'disk_full';
  if (one.status?.memory_shortage !== undefined) return 'memory_full';
  if (hasSlowDisk(one)) return 'disk_slow';
  if (one.readiness !== null) return one.readiness.status;
  if (one.status !== null) return 'unknown';
  return isAlive(one) ? 'out_of_reach' : 'no_answer';
}

/** The used share of the volume with the data. */
function diskShareOf(metrics: Metrics | null): number | null {
  const used = metrics?.get('kiwi_disk_used_bytes');
  const size = metrics?.get('kiwi_disk_bytes');
  return used === undefined || !size ? null : used / size;
}

function backupText({ state, lagSeconds, lastSuccessSeconds }: BackupState): string {
  const last =
    lastSuccessSeconds === null
      ? 'never complete so far'
      : `last complete at ${new Date(lastSuccessSeconds * 1000).toISOString()}`;
  switch (state) {
    case 'copying':
      return `${Math.round(lagSeconds ?? 0)} s behind, ${last}`;
    case 'stopped':
      return `no member copies, ${last}`;
    case 'none':
      return 'none';
    case 'unknown':
      return 'unknown, because no member shows its metrics';
  }
}

function statusJson(view: ClusterView, backup: BackupState): object {
  return {
    mode: view.status.mode,
    term: view.status.term,
    leader_id: view.status.leader_id,
    leader_preference: preferenceOf(view),
    members: view.members.map((one) => ({
      node_id: one.member.node_id,
      address: one.member.address,
      role: one.member.role,
      is_leader: isLeader(view, one),
      state: stateOf(view, one),
      rebuild: rebuildOf(view, one) ?? undefined,
      waiting: one.status?.waiting,
      lag_entries: lagOf(view, one),
      is_standby: one.member.is_standby,
      lag_seconds: one.member.lag_seconds,
      memory_bytes: one.metrics?.get('process_resident_memory_bytes') ?? null,
      disk_used_bytes: one.metrics?.get('kiwi_disk_used_bytes') ?? null,
      disk_bytes: one.metrics?.get('kiwi_disk_bytes') ?? null,
      clients: one.metrics?.get('kiwi_connected_clients') ?? null,
      release: one.status?.version ?? null,
      storage: storageStateOf(one) ?? undefined,
    })),
    backup: {
      state: backup.state,
      lag_seconds: backup.lagSeconds,
      last_success_seconds: backup.lastSuccessSeconds,
    },
  };
}
