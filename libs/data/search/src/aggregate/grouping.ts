import { CommandError } from '@kiwi/commands';
import { NameMap } from '@kiwi/datatypes';
import type { Steps } from '@kiwi/keyspace';
import { sumOf } from '@kiwi/kernel';
import { Effort } from '../expressions/evaluation.ts';
import { groupsPerRowMax } from '../limits.ts';
import type { Budget } from '../queries/budget.ts';
import type { Row } from '../rows/row.ts';
import {
  absent,
  bytesOfCell,
  bytesOfCells,
  compareCells,
  identityOf,
  isList,
} from '../rows/value.ts';
import type { Cell, Scalar } from '../rows/value.ts';
import { sorted } from '../tables/sorting.ts';
import type { Collected, Collector } from './collector.ts';
import { canonical } from './reducers.ts';
import type { Reducer } from './reducers.ts';

interface Group {
  readonly values: readonly Scalar[];
  /** One for each reducer. */
  readonly states: unknown[];
}

type Groups = Map<string, Group>;

const groupBytes = 160;

/**
 * GROUPBY. Its rows have a place, the values of the group, and the results of the reducers. They
 * ascend by those values. A row with a list belongs to one group for each of its items.
 */
export class Grouping implements Collector<Groups> {
  readonly #cells: readonly number[];
  readonly #reducers: readonly Reducer[];
  readonly #reducedCells: readonly number[];
  readonly #bytes: number;

  /** @param reducedCells the cells that the reducers read, with repeats */
  constructor(
    cells: readonly number[],
    reducers: readonly Reducer[],
    reducedCells: readonly number[],
  ) {
    this.#reducedCells = reducedCells;
    this.#cells = cells;
    this.#reducers = reducers;
    this.#bytes = groupBytes + sumOf(reducers, (reducer) => reducer.bytes);
  }

  start(): Groups {
    return new NameMap<Group>();
  }

  add(groups: Groups, row: Row, budget: Budget): void {
    const cells = this.#cells.map((cell) => row[cell] as Cell);
    const reducers = this.#reducers;
    const reducedBytes = sumOf(this.#reducedCells, (cell) => bytesOfCell(row[cell] as Cell));
    const effort = new Effort();
    for (const values of cells.some(isList) ? combinationsOf(cells) : [cells.map(scalarOf)]) {
      effort.spend(bytesOfCells(values) + reducedBytes);
      const { states } = this.#groupOf(groups, values, budget);
      for (let i = 0; i < reducers.length; i++) {
        states[i] = (reducers[i] as Reducer).add(states[i], row, budget);
      }
      budget.spend(reducers.length);
    }
  }

  *merge(groups: Groups, others: Groups, budget: Budget): Steps {
    for (const other of others.values()) {
      const { states } = this.#groupOf(groups, other.values, budget);
      for (const [i, reducer] of this.#reducers.entries()) {
        states[i] = yield* reducer.merge(states[i], other.states[i], budget);
      }
      if (budget.isDueAfter(4 * states.length)) yield;
    }
  }

  *finish(groups: Groups, budget: Budget): Steps<Collected> {
    const list: Group[] = [];
    for (const group of groups.values()) {
      list.push(group);
      if (budget.isDueAfter(1)) yield;
    }
    groups.clear();
    const rows: Row[] = [];
    const ascending = yield* sorted(list, (a, b) => compareCells(a.values, b.values), budget.pace);
    for (const { values, states } of ascending) {
      const row: Row = ['', rows.length, ...values];
      for (const [i, reducer] of this.#reducers.entries()) {
        row.push(yield* reducer.result(states[i], budget));
      }
      states.length = 0;
      rows.push(row.slice());
      if (budget.isDueAfter(4 * row.length)) yield;
    }
    return { rows, total: rows.length };
  }

  #groupOf(groups: Groups, values: readonly Scalar[], budget: Budget): Group {
    const identity = values.map(identityOf).join('');
    budget.spend(2 + 2 * values.length + (identity.length >>> 6));
    let group = groups.get(identity);
    if (group === undefined) {
      budget.hold(this.#bytes + identity.length + bytesOfCells(values));
      group = { values, states: this.#reducers.map((reducer) => reducer.start()) };
      groups.set(identity, group);
    }
    return group;
  }
}

const tooManyGroups = new CommandError(
  `ERR GROUPBY may put a row into up to ${groupsPerRowMax} groups`,
);

function scalarOf(cell: Cell): Scalar {
  return cell === absent ? null : canonical(cell as Scalar);
}

function combinationsOf(cells: readonly Cell[]): Scalar[][] {
  let combinations: Scalar[][] = [[]];
  for (const cell of cells) {
    const items = isList(cell) ? (cell.length === 0 ? [null] : cell) : [cell];
    if (combinations.length * items.length > groupsPerRowMax) throw tooManyGroups;
    combinations = combinations.flatMap((start) => items.map((item) => [...start, scalarOf(item)]));
  }
  return combinations;
}
