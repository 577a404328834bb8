/** The median. */
export function median(values) {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}

export function sum(values) {
  return values.reduce((total, value) => total + value, 0);
}

/**
 * Every second round runs backwards, so that a drift of the machine meets all alike.
 *
 * @type {<T>(round: number, items: T[]) => T[]}
 */
export function inTurn(round, items) {
  return round % 2 === 0 ? items : items.toReversed();
}
