import type { Cell } from './value.ts';

/** A document or a group. The plan of its query says what each cell holds. */
export type Row = Cell[];

/** A cell that the reply shows. */
export interface Column {
  readonly name: string;
  readonly cell: number;
  /** Whether its numbers are stored ones, which keep all their digits. */
  readonly isExact: boolean;
}

/** What the reply shows of each row. */
export interface Layout {
  readonly columns: readonly Column[];
  /** The cell with all fields and values of a hash. They follow, unless a column has their name. */
  readonly hashCell: number | null;
}
