import { rowsPerBlock } from './kernels.ts';
import { Segment } from './segment.ts';
import type { Layout } from './segment.ts';

function withRoomFor(index: number, numbers: Int32Array): Int32Array {
  if (index < numbers.length) return numbers;
  const larger = new Int32Array(Math.max(16, Math.ceil(1.5 * index)));
  larger.set(numbers);
  return larger;
}

/**
 * One row for each vector of a field, without gaps: the last row moves into the place of one that
 * goes. Rows only move down, so a scan from the last to the first may pause, and still meets every
 * row that stays. It may meet one twice.
 */
export class Rows {
  readonly layout: Layout;
  readonly #segments: Segment[] = [];
  #size = 0;
  /** The rows that have ever been used in the present segments. The rest takes no memory yet. */
  #touched = 0;
  #documents: Int32Array = new Int32Array(0);
  /** By document: its first row plus 1, or 0. */
  #firstRows: Int32Array = new Int32Array(0);
  readonly #furtherRows = new Map<number, Set<number>>();
  #furtherCount = 0;

  constructor(layout: Layout) {
    this.layout = layout;
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    const { bytesPerRow, blocksAt } = this.layout;
    const inSegments = this.#touched * bytesPerRow + this.#segments.length * (blocksAt + 8192);
    const further = 200 * this.#furtherRows.size + 32 * this.#furtherCount;
    return inSegments + this.#documents.byteLength + this.#firstRows.byteLength + further;
  }

  /** Every document with a row has a lower number. */
  get documentLimit(): number {
    return this.#firstRows.length;
  }

  documentOf(row: number): number {
    return this.#documents[row] as number;
  }

  /** It is -1 if the document has none. */
  firstRowOf(document: number): number {
    return document < this.#firstRows.length ? (this.#firstRows[document] as number) - 1 : -1;
  }

  furtherRowsOf(document: number): ReadonlySet<number> | undefined {
    return this.#furtherCount === 0 ? undefined : this.#furtherRows.get(document);
  }

  segmentOf(row: number): Segment {
    let at = this.#segments.length - 1;
    while ((this.#segments[at] as Segment).first > row) at--;
    return this.#segments[at] as Segment;
  }

  /** Returns a new last row, which the caller fills. */
  append(document: number): number {
    const row = this.#size;
    if (row === (this.#segments.at(-1)?.end ?? 0)) this.#grow();
    this.#documents = withRoomFor(row, this.#documents);
    this.#firstRows = withRoomFor(document, this.#firstRows);
    this.#documents[row] = document;
    if (this.firstRowOf(document) < 0) this.#firstRows[document] = row + 1;
    else {
      this.#furtherRows.set(
        document,
        (this.#furtherRows.get(document) ?? new Set<number>()).add(row),
      );
      this.#furtherCount++;
    }
    this.#touched = Math.max(this.#touched, ++this.#size);
    return row;
  }

  remove(document: number): void {
    const first = this.firstRowOf(document);
    if (first < 0) return;
    const rows = [first, ...(this.furtherRowsOf(document) ?? [])];
    this.#firstRows[document] = 0;
    this.#furtherRows.delete(document);
    this.#furtherCount -= rows.length - 1;
    // In this order, the row that moves is never one of the document's own.
    for (const row of rows.sort((a, b) => b - a)) {
      if (row < --this.#size) this.#move(this.#size, row);
    }
    this.#shrink();
  }

  clear(): void {
    this.#segments.length = this.#size = this.#touched = this.#furtherCount = 0;
    this.#documents = this.#firstRows = new Int32Array(0);
    this.#furtherRows.clear();
  }

  #move(from: number, to: number): void {
    this.segmentOf(to).copyRow(to, this.segmentOf(from), from);
    const document = this.documentOf(from);
    this.#documents[to] = document;
    if (this.firstRowOf(document) === from) this.#firstRows[document] = to + 1;
    else this.#furtherRows.get(document)?.add(to).delete(from);
  }

  #grow(): void {
    const { first, copied, largest } = this.layout.sizes;
    const bytes = this.#size * this.layout.bytesPerRow;
    const [only] = this.#segments;
    if (only !== undefined && this.#segments.length === 1 && 2 * bytes <= copied) {
      this.#segments[0] = only.resized(Math.min(4 * bytes, copied), this.#size);
      return;
    }
    const wanted = only === undefined ? first : Math.min(Math.max(copied, bytes / 4), largest);
    this.#segments.push(new Segment(this.layout, this.#size, wanted));
  }

  /** It leaves some room, so that one document that comes and goes makes no memory each time. */
  #shrink(): void {
    const segments = this.#segments;
    const { bytesPerRow } = this.layout;
    while (segments.length > 1 && this.#size < 0.95 * (segments.at(-1) as Segment).first) {
      segments.pop();
    }
    const only = segments[0] as Segment;
    const rows = Math.max(2 * this.#size + rowsPerBlock, this.layout.sizes.first / bytesPerRow);
    if (segments.length === 1 && 3 * rows < only.capacity) {
      segments[0] = only.resized(rows * bytesPerRow, this.#size);
    }
    const { end } = segments.at(-1) as Segment;
    this.#touched = Math.min(this.#touched, end);
    if (this.#documents.length > 2 * end) this.#documents = this.#documents.slice(0, end);
  }
}
