/** Below this many commands per second, a shard has room however idle the others are. */
const hotLoadMin = 1_000;
const hotFactor = 3;

/**
 * The shards that are much busier than the others: each runs at least 1,000 commands per second,
 * and three times as many as the median of the others. Unlike the mean, the median lets two hot
 * shards stand out together.
 *
 * @param loads the commands per second of each shard, summed over its members. Null: unknown.
 */
export function hotShards(loads: readonly (number | null)[]): number[] {
  return [...loads.keys()].filter((shard) => {
    const others = loads.toSpliced(shard, 1).filter((load) => load !== null);
    const median = others.sort((a, b) => a - b)[Math.floor((others.length - 1) / 2)];
    return median !== undefined && (loads[shard] ?? 0) >= Math.max(hotLoadMin, hotFactor * median);
  });
}
