import { keyCell } from '../rows/load-rows.ts';
import type { Row } from '../rows/row.ts';
import { compareCells, compareDirected } from '../rows/value.ts';
import type { Cell } from '../rows/value.ts';

/**
 * Rows reach a step in any order, so each carries its place in the pipeline's order: this number,
 * and then its key. No two rows have the same place.
 */
export const rankCell = keyCell + 1;

/** The cells before this one are the place. */
export const firstFreeCell = rankCell + 1;

export interface SortField {
  readonly cell: number;
  readonly isDescending: boolean;
}

/** Compares by the fields, and then by place. */
export function compareRows(a: Row, b: Row, fields: readonly SortField[]): number {
  for (const { cell, isDescending } of fields) {
    const order = compareDirected(a[cell] as Cell, b[cell] as Cell, isDescending);
    if (order !== 0) return order;
  }
  return (
    compareCells(a[rankCell] as Cell, b[rankCell] as Cell) ||
    compareCells(a[keyCell] as Cell, b[keyCell] as Cell)
  );
}
