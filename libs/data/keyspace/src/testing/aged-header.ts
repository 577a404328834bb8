import { decodeCatalog, encodeCatalog, unpaced } from '@kiwi/runs/testing';
import { readHeader, writeHeader } from '../checkpoint/keyspace-header.ts';
import { isRunsHeader, readRunsHeader, writeRunsHead } from '../disk/format/runs-header.ts';

/** The highest numbers that a checkpoint has given out. Only runs record the last two. */
export interface HeaderCounters {
  readonly table: number;
  readonly largeValue: number;
  readonly runPage: number;
}

export function countersOfHeader(header: Uint8Array): HeaderCounters {
  const table = Math.max(...readHeader(header).databases.map(({ tableId }) => tableId));
  if (!isRunsHeader(header)) return { table, largeValue: 0, runPage: 0 };
  const { tables, catalog } = readRunsHeader(header);
  const largeValue = Math.max(...tables.map(({ lastLargeId }) => lastLargeId));
  return { table, largeValue, runPage: decodeCatalog(catalog).nextPage - 1 };
}

/** Raises the counters in the header of a checkpoint without keys to at least these values. */
export async function agedHeader(header: Uint8Array, ages: HeaderCounters): Promise<Uint8Array> {
  const present = countersOfHeader(header);
  const renumbered = <Table extends { readonly tableId: number }>(table: Table): Table => ({
    ...table,
    tableId: table.tableId + Math.max(0, ages.table - present.table),
  });
  if (!isRunsHeader(header)) {
    const parts = readHeader(header);
    return writeHeader({ ...parts, databases: parts.databases.map(renumbered) });
  }
  const { appliedMs, tables, catalog } = readRunsHeader(header);
  const lastLargeId = Math.max(present.largeValue, ages.largeValue);
  const nextPage = Math.max(present.runPage, ages.runPage) + 1;
  return Buffer.concat([
    writeRunsHead(
      appliedMs,
      tables.map((table) => ({ ...renumbered(table), lastLargeId })),
    ),
    await encodeCatalog({ ...decodeCatalog(catalog), nextPage }, unpaced),
  ]);
}
