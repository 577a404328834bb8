import { CommandError } from '@kiwi/commands';
import type { Steps } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { IndexDefinition } from '../definition/index-definition.ts';
import { resultRowsMax } from '../limits.ts';
import { Budget, checkRowCount } from '../queries/budget.ts';
import { CommonOptions, QueryArguments } from '../queries/query-arguments.ts';
import type {
  Answer,
  CursorOptions,
  Host,
  Query,
  ShardContent,
  ShardResult,
} from '../queries/query.ts';
import { parseQuery } from '../query/parse-query.ts';
import { distanceCell, loadHits } from '../rows/loaded-hits.ts';
import type { HitCell, LoadedHit, RowPlan } from '../rows/loaded-hits.ts';
import { beginResults, endResult, endResults } from '../rows/write-rows.ts';
import type { RowWriter } from '../rows/write-rows.ts';
import { distanceNamesOf } from '../selection/distance-names.ts';
import { mergeResults } from '../selection/merge.ts';
import { select } from '../selection/select.ts';
import type { PartialResult, Selection, TermStatistics } from '../selection/selection.ts';
import { needsStatistics, statisticsOf } from '../selection/statistics.ts';
import { topScoreRoundOf } from '../selection/top-score.ts';
import type { TopScoreRound } from '../selection/top-score.ts';
import type { Collected } from './collector.ts';
import { Deferral } from './deferred-rows.ts';
import { readStep } from './pipeline-steps.ts';
import type { Step } from './pipeline-steps.ts';
import { planOf } from './plan.ts';
import type { Plan } from './plan.ts';
import { rankCell } from './row-order.ts';
import { answerOf, runSegments } from './run-plan.ts';
import { scanRows } from './scan-rows.ts';
import type { Scanned } from './scan-rows.ts';
import { DocumentScope } from './scope.ts';

const pageRowsDefault = 1000;

/**
 * FT.AGGREGATE. Rows begin in the order of their keys, or with KNN by distance. Which documents KNN
 * finds is known only from all shards together, so then the whole pipeline runs in `finish`.
 */
export class AggregateQuery implements Query {
  readonly dialect: number;
  readonly timeoutMs: number | null;
  readonly cursor: CursorOptions | null = null;
  readonly #selection: Selection;
  readonly #plan: Plan;
  readonly #rowPlan: RowPlan;
  readonly #deferral: Deferral | null;

  constructor(definition: IndexDefinition, list: readonly string[]) {
    const args = new QueryArguments(list);
    const text = args.textOf('FT.AGGREGATE');
    const options = new CommonOptions();
    const steps: Step[] = [];
    let addsScores = false;
    while (args.hasMore) {
      if (options.read(args) || readStep(args, steps)) continue;
      if (args.accept('ADDSCORES')) addsScores = true;
      else if (args.accept('WITHCURSOR')) this.cursor = cursorOptionsOf(args);
      // The total is always exact, which satisfies both.
      else if (!args.accept('WITHCOUNT') && !args.accept('WITHOUTCOUNT')) {
        throw args.unknown('FT.AGGREGATE');
      }
    }
    const query = parseQuery(text, definition, options);
    const scope = new DocumentScope(definition, options.dialect);
    const hitCells: HitCell[] = distanceNamesOf(query).map((name, position) =>
      distanceCell(scope.addKnown(name), position),
    );
    if (addsScores) hitCells.push({ cell: scope.addKnown('__score'), of: (hit) => hit.score });
    hitCells.push(query.knn === null ? { cell: rankCell, of: () => 0 } : distanceCell(rankCell, 0));
    const plan = planOf(steps, scope, this.cursor !== null);
    this.dialect = options.dialect;
    this.timeoutMs = options.timeoutMs;
    this.#plan = plan;
    const deferred = (this.cursor === null ? [] : plan.shownLoads).filter((load) =>
      query.knn === null ? load.indexed === null : plan.lateLoads.includes(load),
    );
    this.#deferral = deferred.length === 0 ? null : new Deferral(deferred, scope.width);
    this.#rowPlan = {
      width: scope.width + Number(this.#deferral !== null),
      hitCells,
      loads: [...plan.earlyLoads, ...plan.lateLoads].filter((load) => !deferred.includes(load)),
    };
    this.#selection = {
      query,
      keys: null,
      scorer: addsScores ? options.scorer : null,
      tanhFactor: options.tanhFactor,
      order: { by: 'key' },
      count: resultRowsMax + 1,
    };
  }

  get needsStatistics(): boolean {
    return needsStatistics(this.#selection);
  }

  get topScoreRound(): TopScoreRound | null {
    return topScoreRoundOf(this.#selection);
  }

  statistics(shard: ShardContent): Steps<TermStatistics> {
    return statisticsOf(shard.view, this.#selection, shard);
  }

  *partial(content: ShardContent, statistics: TermStatistics | null): Steps<ShardResult> {
    const selection = this.#selection;
    const deferral = this.#deferral;
    const shard = { ...content, isPaged: this.cursor !== null };
    if (selection.query.knn === null) {
      return yield* scanRows(selection, this.#plan, this.#rowPlan, shard, statistics, deferral);
    }
    const found = yield* select(shard.view, selection, { ...shard, statistics });
    const budget = new Budget(shard);
    const hits = yield* loadHits(found.hits, this.#rowPlan, shard, budget);
    if (deferral === null) return { ...found, hits };
    const rows = hits.map(({ row }) => row);
    return { ...found, hits, lease: yield* deferral.defer(rows, shard, budget) };
  }

  *finish(results: readonly ShardResult[], node?: Host): Steps<Answer> {
    const host = { ...node, isPaged: this.cursor !== null };
    const { segments, layout } = this.#plan;
    const found = results as PartialResult<LoadedHit>[];
    const { hits } = yield* mergeResults(this.#selection, found);
    checkRowCount(hits.length);
    const isScanned = this.#selection.query.knn === null;
    const input = isScanned
      ? yield* this.#merged(results as readonly Scanned[], host)
      : { rows: hits.map((hit) => hit.row), total: hits.length };
    const output = yield* runSegments(segments.slice(Number(isScanned)), input, host);
    return yield* answerOf(output, layout, writeRows, host, this.#deferral);
  }

  *#merged([first, ...others]: readonly Scanned[], host?: Host): Steps<Collected> {
    const { collector } = this.#plan.segments[0];
    const budget = new Budget(host);
    const state = first?.state ?? collector.start();
    budget.hold(first?.bytes ?? 0);
    for (const other of others) yield* collector.merge(state, other.state, budget);
    return yield* collector.finish(state, budget);
  }
}

function cursorOptionsOf(args: QueryArguments): CursorOptions {
  let count = pageRowsDefault;
  let idleMs: number | null = null;
  for (;;) {
    if (args.accept('COUNT')) count = args.countOf('COUNT');
    else if (args.accept('MAXIDLE')) idleMs = Math.ceil(args.numberOf('MAXIDLE'));
    else if (count > 0 && (idleMs ?? 1) > 0) return { count, idleMs };
    else throw new CommandError('ERR COUNT and MAXIDLE of a cursor must be above 0');
  }
}

function* writeRows(reply: ReplySink, { rows, total }: Collected, writer: RowWriter): Steps {
  const isResp3 = reply.protocol === 3;
  if (isResp3) beginResults(reply, rows.length);
  else {
    reply.array(1 + rows.length);
    reply.integer(total);
  }
  for (const row of rows) {
    if (isResp3) {
      reply.map(2);
      reply.simple('extra_attributes');
    }
    yield* writer.fields(row);
    if (isResp3) endResult(reply);
    if (writer.isDue) yield;
  }
  if (isResp3) endResults(reply, total);
}
