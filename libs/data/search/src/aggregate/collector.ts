import type { Steps } from '@kiwi/keyspace';
import type { Budget } from '../queries/budget.ts';
import type { Row } from '../rows/row.ts';
import { BestRows } from './best-rows.ts';
import { rankCell } from './row-order.ts';
import type { SortField } from './row-order.ts';

/**
 * A step that must see all rows before it gives one. Each shard fills a state, which can travel
 * between processes. The budget counts the memory of what a state gains.
 */
export interface Collector<State = unknown> {
  start(): State;
  add(state: State, row: Row, budget: Budget): void;
  merge(state: State, other: State, budget: Budget): Steps;
  finish(state: State, budget: Budget): Steps<Collected>;
}

export interface Collected {
  /** In order, and ranked by it. */
  readonly rows: readonly Row[];
  /** Their number before LIMIT or MAX. */
  readonly total: number;
}

export interface Arranged {
  total: number;
  readonly rows: Row[];
}

/** SORTBY and LIMIT. */
export class Arrangement implements Collector<Arranged> {
  readonly #best: BestRows;
  readonly #offset: number;

  constructor(fields: readonly SortField[], offset: number, count: number) {
    this.#best = new BestRows(fields, count === 0 ? 0 : offset + count);
    this.#offset = offset;
  }

  start(): Arranged {
    return { total: 0, rows: [] };
  }

  add(state: Arranged, row: Row, budget: Budget): void {
    state.total++;
    this.#best.add(state.rows, row, budget);
  }

  *merge(state: Arranged, other: Arranged, budget: Budget): Steps {
    state.total += other.total;
    for (const row of other.rows) {
      this.#best.add(state.rows, row, budget);
      if (budget.isDueAfter(row.length)) yield;
    }
  }

  *finish(state: Arranged, budget: Budget): Steps<Collected> {
    const all = yield* this.#best.inOrder(state.rows, budget);
    const rows = this.#offset === 0 ? all : all.slice(this.#offset);
    for (let rank = 0; rank < rows.length; rank++) {
      (rows[rank] as Row)[rankCell] = rank;
      if (budget.isDueAfter(1)) yield;
    }
    return { rows, total: state.total };
  }
}
