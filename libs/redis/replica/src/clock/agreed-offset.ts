/**
 * The offset on which a majority of clocks agrees: the median of the closest majority, if that
 * majority lies within `toleranceMs`.
 * @param offsets of all clocks; null where unknown
 * @returns null when there is no such majority
 */
export function agreedOffset(
  offsets: readonly (number | null)[],
  toleranceMs: number,
): number | null {
  const known = offsets.filter((offset) => offset !== null).sort((a, b) => a - b);
  const majority = Math.floor(offsets.length / 2) + 1;
  let agreed: number | null = null;
  let smallestSpread = toleranceMs;
  for (let first = 0; first + majority <= known.length; first++) {
    const spread = (known[first + majority - 1] as number) - (known[first] as number);
    if (spread > smallestSpread) continue;
    smallestSpread = spread;
    agreed = known[first + (majority >> 1)] as number;
  }
  return agreed;
}
