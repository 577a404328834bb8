import { hash32, NameMap } from '@kiwi/datatypes';
import type { Steps } from '@kiwi/keyspace';
import type { Budget } from '../queries/budget.ts';
import { keyCell } from '../rows/load-rows.ts';
import type { Row } from '../rows/row.ts';
import {
  absent,
  bytesOfCell,
  bytesOfCells,
  compareCells,
  identityOf,
  isList,
  isNothing,
  numberOf,
} from '../rows/value.ts';
import type { Cell, Scalar, Value } from '../rows/value.ts';
import { sorted } from '../tables/sorting.ts';
import { BestRows } from './best-rows.ts';
import { addSum, addToSum, emptySum, roundedSum } from './exact-sum.ts';
import type { ExactSum } from './exact-sum.ts';
import { firstFreeCell, rankCell } from './row-order.ts';
import type { SortField } from './row-order.ts';

/**
 * Reduces the rows of a group. A state can travel between processes, and its result depends neither
 * on the order of the rows nor on how they were divided among states.
 */
export interface Reducer<State = unknown> {
  /** The memory of a state that has nothing in it. */
  readonly bytes: number;
  start(): State;
  add(state: State, row: Row, budget: Budget): State;
  merge(state: State, other: State, budget: Budget): Steps<State>;
  result(state: State, budget: Budget): Steps<Value>;
}

/** Work that needs no pause, as steps. */
function* atOnce<T>(result: T): Steps<T> {
  yield* [];
  return result;
}

/** Visits what a cell has: nothing, its value, or the items of its list. */
function forEachScalar(cell: Cell, budget: Budget, visit: (value: string | number) => void): void {
  budget.spend(bytesOfCell(cell) >>> 4);
  if (!isList(cell)) return isNothing(cell) ? undefined : visit(cell);
  for (const item of cell) if (item !== null) visit(item);
}

/** Reducers of numbers skip other values. */
function forEachNumber(cell: Cell, budget: Budget, visit: (number: number) => void): void {
  if (typeof cell === 'number') return visit(cell);
  forEachScalar(cell, budget, (value) => {
    const number = numberOf(value);
    if (number !== null) visit(number);
  });
}

export const counting: Reducer<number> = {
  bytes: 8,
  start: () => 0,
  add: (count) => count + 1,
  merge: (count, other) => atOnce(count + other),
  result: (count) => atOnce(count),
};

export function extreme(cell: number, isMax: boolean): Reducer<number> {
  const pick = isMax ? Math.max : Math.min;
  return {
    bytes: 24,
    start: () => (isMax ? -Infinity : Infinity),
    add(state, row, budget) {
      let best = state;
      forEachNumber(row[cell] as Cell, budget, (number) => (best = pick(best, number)));
      return best;
    },
    merge: (state, other) => atOnce(pick(state, other)),
    result: (state) => atOnce(state),
  };
}

export function summing(cell: number, isAverage: boolean): Reducer<ExactSum> {
  return {
    bytes: 256,
    start: emptySum,
    add(sum, row, budget) {
      forEachNumber(row[cell] as Cell, budget, (number) => addToSum(sum, number));
      return sum;
    },
    merge(sum, other) {
      addSum(sum, other);
      return atOnce(sum);
    },
    result: (sum) => atOnce(sum.count === 0 ? NaN : roundedSum(sum) / (isAverage ? sum.count : 1)),
  };
}

type Distinct = Map<string, Scalar>;

/** TOLIST gives the values in ascending order, and COUNT_DISTINCT gives their number. */
export function distinct(cell: number, isListed: boolean): Reducer<Distinct> {
  const add = (values: Distinct, identity: string, value: Scalar, budget: Budget) => {
    budget.spend(2 + (identity.length >>> 6));
    if (values.has(identity)) return;
    const kept = isListed ? value : null;
    budget.hold(40 + bytesOfCell(identity) + bytesOfCell(kept));
    values.set(identity, kept);
  };
  return {
    bytes: 256,
    start: () => new NameMap<Scalar>(),
    add(values, row, budget) {
      forEachScalar(row[cell] as Cell, budget, (value) =>
        add(values, identityOf(value), canonical(value), budget),
      );
      return values;
    },
    *merge(values, others, budget) {
      for (const [identity, value] of others) {
        add(values, identity, value, budget);
        if (budget.isDueAfter(0)) yield;
      }
      return values;
    },
    *result(values, budget) {
      if (!isListed) return values.size;
      const list: Scalar[] = [];
      for (const value of values.values()) {
        list.push(value);
        if (budget.isDueAfter(1)) yield;
      }
      return yield* sorted(list, compareCells, budget.pace);
    },
  };
}

/** The one form of values that compare as equal, which are 0 and -0. */
export function canonical(value: Scalar): Scalar {
  return value === 0 ? 0 : value;
}

/** A reducer that needs all numbers of a group. */
function ofAllNumbers(cell: number, result: Reducer<number[]>['result']): Reducer<number[]> {
  const add = (numbers: number[], number: number, budget: Budget) => {
    budget.hold(24);
    numbers.push(number + 0);
  };
  return {
    bytes: 192,
    start: () => [],
    add(numbers, row, budget) {
      forEachNumber(row[cell] as Cell, budget, (number) => add(numbers, number, budget));
      return numbers;
    },
    *merge(numbers, others, budget) {
      for (const number of others) {
        add(numbers, number, budget);
        if (budget.isDueAfter(1)) yield;
      }
      return numbers;
    },
    result,
  };
}

/** The standard deviation of a sample. */
export function deviation(cell: number): Reducer<number[]> {
  return ofAllNumbers(cell, function* (numbers, budget) {
    if (numbers.length < 2) return 0;
    const mean = (yield* sumOfTerms(numbers, (number) => number, budget)) / numbers.length;
    const squares = yield* sumOfTerms(numbers, (x) => (x - mean) * (x - mean), budget);
    return Math.sqrt(squares / (numbers.length - 1));
  });
}

function* sumOfTerms(
  numbers: readonly number[],
  termOf: (number: number) => number,
  budget: Budget,
): Steps<number> {
  const sum = emptySum();
  for (const number of numbers) {
    addToSum(sum, termOf(number));
    if (budget.isDueAfter(1)) yield;
  }
  return roundedSum(sum);
}

/** The smallest number that has at least this share of all numbers at or below it. */
export function quantile(cell: number, share: number): Reducer<number[]> {
  return ofAllNumbers(cell, function* (numbers, budget) {
    const ascending = yield* sorted(numbers, compareCells, budget.pace);
    return ascending[Math.max(0, Math.ceil(share * numbers.length) - 1)] ?? NaN;
  });
}

// The reducers below keep rows of their own: the place, a value, and what to sort by.
const valueCell = firstFreeCell;
const orderCell = firstFreeCell + 1;

function ofFirstRows(
  count: number,
  isDescending: boolean,
  candidateOf: (row: Row) => Row | null,
  resultOf: (values: Cell[]) => Value,
): Reducer<Row[]> {
  const best = new BestRows([{ cell: orderCell, isDescending }], count);
  return {
    bytes: 192,
    start: () => [],
    add(rows, row, budget) {
      const candidate = candidateOf(row);
      if (candidate !== null) best.add(rows, candidate, budget);
      return rows;
    },
    *merge(rows, others, budget) {
      for (const row of others) {
        best.add(rows, row, budget);
        if (budget.isDueAfter(bytesOfCells(row) >>> 6)) yield;
      }
      return rows;
    },
    *result(rows, budget) {
      return resultOf((yield* best.inOrder(rows, budget)).map((row) => row[valueCell] as Cell));
    },
  };
}

function candidate(row: Row, cell: number, order: Cell): Row {
  return [row[keyCell] as Cell, row[rankCell] as Cell, row[cell] as Cell, order];
}

/** Without `by`, the order of the pipeline decides. */
export function firstValue(cell: number, by: SortField | null): Reducer<Row[]> {
  return ofFirstRows(
    1,
    by?.isDescending ?? false,
    (row) => candidate(row, cell, by === null ? null : (row[by.cell] as Cell)),
    ([value = null]) => (value === absent ? null : value),
  );
}

/** A hash of each row's place stands in for chance, so that equal content gives equal samples. */
export function sample(cell: number, count: number): Reducer<Row[]> {
  const lotOf = (row: Row) => hash32(`${row[rankCell] as number} ${row[keyCell] as string}`);
  return ofFirstRows(
    count,
    false,
    (row) => (isNothing(row[cell] as Cell) ? null : candidate(row, cell, lotOf(row))),
    (values) => (values as Value[]).flat(),
  );
}
