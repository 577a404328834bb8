import { bytesOf } from '../format/stack.ts';
import type { Extent, Run, Stack } from '../format/stack.ts';
import type { RunLimits } from '../limits.ts';

/** A stack, and what a cut adds to it. */
export interface Demand {
  readonly runs: readonly Run[];
  readonly flushed: Extent;
  /** See `Stack`. It includes the records that the flushed ones hide. */
  readonly deadBytes: number;
}

/** A merge of the flushed records with the newest `depth` runs. It is due from urgency 1 on. */
interface Merge {
  readonly depth: number;
  readonly urgency: number;
}

/**
 * This share of the budget is only for merges of this urgency. Writers wait for a long cut, while
 * short ones run beside them.
 */
const overdueShare = 3 / 4;
const overdue = 1.25;

const nothing: Extent = { bytes: 0, records: 0, tombstones: 0 };

/**
 * Chooses for each stack how many of its newest runs a cut merges with the flushed records. Even
 * load makes all stacks due at once, so a budget spreads their merges over several cuts.
 */
export function chooseDepths(demands: readonly Demand[], limits: RunLimits): number[] {
  const depths = demands.map((demand) => forcedDepth(demand, limits));
  const flushedBytes = bytesOf(demands.map(({ flushed }) => flushed));
  const earnedBytes = limits.mergeFactor * flushedBytes;
  let budget = limits.mergeBytesMin + earnedBytes;
  const due = demands
    .flatMap((demand, index) => dueMerges(demand, limits).map((merge) => ({ ...merge, index })))
    .sort((a, b) => b.urgency - a.urgency);
  for (const { index, depth, urgency } of due) {
    if (budget <= (urgency < overdue ? earnedBytes * overdueShare : 0)) break;
    const chosen = depths[index] as number;
    if (depth <= chosen) continue;
    budget -= bytesOf((demands[index] as Demand).runs.slice(chosen, depth));
    depths[index] = depth;
  }
  return depths;
}

/** The size of a stack's runs that are due for a merge. */
export function backlogOf({ runs, deadBytes = 0 }: Stack, limits: RunLimits): number {
  const depths = dueMerges({ runs, flushed: nothing, deadBytes }, limits).map(({ depth }) => depth);
  return bytesOf(runs.slice(0, Math.max(0, ...depths)));
}

function dueMerges({ runs, flushed, deadBytes }: Demand, limits: RunLimits): Merge[] {
  const lowest = runs.at(-1);
  if (lowest === undefined) return [];
  const upper = [flushed, ...runs.slice(0, -1)];
  const tombstones = upper.reduce((sum, extent) => sum + extent.tombstones, 0);
  const upperBytes = bytesOf(upper);
  const liveBytes = Math.max(1, upperBytes + lowest.bytes - deadBytes);
  const share = Math.max(
    upperBytes / lowest.bytes,
    tombstones / lowest.records,
    deadBytes / liveBytes,
  );
  const urgency = Math.max(share / limits.upperShare, runs.length / (limits.runsMax + 1));
  const merges = urgency >= 1 ? [{ depth: runs.length, urgency }] : [];
  // Runs are similar enough if merging them multiplies the size of even the largest.
  const growths = growthsOf(upper);
  const depth = growths.findLastIndex((growth) => growth >= 0.75 * limits.tierRuns);
  const inputs = flushed.records > 0 ? depth + 1 : depth;
  if (inputs >= limits.tierRuns) merges.push({ depth, urgency: inputs / limits.tierRuns });
  return merges;
}

/** The merge that keeps a stack from growing beyond the limit. */
function forcedDepth({ runs, flushed }: Demand, limits: RunLimits): number {
  if (flushed.records === 0 || runs.length < limits.runsMax) return 0;
  // Only a bulk load leaves more. Merging all its stacks in one cut would rewrite the whole store.
  if (runs.length > limits.runsMax) return 1;
  const growths = growthsOf([flushed, ...runs.slice(0, -1)]).slice(1);
  return 1 + growths.indexOf(Math.max(...growths));
}

/** For each prefix, its size as a multiple of its largest member. */
function growthsOf(extents: readonly Extent[]): number[] {
  let sum = 0;
  let largest = 1;
  return extents.map(({ bytes }) => {
    sum += bytes;
    largest = Math.max(largest, bytes);
    return sum / largest;
  });
}
