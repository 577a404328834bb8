import { bySeverity, examine, groupHealth } from '@kiwi/admin-api/health';
import type { Finding, GroupHealth } from '@kiwi/admin-api/health';
import type { ReshardProgress } from '@kiwi/sharding';
import { machineOf } from '@kiwi/sharding';
import { isRunning } from './change-text.ts';
import type { ShardLayout } from './shard-layout.ts';
import { lacksCopies, summarize } from './shard-summary.ts';
import type { ClusterSummary } from './shard-summary.ts';
import { hotShardsOf, sizeFindings, stoppedFinding } from './share-rules.ts';
import type { SlotReport } from './large-slots.ts';
import type { ShardView } from './shard-views.ts';

/** What a cluster with shards has told about itself. */
export interface ShardsReport {
  readonly layout: ShardLayout;
  readonly views: readonly ShardView[];
  readonly resharding: ReshardProgress | null;
  readonly slots: SlotReport;
}

/** Checks each shard, and the cluster as a whole. */
export function examineShards(
  { layout, views, resharding, slots }: ShardsReport,
  nowMs: number,
): readonly Finding[] {
  const summary = summarize(layout, views, resharding);
  // A change founds and retires shards that are not in use. It says itself if it waits for one.
  const isChanging = resharding !== null && isRunning(resharding.change);
  const count = Math.min(layout.shards.length, isChanging ? resharding.shards.length : Infinity);
  const findings = examine({
    hasShards: true,
    machines: layout.machines,
    groups: views.map((view, shard) => ({
      ...healthOf(view, nowMs),
      shard,
      isInUse: shard < count,
    })),
    resharding: isChanging ? resharding.change : null,
    hot: hotShardsOf(summary, slots),
  });
  return bySeverity([
    ...findings,
    ...balanceFindings(summary),
    stoppedFinding(summary),
    ...sizeFindings(summary, slots),
  ]);
}

function healthOf(
  { group, processes }: ShardView,
  nowMs: number,
): Omit<GroupHealth, 'shard' | 'isInUse'> {
  const {
    hasLeader = false,
    findings = [],
    processes: members = [],
  } = group ? groupHealth(group, nowMs) : {};
  const forwarders = processes
    .filter(({ member }) => member === null)
    .map(({ machine, hasAnswered }) => ({ machine, role: 'forwarder', isAlive: hasAnswered }));
  return {
    hasLeader,
    findings,
    processes: [
      ...members.map((one) => ({ ...one, machine: machineOf(one.machine) })),
      ...forwarders,
    ],
  };
}

function balanceFindings({ shards, copies, moves }: ClusterSummary): Finding[] {
  const unbalanced = { code: 'unbalanced', severity: 'warning' } as const;
  const short = shards.map(({ shard }) => shard).filter((shard) => lacksCopies({ moves }, shard));
  if (short.length > 0) {
    return [
      {
        ...unbalanced,
        what: `Shard ${short.join(', ')}: some copies do not exist yet.`,
        why: 'The cluster tolerates fewer failures than its machines suggest.',
        advice:
          'The new machines take them by themselves. If this persists, their /readyz says why.',
      },
    ];
  }
  if (copies.length > 0) {
    return copies.map(({ shard, machine }) => ({
      ...unbalanced,
      what: `Shard ${shard} is being copied to machine ${machine}.`,
      why: 'The new member is still a learner, and does not vote.',
      advice: 'Run "kiwi rebalance", unless it is already running.',
    }));
  }
  if (moves.length === 0) return [];
  return [
    {
      ...unbalanced,
      what: 'The shards need rebalancing.',
      why: 'Some have several replicas in one zone or one on a leaving machine, or the machines are unevenly loaded.',
      advice: 'Run "kiwi rebalance". With --dry-run, it shows what would move.',
    },
  ];
}
