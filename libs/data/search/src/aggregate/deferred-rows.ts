/**
 * A cursor does not hold the fields that only its replies need. Its shard keeps their documents
 * readable under a lease, and each page loads its own.
 */
import type { Steps } from '@kiwi/keyspace';
import { Budget } from '../queries/budget.ts';
import type {
  CellLoader,
  Lease,
  LoadedCells,
  ShardContent,
  ShardResult,
} from '../queries/query.ts';
import { keyCell, loadRows } from '../rows/load-rows.ts';
import type { Load } from '../rows/load-rows.ts';
import type { Row } from '../rows/row.ts';
import { absent, bytesOfCells } from '../rows/value.ts';
import type { Cell } from '../rows/value.ts';

/** A shard loads this much at a time. A smaller result therefore needs no lease. */
const loadedBytes = 2 ** 20;

export interface Leasing {
  readonly lease?: Lease | undefined;
}

/** The leases that the caller must end, whether or not the query succeeds. */
export function leasesIn(results: readonly ShardResult[]): Lease[] {
  return results.flatMap(({ lease }: Leasing) => lease ?? []);
}

/** The loads of one query that may wait for their page. */
export class Deferral {
  readonly loads: readonly Load[];
  readonly #leaseCell: number;

  /** @param leaseCell a free cell, which gets the id of the lease in each incomplete row */
  constructor(loads: readonly Load[], leaseCell: number) {
    this.loads = loads;
    this.#leaseCell = leaseCell;
  }

  /** Drops the cells that a row has needed only for APPLY or FILTER. */
  readonly strip = (row: Row): boolean => {
    for (const { cell } of this.loads) row[cell] = absent;
    return true;
  };

  /** Completes some rows of a shard, and takes a lease for the others. */
  *defer(rows: readonly Row[], shard: ShardContent, budget: Budget): Steps<Lease | undefined> {
    const bytesMax = shard.lease === undefined ? Infinity : loadedBytes;
    const left = rows.slice(yield* loadRows(rows, this.loads, shard, budget, bytesMax));
    if (left.length === 0 || shard.lease === undefined) return undefined;
    const keys: string[] = [];
    for (const row of left) {
      keys.push(row[keyCell] as string);
      if (budget.isDueAfter(1)) yield;
    }
    const lease = yield* shard.lease(keys, loaderOf(this.loads));
    for (const row of left) {
      row[this.#leaseCell] = lease.id;
      if (budget.isDueAfter(1)) yield;
    }
    return lease;
  }

  *keysIn(rows: readonly Row[]): Steps<Map<number, string[]>> {
    const keys = new Map<number, string[]>();
    const budget = new Budget();
    for (const row of rows) {
      if (budget.isDueAfter(1)) yield;
      const id = row[this.#leaseCell];
      if (typeof id !== 'number') continue;
      keys.getOrInsert(id, []).push(row[keyCell] as string);
    }
    return keys;
  }

  /** It fills copies, so that the cursor does not grow with each page. */
  *completed(rows: readonly Row[], loaded: LoadedCells = new Map()): Steps<Row[]> {
    const next = new Map(loaded.entries().map(([id, cells]) => [id, cells.values()]));
    const copies = [] as Row[];
    const budget = new Budget();
    for (const row of rows) {
      if (budget.isDueAfter(row.length)) yield;
      const id = row[this.#leaseCell];
      const copy = [...row];
      copies.push(copy);
      if (typeof id !== 'number') continue;
      const cells = next.get(id)?.next().value?.[0];
      if (cells === undefined) throw new Error('A row of a page has not been loaded.');
      this.loads.forEach(({ cell }, i) => (copy[cell] = cells[i] as Cell));
    }
    return copies;
  }
}

function loaderOf(deferred: readonly Load[]): CellLoader {
  const loads = deferred.map(({ source }, i) => ({ source, cell: keyCell + 1 + i }));
  return function* (keys, values) {
    const rows = keys.map((key): Row => [key]);
    const count = yield* loadRows(rows, loads, values, new Budget(values), loadedBytes);
    return rows.slice(0, count).map((row) => [row.slice(keyCell + 1), bytesOfCells(row)]);
  };
}
