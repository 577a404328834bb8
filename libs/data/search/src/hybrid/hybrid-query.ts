import { formatDouble, NameMap } from '@kiwi/datatypes';
import type { Steps } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { Collected } from '../aggregate/collector.ts';
import type { Step } from '../aggregate/pipeline-steps.ts';
import { planOf } from '../aggregate/plan.ts';
import type { Plan } from '../aggregate/plan.ts';
import { rankCell } from '../aggregate/row-order.ts';
import { answerOf, runSegments } from '../aggregate/run-plan.ts';
import { DocumentScope } from '../aggregate/scope.ts';
import type { IndexDefinition } from '../definition/index-definition.ts';
import { Budget } from '../queries/budget.ts';
import type { Answer, FinishingHost, Query, ShardContent, ShardResult } from '../queries/query.ts';
import { loadHits } from '../rows/loaded-hits.ts';
import type { LoadedHit, RowPlan } from '../rows/loaded-hits.ts';
import type { Row } from '../rows/row.ts';
import type { RowWriter } from '../rows/write-rows.ts';
import { mergeResults } from '../selection/merge.ts';
import { select } from '../selection/select.ts';
import type { PartialResult, TermStatistics } from '../selection/selection.ts';
import { needsStatistics, statisticsOf } from '../selection/statistics.ts';
import { topScoreRoundOf } from '../selection/top-score.ts';
import type { TopScoreRound } from '../selection/top-score.ts';
import { similarityOf } from './fusion.ts';
import { parseHybrid } from './hybrid-request.ts';
import type { HybridRequest } from './hybrid-request.ts';

const lists = ['text', 'vector'] as const;

type List = (typeof lists)[number];

type HybridResult = Record<List, PartialResult<LoadedHit>>;

const defaultLimit: Step = { kind: 'limit', offset: 0, count: 10 };

/** FT.HYBRID. It fuses the best hits of two lists, and the pipeline gets the best rows first. */
export class HybridQuery implements Query {
  readonly dialect = 2;
  readonly cursor = null;
  readonly #request: HybridRequest;
  readonly #plan: Plan;
  readonly #rowPlan: RowPlan;
  readonly #scoreCells: Record<List | 'fused', number>;

  constructor(definition: IndexDefinition, args: readonly string[]) {
    const request = parseHybrid(definition, args);
    const { steps, fusion, textScoreName, vectorScoreName } = request;
    const scope = new DocumentScope(definition, 2);
    const cellOf = (name: string | null) =>
      name === null ? scope.newCell() : scope.addKnown(name);
    // With LOAD, the reply has only what the client has named.
    const hasLoad = steps.some(({ kind }) => kind === 'load');
    if (!hasLoad) scope.load({ identifier: '__key', alias: null });
    this.#scoreCells = {
      fused: scope.addKnown(fusion.scoreName ?? '__score', !hasLoad || fusion.scoreName !== null),
      text: cellOf(textScoreName),
      vector: cellOf(vectorScoreName),
    };
    const hasLimit = steps.some((step) => step.kind === 'limit' || ('max' in step && step.max));
    const plan = planOf(hasLimit ? steps : [...steps, defaultLimit], scope, false);
    const loads = [...plan.earlyLoads, ...plan.lateLoads];
    this.#request = request;
    this.#plan = plan;
    this.#rowPlan = { width: scope.width, hitCells: [], loads };
  }

  get timeoutMs(): number | null {
    return this.#request.timeoutMs;
  }

  get needsStatistics(): boolean {
    return needsStatistics(this.#request.text);
  }

  get topScoreRound(): TopScoreRound | null {
    return topScoreRoundOf(this.#request.text);
  }

  statistics(shard: ShardContent): Steps<TermStatistics> {
    return statisticsOf(shard.view, this.#request.text, shard);
  }

  *partial(shard: ShardContent, statistics: TermStatistics | null): Steps<HybridResult> {
    const budget = new Budget(shard);
    const inputs = { ...shard, statistics };
    const result: Partial<HybridResult> = {};
    for (const list of lists) {
      const found = yield* select(shard.view, this.#request[list], inputs);
      result[list] = { ...found, hits: yield* loadHits(found.hits, this.#rowPlan, shard, budget) };
    }
    return result as HybridResult;
  }

  *finish(results: readonly ShardResult[], host: FinishingHost = {}): Steps<Answer> {
    const rows = yield* this.#fused(results as readonly HybridResult[]);
    const output = yield* runSegments(this.#plan.segments, { rows, total: rows.length }, host);
    const elapsedMs = host.elapsedMs ?? 0;
    return yield* answerOf(output, this.#plan.layout, writerOf(elapsedMs), host);
  }

  *#fused(results: readonly HybridResult[]): Steps<Row[]> {
    const { fusion, field } = this.#request;
    const cells = this.#scoreCells;
    const budget = new Budget();
    const rows = new NameMap<Row>();
    for (const list of lists) {
      const parts = results.map((result) => result[list]);
      const { hits } = yield* mergeResults(this.#request[list], parts);
      for (const [i, hit] of hits.entries()) {
        const row = rows.get(hit.key) ?? hit.row;
        const score =
          list === 'text' ? hit.score : similarityOf(hit.distances[0] as number, field.metric);
        const fused = Number(row[cells.fused]) + fusion.shareOf(list, i + 1, score);
        row[cells[list]] = score;
        row[cells.fused] = fused;
        row[rankCell] = -fused;
        rows.set(hit.key, row);
        if (budget.isDueAfter(4)) yield;
      }
    }
    return [...rows.values()];
  }
}

function writerOf(elapsedMs: number) {
  return function* (reply: ReplySink, { rows, total }: Collected, writer: RowWriter): Steps {
    reply.map(4);
    reply.simple('total_results');
    reply.integer(total);
    reply.simple('results');
    reply.array(rows.length);
    for (const row of rows) {
      yield* writer.fields(row);
      if (writer.isDue) yield;
    }
    reply.simple('warnings');
    reply.array(0);
    reply.simple('execution_time');
    reply.double(formatDouble(elapsedMs));
  };
}
