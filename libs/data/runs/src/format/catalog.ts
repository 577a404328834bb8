import { corruptCatalogError, formatError } from '../errors.ts';
import type { Pace } from '../ports.ts';
import { beforeAll, lastingPosition } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';
import { checksumBytes, isSealed, seal } from './checksum.ts';
import { Page } from './page.ts';
import type { Run, Stack } from './stack.ts';

/** The blocks of version 1 have no padding. They need no other code to read. */
const version = 2;

/** Everything that a store knows without reading a page. */
export interface Catalog {
  /** No page has had this number or a higher one. */
  readonly nextPage: number;
  readonly sections: ReadonlyMap<string, readonly Stack[]>;
}

export type PositionRow = [place: number, key: string] | null;
export type PageRow = [
  number: number,
  bytes: number,
  pieceBytes: number,
  summaryAt: number,
  blocks: number,
  records: number,
  tombstones: number,
  lastPlace: number,
  separator: PositionRow,
];
export type RunRow = [
  bytes: number,
  records: number,
  tombstones: number,
  from: PositionRow,
  to: PositionRow,
  pages: PageRow[],
];
/** Earlier releases write no dead bytes, and ignore them. */
type StackRow = [section: string, separator: PositionRow, runs: RunRow[], deadBytes?: number];

/** Writes a byte with the version, `[nextPage, ...stacks]` as JSON, and a checksum. */
export async function encodeCatalog(catalog: Catalog, pace: Pace): Promise<Uint8Array> {
  const parts = [Buffer.of(version), Buffer.from(`[${catalog.nextPage}`)];
  for (const [name, stacks] of catalog.sections) {
    for (const { separator, runs, deadBytes = 0 } of stacks) {
      if (runs.length === 0) continue;
      const row: StackRow = [name, positionRow(separator), runs.map(runRow)];
      if (deadBytes > 0) row[3] = deadBytes;
      parts.push(Buffer.from(`,${JSON.stringify(row)}`));
      if (pace.over) await pace.yield();
    }
  }
  const bytes = Buffer.concat([...parts, Buffer.from(']'), Buffer.alloc(checksumBytes)]);
  seal(bytes, 0, bytes.length - checksumBytes, 0);
  return bytes;
}

/** @throws StorageError `KIWI_CHECKPOINT_CORRUPT` or `KIWI_STORAGE_FORMAT` */
export function decodeCatalog(data: Uint8Array): Catalog {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
  if (!isSealed(bytes, 0, bytes.length, 0)) throw corruptCatalogError();
  if (bytes[0] !== 1 && bytes[0] !== version) throw formatError(bytes[0] as number);
  const text = bytes.toString('utf8', 1, bytes.length - checksumBytes);
  const [nextPage, ...rows] = JSON.parse(text) as [number, ...StackRow[]];
  const sections = new Map<string, Stack[]>();
  const pages = new Map<number, Page>();
  for (const [name, separator, runs, deadBytes = 0] of rows) {
    sections.getOrInsert(name, []).push({
      separator: positionFrom(separator) ?? beforeAll,
      runs: runs.map((run) => runFrom(run, pages)),
      deadBytes,
    });
  }
  return { nextPage, sections };
}

/** All pages of a catalog, each of them once. */
export function pagesOf({ sections }: Catalog): Set<Page> {
  const pages = new Set<Page>();
  for (const { runs } of [...sections.values()].flat()) {
    for (const run of runs) for (const page of run.pages) pages.add(page);
  }
  return pages;
}

export function positionRow(position: Position | null): PositionRow {
  return position === null || position === beforeAll ? null : [position.place, position.key];
}

export function positionFrom(row: PositionRow): Position | null {
  return row === null ? null : lastingPosition(...row);
}

export function runRow({ bytes, records, tombstones, from, to, pages }: Run): RunRow {
  return [bytes, records, tombstones, positionRow(from), positionRow(to), pages.map(pageRow)];
}

export function runFrom(
  [bytes, records, tombstones, from, to, rows]: RunRow,
  known: Map<number, Page>,
): Run {
  const pages = rows.map((row) => known.getOrInsertComputed(row[0], () => pageFrom(row)));
  return { pages, bytes, records, tombstones, from: positionFrom(from), to: positionFrom(to) };
}

export function pageRow(page: Page): PageRow {
  const { number, bytes, pieceBytes, summaryAt, blocks, records, tombstones, lastPlace } = page;
  const separator = positionRow(page.separator);
  return [number, bytes, pieceBytes, summaryAt, blocks, records, tombstones, lastPlace, separator];
}

export function pageFrom(row: PageRow): Page {
  const [number, bytes, pieceBytes, summaryAt, blocks, records, tombstones, lastPlace] = row;
  const separator = positionFrom(row[8]) ?? beforeAll;
  return new Page({
    number,
    bytes,
    pieceBytes,
    summaryAt,
    blocks,
    records,
    tombstones,
    lastPlace,
    separator,
  });
}
