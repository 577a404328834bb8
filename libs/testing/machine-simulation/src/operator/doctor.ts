import { statusJson } from '@kiwi/admin-api';
import { combineReports, examine, groupHealth, noReport } from '@kiwi/admin-api/health';
import type { Finding } from '@kiwi/admin-api/health';
import { allShards, machineOf } from '@kiwi/sharding';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';

/** What `kiwi doctor` finds when it asks this machine first. It reads no metrics. */
export function runDoctor({ cluster }: Stage, asked: Machine): Finding[] {
  const statusOf = (machine: Machine | undefined, shard: number) => {
    const view = machine?.processes.find((one) => one.shard === shard)?.server?.components
      .adminView;
    return view ? statusJson(view.status(), view.members()) : null;
  };
  const machineWith = (member: number) =>
    cluster.machines.find(({ id }) => id === machineOf(member));
  const groups = allShards(cluster.groups).flatMap((shard) => {
    // With shards, a machine without a member is not asked about that shard.
    const first = [asked, ...cluster.machines]
      .map((machine) => statusOf(machine, shard))
      .find((one) => one !== null && (one.members.length > 0 || !cluster.hasShards));
    if (!first) return [];
    const view = combineReports(first, ({ node_id }) => ({
      ...noReport,
      status: statusOf(machineWith(node_id), shard),
    }));
    return [{ ...groupHealth(view, 0), shard }];
  });
  return examine({ hasShards: cluster.hasShards, machines: cluster.machines, groups });
}
