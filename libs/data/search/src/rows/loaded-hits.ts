import type { Steps } from '@kiwi/keyspace';
import type { Budget } from '../queries/budget.ts';
import type { ShardContent } from '../queries/query.ts';
import type { Hit } from '../selection/selection.ts';
import { keyCell, loadRows } from './load-rows.ts';
import type { Load } from './load-rows.ts';
import type { Row } from './row.ts';
import { absent, bytesOfCell, bytesOfCells } from './value.ts';
import type { Cell } from './value.ts';

export interface LoadedHit extends Hit {
  readonly row: Row;
}

/** A cell that the hit alone gives. */
export interface HitCell {
  readonly cell: number;
  readonly of: (hit: Hit) => Cell;
}

/** How a hit becomes a row. */
export interface RowPlan {
  readonly width: number;
  readonly hitCells: readonly HitCell[];
  readonly loads: readonly Load[];
}

const hitBytes = 96;

export function distanceCell(cell: number, position: number): HitCell {
  return { cell, of: (hit) => hit.distances[position] ?? absent };
}

/** A row without what must be loaded. */
export function rowOfHit(hit: Hit, { width, hitCells }: RowPlan): Row {
  const row = new Array<Cell>(width).fill(absent);
  row[keyCell] = hit.key;
  for (const { cell, of } of hitCells) row[cell] = of(hit);
  return row;
}

/** The memory of a hit without its row. */
export function bytesOfHit(hit: Hit): number {
  return hitBytes + bytesOfCell(hit.sortKey) + 8 * hit.distances.length;
}

export function* loadHits(
  hits: readonly Hit[],
  plan: RowPlan,
  shard: ShardContent,
  budget: Budget,
): Steps<LoadedHit[]> {
  const loaded: LoadedHit[] = [];
  const rows: Row[] = [];
  for (const hit of hits) {
    const { key, score, sortKey, distances } = hit;
    const withRow = { key, score, sortKey, distances, row: rowOfHit(hit, plan) };
    loaded.push(withRow);
    rows.push(withRow.row);
    budget.hold(bytesOfHit(hit) + bytesOfCells(withRow.row));
    if (budget.isDueAfter(2 + (plan.width >>> 2))) yield;
  }
  yield* loadRows(rows, plan.loads, shard, budget);
  return loaded;
}
