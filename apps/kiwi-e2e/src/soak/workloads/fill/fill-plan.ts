import type { SeededRandom } from '@kiwi/kernel/testing';
import type { ValueType } from '@kiwi/keyspace';
import { fullHeapFlag } from '@kiwi/process-limits/engine-flags';
import type { ProcessLimits } from '@kiwi/test-cluster';
import { heaps } from '../../../bounded-memory/small-node.ts';
import { valueTypes } from '../../../bounded-memory/values.ts';

/** What a seed decides before its nodes start. */
export interface FillPlan {
  readonly limits: ProcessLimits;
  /** So many members keep their data on disk. */
  readonly budgets: number;
  readonly maxmemory: string;
  readonly policy: string;
  readonly hasFeed: boolean;
  readonly hasIndexes: boolean;
  /** Without checkpoints, a restart replays nearly everything. */
  readonly hasCheckpoints: boolean;
  readonly clients: number;
  /** The types of most data. */
  readonly types: readonly ValueType[];
  readonly keys: 'small' | 'large' | 'mixed';
  /** A round adds up to so many elements. Short ones cost the most time, so few seeds have many. */
  readonly elements: number;
}

/** Beside a small heap, V8's usual young generation makes most collections major ones. */
const engineFlags = ['--max-semi-space-size=2', '--single-threaded-gc', fullHeapFlag];
const evictingPolicies = ['allkeys-lru', 'allkeys-lfu', 'allkeys-random', 'volatile-ttl'];

/** @param dataMebibytes the memory of nodes with default settings, or null for small nodes */
export function drawPlan(
  dice: SeededRandom,
  dataMebibytes: number | null,
  hasIndexes: boolean,
): FillPlan {
  const budgets = dice.pick([0, 0, 0, 0, 0, 0, 1, 3]);
  const plan: FillPlan = {
    // Small keys are outside the heap, so only a limit of the process lets them fill a node.
    limits: dice.chance(0.1)
      ? { dataMebibytes: 300 }
      : { heapMebibytes: dice.pick([64, 64, 72, 72, 96]) },
    budgets,
    maxmemory: budgets === 3 || dice.chance(0.1) ? '10mb' : '0',
    policy: dice.chance(0.25) ? dice.pick(evictingPolicies) : 'noeviction',
    hasFeed: dice.chance(0.3),
    hasIndexes,
    hasCheckpoints: dice.chance(0.7),
    clients: dice.pick([1, 3, 8, 40]),
    types: dice.shuffled(valueTypes).slice(0, dice.pick([1, 2, valueTypes.length])),
    keys: dice.pick(['small', 'large', 'mixed'] as const),
    elements: dice.chance(0.1) ? 20_000 : 1500,
  };
  if (dataMebibytes === null) return plan;
  const defaults = { budgets: 0, maxmemory: '0', policy: 'noeviction', hasCheckpoints: false };
  const mix = { types: valueTypes, keys: 'mixed', elements: 20 * dataMebibytes } as const;
  return { ...plan, ...defaults, ...mix, limits: { dataMebibytes } };
}

/** The flags and limits with which a member starts, every time. */
export function launchOf(plan: FillPlan, member: number): [string[], ProcessLimits] {
  const flags = [
    `--maxmemory=${plan.maxmemory}`,
    `--maxmemory-policy=${plan.policy}`,
    ...(plan.hasCheckpoints
      ? ['--checkpoint-log-bytes=4mb', '--checkpoint-trailing-bytes=64kb']
      : []),
  ];
  if (member < plan.budgets) flags.push('--storage-memory-bytes=8mb');
  const limits = member < plan.budgets ? { heapMebibytes: heaps.smallest } : plan.limits;
  return [flags, limits.heapMebibytes === undefined ? limits : { ...limits, engineFlags }];
}

export function describePlan({ limits, types, ...plan }: FillPlan): object {
  return { ...limits, ...plan, types: types.length === valueTypes.length ? 'all' : types.join() };
}
