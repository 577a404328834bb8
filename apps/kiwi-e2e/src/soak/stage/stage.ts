import type { SeededRandom } from '@kiwi/kernel/testing';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { describeCounts } from '../../harness/command-line.ts';
import type { Nemesis } from './nemesis.ts';
import type { Plan } from './plan.ts';

/** With shards, job queues use this database. */
export const pinnedDatabase = 2;

export type Counts = Record<string, number>;

/** What the workloads, the faults and the operation of a run share. */
export interface Stage {
  readonly plan: Plan;
  readonly cluster: KiwiCluster;
  readonly nemesis: Nemesis;
  /** Whoever draws while others do takes a fork, so that timing changes no decision. */
  readonly dice: SeededRandom;
  /** Aborts when the run is over, whether it has passed or not. */
  readonly signal: AbortSignal;
  /** The figures of the last line. */
  readonly counts: Counts;
  readonly print: (line: string) => void;
  /** Ends the run, for a failure in the background. */
  readonly fail: (error: unknown) => void;
}

export const isSharded = ({ plan }: Stage): boolean => Math.max(...plan.shards) > 1;

/** Throws the first few violations, if there are any. */
export function expectNone(violations: readonly string[]): void {
  if (violations.length > 0) throw new Error([...new Set(violations)].slice(0, 30).join('\n'));
}

/** Prints what a workload has counted, and throws if it has counted a violation. */
export function report({ print }: Stage, name: string, counts: object, violations: object): void {
  const line = `${name}: ${describeCounts({ ...counts, ...violations })}`;
  if (Object.values(violations).some((count) => count !== 0)) throw new Error(line);
  print(line);
}

export async function within<T>(timeoutMs: number, what: string, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`not within ${timeoutMs} ms: ${what}`)), timeoutMs);
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}
