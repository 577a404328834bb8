/** Below this many commands per second, a shard has room however idle the others are. */
const hotLoadMin = 1_000;
const outlierFactor = 3;

/**
 * The shards that are much busier than the others.
 *
 * @param loads the commands per second of each shard, summed over its members. Null: unknown.
 */
export function hotShards(loads: readonly (number | null)[]): number[] {
  return outliers(loads, hotLoadMin);
}

/**
 * The indexes of the figures that are at least `min`, and three times the median of the others.
 * Unlike the mean, the median lets two of them stand out together.
 */
export function outliers(figures: readonly (number | null)[], min: number): number[] {
  return [...figures.keys()].filter((index) => {
    const others = figures.toSpliced(index, 1).filter((figure) => figure !== null);
    const median = others.sort((a, b) => a - b)[Math.floor((others.length - 1) / 2)];
    return median !== undefined && (figures[index] ?? 0) >= Math.max(min, outlierFactor * median);
  });
}
