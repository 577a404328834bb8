import { addCount, breaksWith, mixedCounts } from '@kiwi/redis-shards';
import type { MixedCount } from '@kiwi/redis-shards';
import { empty, integer, message, repeated, rpc } from '@kiwi/rpc';
import type { Gathered, ValueOf } from '@kiwi/rpc';
import type { PinnedList, ReshardMixedCall } from '@kiwi/sharding';

/** A process reports the calls that a resharding would break, and its cluster.pinned_databases. */
export const reportMixing = rpc(
  'reportMixing',
  empty,
  message({ ...mixedCounts, configured: repeated(integer) }),
);

interface MixedCall extends ReshardMixedCall {
  /** The time of the last such call, in Unix ms. */
  readonly lastMs: number;
  /** Whether it works with several shards once its database is pinned. */
  readonly isCuredByPinning: boolean;
}

/** What would break if slots moved to other shards. */
export interface MixedCallReport {
  /** The most frequent come first. Their numbers are lower bounds. */
  readonly calls: readonly MixedCall[];
  /** Such as `node 3`. Their calls are missing. */
  readonly unanswered: readonly string[];
  /** The longest time for which a node that has answered has counted. All calls lie within it. */
  readonly countedForMs: number;
  /** The shortest such time. Earlier calls may be missing. */
  readonly allCountedForMs: number;
  /** What must change before slots move. Each text says what to do. */
  readonly obstacles: readonly string[];
}

export function mixedCallReport(
  { answers, missing }: Gathered<ValueOf<typeof reportMixing.response>>,
  pinned: PinnedList,
  nowMs: number,
): MixedCallReport {
  const sums = new Map<string, MixedCount>();
  const obstacles = new Set<string>();
  const sinceMs = new Map<number, number>();
  for (const { process, response } of answers) {
    const id = process.machine;
    const { counts, configured } = response;
    for (const count of counts) if (breaksWith(count, pinned)) addCount(sums, count);
    // A process without counts keeps no file, and so forgets since when its machine has counted.
    sinceMs.set(id, Math.min(response.sinceMs, sinceMs.get(id) ?? Infinity));
    for (const database of configured.filter((one) => !pinned.includes(one))) {
      obstacles.add(
        `cluster.pinned_databases of node ${id} names database ${database}, which is not pinned. ` +
          `Run "kiwi pin ${database}", or correct that setting.`,
      );
    }
  }
  const periodsMs = [...sinceMs.values()].map((ms) => Math.max(0, nowMs - ms));
  const calls = [...sums.values()].map(
    ({ database, command, refused, divided, lastMs, scope }) => ({
      database,
      command,
      refused,
      divided,
      lastMs,
      isCuredByPinning: scope === 'slots',
    }),
  );
  return {
    calls: calls.sort((a, b) => b.refused - a.refused || b.divided - a.divided),
    unanswered: [...new Set(missing.map(({ process }) => `node ${process.machine}`))],
    // The counts of scripts outlast a return to one shard, at which a node counts anew.
    countedForMs: Math.max(0, ...periodsMs, ...calls.map(({ lastMs }) => nowMs - lastMs)),
    allCountedForMs: answers.length === 0 ? 0 : Math.min(...periodsMs),
    obstacles: [...obstacles],
  };
}
