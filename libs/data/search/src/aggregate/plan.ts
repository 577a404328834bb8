import { CommandError } from '@kiwi/commands';
import { isTrue } from '../expressions/evaluation.ts';
import { parseExpression } from '../expressions/parse-expression.ts';
import type { Budget } from '../queries/budget.ts';
import type { Column, Layout, Row } from '../rows/row.ts';
import { quoted } from '../text/quoted.ts';
import { Arrangement } from './collector.ts';
import type { Collector } from './collector.ts';
import { Grouping } from './grouping.ts';
import type { Step } from './pipeline-steps.ts';
import { pickedPropertyOf, reducerOf } from './reducer-calls.ts';
import type { SortField } from './row-order.ts';
import { Scope } from './scope.ts';
import type { DocumentScope, FieldLoad, Use } from './scope.ts';

/** APPLY or FILTER. It returns whether the row goes on. */
type RowStep = (row: Row, budget: Budget) => boolean;

/** Steps that take one row at a time, and the collector behind them. */
export interface Segment {
  readonly steps: readonly RowStep[];
  readonly collector: Collector;
  /** The number of cells that its rows need. */
  readonly width: number;
  /** False if it gets just the rows that an earlier LIMIT has left, so that total stays. */
  readonly setsTotal: boolean;
}

/** A pipeline. The shards can run its first segment, each on its own documents. */
export interface Plan {
  readonly segments: readonly [Segment, ...Segment[]];
  /** What the first segment needs of every document. */
  readonly earlyLoads: readonly FieldLoad[];
  /** What only the rows that remain after it need. */
  readonly lateLoads: readonly FieldLoad[];
  /** Those of both lists that only the reply needs after the first APPLY and FILTER steps. */
  readonly shownLoads: readonly FieldLoad[];
  readonly layout: Layout;
}

/** SORTBY without MAX or LIMIT gives this many rows, as in Redis. */
const sortedRowsDefault = 10;

/** @param isPaged with a cursor, SORTBY keeps all rows by default */
export function planOf(steps: readonly Step[], documents: DocumentScope, isPaged: boolean): Plan {
  const builder = new PlanBuilder(documents, isPaged);
  steps.forEach((step, i) => builder.add(step, steps.slice(i + 1)));
  return builder.finish();
}

/** Whether a LIMIT follows a SORTBY before anything else changes the number of rows. */
function isMaxReplaced(later: readonly Step[]): boolean {
  return later.find(({ kind }) => kind !== 'apply' && kind !== 'load')?.kind === 'limit';
}

type StepOf<Kind> = Extract<Step, { kind: Kind }>;

class PlanBuilder {
  readonly #documents: DocumentScope;
  readonly #isPaged: boolean;
  readonly #segments: Segment[] = [];
  #earlyCells: ReadonlySet<number> | null = null;
  /** The cells of documents that a collector or a later segment reads. */
  readonly #collectedCells = new Set<number>();
  #scope: Scope;
  #steps: RowStep[] = [];
  #setsTotal = true;
  /** A SORTBY that waits for its LIMIT. The steps between them do not depend on the order. */
  #sortFields: readonly SortField[] | null = null;
  /** A LIMIT before SORTBY applies after it, as in Redis. */
  #limit: StepOf<'limit'> | null = null;

  constructor(documents: DocumentScope, isPaged: boolean) {
    this.#scope = this.#documents = documents;
    this.#isPaged = isPaged;
  }

  add(step: Step, later: readonly Step[]): void {
    const group = later.findIndex(({ kind }) => kind === 'group');
    const beforeGroup = (group < 0 ? later : later.slice(0, group)).map(({ kind }) => kind);
    switch (step.kind) {
      case 'load':
        return this.#load(step);
      case 'apply':
        return this.#apply(step);
      case 'filter':
        return this.#filter(step);
      case 'group':
        return this.#group(step);
      case 'sort':
        if (beforeGroup.includes('sort')) {
          throw new CommandError('ERR SORTBY comes twice: name all properties in one SORTBY');
        }
        return this.#sort(
          isMaxReplaced(later) ? { ...step, max: null } : step,
          beforeGroup.includes('limit'),
          group < 0,
        );
      case 'limit':
        if (!beforeGroup.includes('sort')) return this.#arrange(step.offset, step.count);
        if (this.#limit !== null) throw new CommandError('ERR LIMIT comes twice before SORTBY');
        this.#limit = step;
    }
  }

  finish(): Plan {
    if (this.#segments.length === 0 || this.#steps.length > 0) this.#arrange(0, Infinity);
    const segments = this.#segments as [Segment, ...Segment[]];
    const { loads, usedCells } = this.#documents;
    const isEarly = ({ cell }: FieldLoad) => this.#earlyCells?.has(cell) === true;
    const isShown = ({ cell }: FieldLoad) =>
      this.#scope === this.#documents && !this.#scope.arrayCells.has(cell);
    return {
      segments,
      earlyLoads: loads.filter(isEarly),
      lateLoads: loads.filter(
        (load) => !isEarly(load) && (isShown(load) || usedCells.has(load.cell)),
      ),
      shownLoads: loads.filter((load) => isShown(load) && !this.#collectedCells.has(load.cell)),
      layout: this.#scope.layout,
    };
  }

  #load({ fields }: StepOf<'load'>): void {
    if (this.#scope !== this.#documents) throw new CommandError('ERR LOAD cannot follow GROUPBY');
    if (fields === null) this.#documents.loadAll();
    for (const field of fields ?? []) this.#documents.load(field);
  }

  #columnOf(name: string, use: Use): Column {
    if (this.#scope !== this.#documents) return this.#scope.column(name);
    const column = this.#documents.use(name, use);
    if (use !== 'expression' || this.#segments.length > 0) this.#collectedCells.add(column.cell);
    return column;
  }

  #expressionOf(text: string) {
    return parseExpression(text, (name) => this.#columnOf(name, 'expression').cell);
  }

  #apply({ expression, name }: StepOf<'apply'>): void {
    const evaluate = this.#expressionOf(expression);
    const cell = this.#scope.add(name, false);
    this.#steps.push((row, budget) => {
      row[cell] = evaluate(row, budget);
      return true;
    });
  }

  #filter({ expression }: StepOf<'filter'>): void {
    const evaluate = this.#expressionOf(expression);
    this.#steps.push((row, budget) => isTrue(evaluate(row, budget)));
    this.#setsTotal = true;
  }

  #group({ names, calls }: StepOf<'group'>): void {
    const after = new Scope();
    const columnOf = (name: string) => this.#columnOf(name, 'step');
    const add = (name: string, isExact: boolean) => {
      if (after.has(name)) throw new CommandError(`ERR GROUPBY names ${quoted(name)} twice`);
      after.add(name, isExact);
    };
    const columns = names.map(columnOf);
    for (const { name, isExact } of columns) add(name, isExact);
    const cells = columns.map(({ cell }) => cell);
    for (const { name, cell } of columns) {
      const arrayCell = this.#scope.arrayCells.get(cell);
      if (arrayCell === undefined) continue;
      cells.push(arrayCell);
      after.arrayCells.set(after.column(name).cell, after.newCell());
      if (this.#scope === this.#documents) this.#documents.usedCells.add(arrayCell);
    }
    const reducedCells: number[] = [];
    const reducedCellOf = (name: string) => {
      const { cell } = columnOf(name);
      reducedCells.push(cell);
      return cell;
    };
    const reducers = calls.map((call) => {
      const reducer = reducerOf(call, reducedCellOf);
      const picked = pickedPropertyOf(call);
      add(call.name, picked !== null && columnOf(picked).isExact);
      return reducer;
    });
    this.#setsTotal = true;
    this.#close(new Grouping(cells, reducers, reducedCells));
    this.#scope = after;
  }

  #sort({ fields, max }: StepOf<'sort'>, isLimitedLater: boolean, isLast: boolean): void {
    this.#sortFields = fields.map(({ name, isDescending }) => ({
      cell: this.#columnOf(name, 'step').cell,
      isDescending,
    }));
    const limit = this.#limit;
    this.#limit = null;
    if (limit !== null) {
      const left = Math.max(0, (max ?? Infinity) - limit.offset);
      this.#arrange(limit.offset, Math.min(limit.count, left));
    } else if (max !== null) this.#arrange(0, max);
    else if (!isLimitedLater) {
      this.#arrange(0, isLast && !this.#isPaged ? sortedRowsDefault : Infinity);
    }
  }

  #arrange(offset: number, count: number): void {
    this.#close(new Arrangement(this.#sortFields ?? [], offset, count));
    this.#sortFields = null;
  }

  #close(collector: Collector): void {
    const steps = this.#steps;
    const setsTotal = this.#setsTotal;
    this.#segments.push({ steps, collector, width: this.#scope.width, setsTotal });
    this.#earlyCells ??= new Set(this.#documents.usedCells);
    this.#steps = [];
    this.#setsTotal = false;
  }
}
