import type { Steps } from '@kiwi/keyspace';
import type { Field } from '../definition/index-definition.ts';
import { sortedBytesMax } from '../limits.ts';
import { Budget } from '../queries/budget.ts';
import type { ShardContent } from '../queries/query.ts';
import { keyCell, loadRows } from '../rows/load-rows.ts';
import type { Load } from '../rows/load-rows.ts';
import { rowOfHit } from '../rows/loaded-hits.ts';
import type { RowPlan } from '../rows/loaded-hits.ts';
import type { Row } from '../rows/row.ts';
import { absent } from '../rows/value.ts';
import { scanHits } from '../selection/scan-hits.ts';
import type { PartialResult, Selection, TermStatistics } from '../selection/selection.ts';
import { Arrangement } from './collector.ts';
import type { Arranged } from './collector.ts';
import type { Deferral, Leasing } from './deferred-rows.ts';
import type { Plan } from './plan.ts';
import { feed } from './run-plan.ts';

/** What the first segment has collected in one shard. */
export interface Scanned extends PartialResult, Leasing {
  readonly state: unknown;
  readonly bytes: number;
}

/**
 * Streams all matches of a shard through the first segment. It reads a document only for a field
 * that the index lacks, and only for the remaining rows if that segment does not need the field.
 */
export function* scanRows(
  selection: Selection,
  plan: Plan,
  rowPlan: RowPlan,
  shard: ShardContent,
  statistics: TermStatistics | null,
  deferral: Deferral | null,
): Steps<Scanned> {
  const [first] = plan.segments;
  const segment = deferral === null ? first : { ...first, steps: [...first.steps, deferral.strip] };
  const indexed = [...plan.earlyLoads, ...plan.lateLoads].filter((load) => load.indexed !== null);
  const fields = indexed.map((load) => (load.indexed as Field).position);
  const early = plan.earlyLoads.filter((load) => load.indexed === null);
  const late = plan.lateLoads.filter(
    (load) => load.indexed === null && !deferral?.loads.includes(load),
  );
  const state = segment.collector.start();
  const budget = new Budget(shard);
  const prefetched = { view: shard.view, valueOf: shard.valueOf };
  const inputs = { ...shard, statistics };
  const found = yield* scanHits(shard.view, selection, inputs, fields, function* (hits) {
    const complete: Row[] = [];
    const lacking: { row: Row; loads: readonly Load[] }[] = [];
    for (const hit of hits) {
      const row = rowOfHit(hit, rowPlan);
      let loads = early;
      indexed.forEach((load, i) => {
        const value = (row[load.cell] = hit.values[i] ?? absent);
        // The index keeps only the start of a long text.
        if (typeof value === 'string' && value.length >= sortedBytesMax) loads = [...loads, load];
      });
      if (loads.length === 0) complete.push(row);
      else lacking.push({ row, loads });
      if (budget.isDueAfter(1 + (row.length >>> 2))) yield;
    }
    yield* feed(segment, state, complete, budget);
    if (lacking.length > 0 && shard.prefetch !== undefined) {
      yield* shard.prefetch(lacking.map(({ row }) => row[keyCell] as string));
    }
    // Documents may be large, so each passes through before the next is loaded.
    for (let next = lacking.pop(); next !== undefined; next = lacking.pop()) {
      const rows = [next.row];
      const { bytes } = budget;
      yield* loadRows(rows, next.loads, prefetched, budget);
      budget.hold(bytes - budget.bytes);
      yield* feed(segment, state, rows, budget);
    }
  });
  const rows = segment.collector instanceof Arrangement ? (state as Arranged).rows : [];
  yield* loadRows(rows, late, shard, budget);
  const lease = deferral === null ? undefined : yield* deferral.defer(rows, shard, budget);
  return { ...found, state, lease, bytes: budget.bytes };
}
