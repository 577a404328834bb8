import { at } from '../../common/lists.ts';

/** The median. */
export function median(values: number[]) {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? NaN) + upper) / 2;
}

export function sum(values: number[]) {
  return values.reduce((total, value) => total + value, 0);
}

/** Every second round runs backwards, so that a drift of the machine meets all alike. */
export function inTurn<T>(round: number, items: T[]) {
  return round % 2 === 0 ? items : items.toReversed();
}

/** Divides each value by the other one of the same round. */
export function quotients(values: number[], others: number[]) {
  return values.map((value, round) => value / at(others, round));
}
