import { maxmemoryPolicies } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { EvictionPolicy } from '@kiwi/keyspace';
import type { Fault } from '../faults/fault.ts';
import { leaderTransfer } from '../faults/members/member-changes.ts';
import { connectionResets } from '../faults/network/link-faults.ts';
import { drawPlan } from '../plan/plan.ts';
import type { Plan } from '../plan/plan.ts';

/** How a cluster runs short of memory. */
export interface PressurePlan {
  readonly limit: 'heap' | 'memory' | 'maxmemory';
  /** What the limit leaves for further data, in each phase. It only shrinks. */
  readonly roomsBytes: readonly number[];
  readonly policy: EvictionPolicy;
  readonly databases: readonly number[];
  readonly smallKeys: number;
  /** The sizes of the other values. */
  readonly valueBytes: readonly number[];
  /** The share of those that have a TTL. */
  readonly volatileShare: number;
  readonly hasFeed: boolean;
  /** The clients of the small machine that stop reading. */
  readonly stalled: readonly ('readers' | 'subscribers')[];
  /** They strike once in each phase. */
  readonly faults: readonly Fault[];
}

const wideLimits = {
  'checkpoint-log-bytes': '4mb',
  'raft-entry-bytes-max': '1mb',
  'raft-inflight-bytes-max': '16mb',
  'cluster-digest-interval-ms': 5_000,
};

/** Draws a cluster in which megabytes of writes take little CPU time. */
export function drawSmallCluster(random: SeededRandom): Plan {
  for (;;) {
    const plan = drawPlan(random.fork(), false);
    const { machines, shards, hasForwarder, backupTarget, disk } = plan;
    if (machines * shards > 3 || hasForwarder || backupTarget !== '') continue;
    if (machines * shards > 1 && disk !== null) continue;
    const settings = { ...plan.settings, ...wideLimits };
    const small = { ...plan, longestMs: 1_000, settings, ages: null };
    return { ...small, disk: disk && { ...disk, limits: {} } };
  }
}

export function drawPressurePlan(random: SeededRandom, plan: Plan): PressurePlan {
  const roomBytes = random.integer(1_500_000, 2_500_000);
  const limits = ['heap', 'memory', 'memory', 'maxmemory'] as const;
  const faults = [leaderTransfer, connectionResets].filter((one) => one.suits?.(plan) ?? true);
  return {
    // Data on disk fill no memory, and shards divide `maxmemory` by their needs.
    limit: plan.disk ? 'maxmemory' : random.pick(plan.shards > 1 ? limits.slice(0, -1) : limits),
    roomsBytes: [roomBytes, Math.round(roomBytes * random.between(0.4, 0.9))],
    policy: random.pick(maxmemoryPolicies),
    databases: random.pick([[0], [0], [0, 7, 15]]),
    smallKeys: random.pick([0, 200, 2_000]),
    valueBytes: random.pick([[60_000], [50, 2_000, 20_000, 60_000], [8_000, 20_000]]),
    volatileShare: random.pick([0.1, 0.9, 1]),
    hasFeed: random.chance(0.4),
    stalled: (['readers', 'subscribers'] as const).filter(() => random.chance(0.5)),
    faults: faults.filter(() => random.chance(0.25)),
  };
}
