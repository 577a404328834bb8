import { formatDouble, formatGeneral, parseDouble } from '@kiwi/datatypes';

/** Strings are byte strings. */
export type Scalar = string | number | null;

/** What a field or an expression gives. */
export type Value = Scalar | readonly Scalar[];

/** The document lacks the field. Unlike `undefined`, this can travel between processes. */
export const absent = false;

export type Cell = Value | typeof absent;

const significantDigits = 12;

export function isList(cell: Cell): cell is readonly Scalar[] {
  return typeof cell === 'object' && cell !== null;
}

export function isNothing(cell: Cell): cell is null | typeof absent {
  return cell === null || cell === absent;
}

/** The estimated memory of a cell, with its place in a row. */
export function bytesOfCell(cell: Cell): number {
  if (typeof cell === 'string') return 32 + cell.length;
  if (typeof cell === 'number') return 24;
  return isList(cell) ? bytesOfCells(cell) : 8;
}

export function bytesOfCells(cells: readonly Cell[]): number {
  let bytes = 56;
  for (const cell of cells) bytes += bytesOfCell(cell);
  return bytes;
}

/** The number that a cell stands for, or null. As in Redis, an empty text is 0. */
export function numberOf(cell: Cell): number | null {
  if (typeof cell === 'number') return cell;
  if (typeof cell !== 'string') return null;
  return cell === '' ? 0 : parseDouble(cell);
}

/** A stored number, with all its digits. */
export function formatExact(number: number): string {
  return formatDouble(number + 0);
}

/** A computed number as Redis prints it: an integer in full, and any other as C's `%.12g`. */
export function formatRounded(number: number): string {
  if (!Number.isFinite(number) || Number.isSafeInteger(number)) return formatExact(number);
  if (Number.isInteger(number) && Math.abs(number) < 2 ** 63) return String(BigInt(number));
  return formatGeneral(number, significantDigits);
}

/** A total order: numbers, NaN, strings, lists, and last nothing. */
export function compareCells(a: Cell, b: Cell): number {
  if (typeof a === 'string' && typeof b === 'string') return a === b ? 0 : a < b ? -1 : 1;
  if (typeof a === 'number' && typeof b === 'number' && a !== b) {
    return a < b ? -1 : a > b ? 1 : rankOf(a) - rankOf(b);
  }
  if (!isList(a) || !isList(b)) return rankOf(a) - rankOf(b);
  for (let i = 0; i < a.length && i < b.length; i++) {
    const order = compareCells(a[i] as Scalar, b[i] as Scalar);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

/** Works like {@link compareCells}, but nothing comes last in both directions. */
export function compareDirected(a: Cell, b: Cell, isDescending: boolean): number {
  return isDescending && !isNothing(a) && !isNothing(b) ? compareCells(b, a) : compareCells(a, b);
}

function rankOf(cell: Cell): number {
  if (typeof cell === 'number') return Number.isNaN(cell) ? 1 : 0;
  return typeof cell === 'string' ? 2 : isList(cell) ? 3 : 4;
}

/** A text that two values share exactly if they compare as equal. No such text begins another. */
export function identityOf(value: Scalar): string {
  if (typeof value === 'string') return `${value.length}:${value}`;
  return value === null ? '_' : `#${value};`;
}
