import { clusterHealth, examine, settingsFindings } from '@kiwi/admin-api/health';
import type { Finding, SettingsReport } from '@kiwi/admin-api/health';
import { messageOf } from '@kiwi/kernel';
import { RefusalError } from '../cli-error.ts';
import { viewCluster } from '../cluster-view.ts';
import { AdminClient } from '../node/admin-client.ts';
import type { Print } from '../output.ts';
import type { Target } from '../node/target.ts';
import { askProgress } from '../reshard/reshard-client.ts';
import { examineSlots } from '../shards/large-slots.ts';
import { findShards } from '../shards/shard-layout.ts';
import type { ShardedCluster } from '../shards/shard-layout.ts';
import { examineShards } from '../shards/shard-rules.ts';
import type { ShardsReport } from '../shards/shard-rules.ts';
import { summarize } from '../shards/shard-summary.ts';
import { viewShards } from '../shards/shard-views.ts';

/** Says what is wrong with a cluster. Returns the exit code: 0 when nothing is. */
export async function runDoctor(target: Target, print: Print): Promise<number> {
  const sharded = await findShards(target);
  const settings = new AdminClient(target, 5_000)
    .get<SettingsReport>('/cluster/settings')
    .then(settingsFindings, failedComparison);
  const ofMembers =
    sharded === null
      ? examine(clusterHealth(await viewCluster(target), Date.now()))
      : examineShards(await reportOf(sharded), Date.now());
  const findings = [...ofMembers, ...(await settings)];
  print(findings, () =>
    findings.length === 0 ? 'Nothing is wrong.' : findings.map(describe).join('\n\n'),
  );
  return findings.length === 0 ? 0 : 1;
}

function failedComparison(error: unknown): Finding[] {
  // Missing permissions have their own finding.
  if (error instanceof RefusalError && [401, 403].includes(error.status)) return [];
  const what = "The nodes' settings could not be compared.";
  const advice = 'Run kiwi doctor again, or with the address of another node.';
  return [{ code: 'settings_unknown', severity: 'warning', what, why: messageOf(error), advice }];
}

async function reportOf(cluster: ShardedCluster): Promise<ShardsReport> {
  const { layout } = cluster;
  const [views, resharding] = await Promise.all([viewShards(cluster), askProgress(cluster)]);
  const slots = await examineSlots(cluster, summarize(layout, views, resharding));
  return { layout, views, resharding, slots };
}

function describe({ severity, what, why, advice }: Finding): string {
  return `${severity === 'critical' ? 'CRITICAL' : 'Warning'}: ${what} ${why}\n  ${advice}`;
}
