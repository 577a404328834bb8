import type { LoadPoint, NodeState } from '../console-data.ts';
import { combine, sum } from '../live/cluster-history.ts';
import type { ClusterHistory } from '../live/cluster-history.ts';
import type { Series } from '../overview/chart-paths.ts';
import { processKey } from '../shards-data.ts';
import type { ConsoleShard } from '../shards-data.ts';
import { isVoter, witnessesOf } from './shard-facts.ts';

type Amount = 'keys' | 'memoryBytes';

export interface DataTotal {
  /** Of the shards that tell it. */
  readonly now: number;
  /** The shards that do not. */
  readonly missing: readonly number[];
  /** Null in a second in which a shard is missing, because a smaller sum would look like a loss. */
  readonly series: Series;
}

/** The latest figures of a shard's data. Null if no voter tells them. */
export function dataOf(shard: ConsoleShard, history: ClusterHistory): LoadPoint | null {
  const points = witnessesOf(shard).map(({ machine }) =>
    history.latest(processKey(machine, shard.index)),
  );
  return points.find((point) => point !== null) ?? null;
}

/** Every voter has all data of its shard, so each shard counts once. */
export function totalOf(
  amount: Amount,
  shards: readonly ConsoleShard[],
  history: ClusterHistory,
): DataTotal {
  const latest = shards.map((shard) => dataOf(shard, history)?.[amount] ?? null);
  const ofShards = shards.map(({ index, processes }) => {
    const keys = processes.filter(isVoter).map(({ machine }) => processKey(machine, index));
    return combine(
      keys.map((key) => history.series(key, (point) => point[amount])),
      Math.max,
    );
  });
  return {
    now: latest.reduce((total: number, one) => total + (one ?? 0), 0),
    missing: shards.filter((_, i) => latest[i] === null).map(({ index }) => index),
    series: combine(ofShards, sum).map((total, second) =>
      ofShards.some((series) => series[second] === null) ? null : total,
    ),
  };
}

/** The sum of a figure over these states. */
export const sumOf = (
  states: readonly (NodeState | null | undefined)[],
  figure: (state: NodeState) => number,
): number => states.reduce((total, state) => total + (state ? figure(state) : 0), 0);
