import { examine, isAlive } from '@kiwi/admin-api/health';
import type { Finding } from '@kiwi/admin-api/health';
import type { ReshardProgress } from '@kiwi/sharding';
import { isRunning } from './change-text.ts';
import type { ShardLayout } from './shard-layout.ts';
import { summarize } from './shard-summary.ts';
import type { ClusterSummary } from './shard-summary.ts';
import { changeFindings, shareFindings } from './share-rules.ts';
import type { SlotReport } from './large-slots.ts';
import type { ShardView } from './shard-views.ts';

const silent: Finding = {
  code: 'no_majority',
  severity: 'critical',
  what: 'No voter is reachable.',
  why: 'Its keys can be neither read nor written.',
  advice: 'Start the machines that "kiwi members" lists for it.',
};

/** The advice for a cluster without shards names commands that do not apply here. */
const adviceByCode: Readonly<Record<string, string>> = {
  single_voter: 'Use three machines, and cluster.replicas = 3.',
  no_spare_member: 'Start the missing processes, or replace their machines.',
};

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
  const shards = (isChanging ? resharding.shards : layout.shards)
    .map(({ shard }) => shard)
    .filter((shard) => shard < layout.shards.length);
  const findings = [
    ...layout.machines.flatMap((machine) => silenceFindings(machine, views)),
    ...groupFindings(shards, views, nowMs),
    ...balanceFindings(summary),
    ...changeFindings(summary),
    ...shareFindings(summary, slots),
  ];
  return findings.sort((a, b) => a.severity.localeCompare(b.severity));
}

/** What several shards have in common is one finding. */
function groupFindings(
  examined: readonly number[],
  views: readonly ShardView[],
  nowMs: number,
): Finding[] {
  const found = new Map<string, { finding: Finding; shards: number[] }>();
  for (const shard of examined) {
    const { group } = views[shard] as ShardView;
    for (const finding of group === null ? [silent] : examine(group, nowMs)) {
      // `silenceFindings` reports these once for each machine.
      if (finding.code === 'member_silent') continue;
      const shards = found.get(finding.what)?.shards ?? [];
      found.set(finding.what, { finding, shards: [...shards, shard] });
    }
  }
  return [...found.values()].map(({ finding, shards }) => {
    const where = shards.length === examined.length ? 'All shards' : `Shard ${shards.join(', ')}`;
    const advice = adviceByCode[finding.code] ?? finding.advice;
    return { ...finding, what: `${where}: ${finding.what}`, advice };
  });
}

/** A process that only forwards counts too, because it has clients. */
function silenceFindings(
  { id, address }: ShardLayout['machines'][number],
  views: readonly ShardView[],
): Finding[] {
  const processes = views.map((view) => view.processes.find(({ machine }) => machine === id));
  const shards = [...processes.keys()].filter((shard) => {
    const { member = null, hasAnswered = true } = processes[shard] ?? {};
    return member === null ? !hasAnswered : !isAlive(member);
  });
  if (shards.length === 0) return [];
  const hasMember = shards.some((shard) => processes[shard]?.member !== null);
  const isWhole = shards.length === processes.filter((one) => one !== undefined).length;
  const machine = `Machine ${id} (${address})`;
  return [
    {
      code: hasMember ? 'member_silent' : 'process_silent',
      severity: 'warning',
      what: isWhole
        ? `${machine} is unreachable.`
        : `${machine} is unreachable for shard ${shards.join(', ')}.`,
      why: hasMember
        ? 'The cluster tolerates fewer failures.'
        : 'Clients may be unable to reach it.',
      advice: isWhole
        ? `Start it, also if its disk is new. If its host is lost, run "kiwi remove ${id}" and "kiwi rebalance".`
        : '"kiwi serve" restarts a process that exits or hangs, and logs why. Check the ports too.',
    },
  ];
}

function balanceFindings({ copies, moves }: ClusterSummary): Finding[] {
  const unbalanced = { code: 'unbalanced', severity: 'warning' } as const;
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
      why: 'Some have too few replicas or several in one zone, or the machines are unevenly loaded.',
      advice: 'Run "kiwi rebalance". With --dry-run, it shows what would move.',
    },
  ];
}
