import { CommandError } from '@kiwi/commands';
import { NameMap } from '@kiwi/datatypes';
import { fieldNamed } from '../definition/index-definition.ts';
import type { Field, IndexDefinition } from '../definition/index-definition.ts';
import { columnsMax } from '../limits.ts';
import type { NamedField } from '../queries/query-arguments.ts';
import { keyCell } from '../rows/load-rows.ts';
import type { Load } from '../rows/load-rows.ts';
import type { Column, Layout } from '../rows/row.ts';
import { sortKeySource, sourceOf, wholeHash } from '../rows/source.ts';
import { quoted } from '../text/quoted.ts';
import { firstFreeCell } from './row-order.ts';

/** The properties of rows at one point of a pipeline. */
export class Scope {
  /** The number of cells so far. Each is written once, so a changed property gets another. */
  width = firstFreeCell;
  /**
   * From dialect 3 on, steps compute with the first match of a JSON path, but the reply shows an
   * array of all. This leads from the cell of the one to the cell of the other.
   */
  readonly arrayCells = new Map<number, number>();
  protected hashCell: number | null = null;
  protected readonly columns = new NameMap<Column>();

  get layout(): Layout {
    const columns = [...this.columns.values()].map((column) => ({
      ...column,
      cell: this.arrayCells.get(column.cell) ?? column.cell,
    }));
    return { columns, hashCell: this.hashCell };
  }

  /** Adds a property, or replaces the one of that name. Returns its cell. */
  add(name: string, isExact: boolean, cell = this.newCell()): number {
    this.columns.set(name, { name, cell, isExact });
    if (this.columns.size > columnsMax) throw tooManyColumns;
    return cell;
  }

  has(name: string): boolean {
    return this.columns.has(name);
  }

  column(name: string): Column {
    const column = this.columns.get(name);
    if (column !== undefined) return column;
    throw new CommandError(`ERR Property ${quoted(name)} not loaded nor in pipeline`);
  }

  newCell(): number {
    if (this.width > 2 * columnsMax) throw tooManyColumns;
    return this.width++;
  }
}

const tooManyColumns = new CommandError(`ERR a row may have up to ${columnsMax} properties`);

/** As in Redis, an expression needs LOAD for a field that is not SORTABLE, and a step does not. */
export type Use = 'expression' | 'step';

export interface FieldLoad extends Load {
  /** The field whose value in the index is the same, so that no document is needed. */
  readonly indexed: Field | null;
}

/** The scope before the first GROUPBY, in which rows are documents. */
export class DocumentScope extends Scope {
  readonly loads: FieldLoad[] = [];
  /** The cells that steps have asked for. */
  readonly usedCells = new Set<number>();
  /** Properties that come without a document. */
  readonly #known = new NameMap<Omit<Column, 'name'>>([
    ['__key', { cell: keyCell, isExact: true }],
  ]);
  /** Properties with the value that the index sorts by, which a later LOAD replaces. */
  readonly #sortKeyNames = new Set<string>();
  readonly #definition: IndexDefinition;
  readonly #dialect: number;

  constructor(definition: IndexDefinition, dialect: number) {
    super();
    this.#definition = definition;
    this.#dialect = dialect;
  }

  /** A property that a step needs. It may be one that no LOAD has named. */
  use(name: string, use: Use): Column {
    if (!this.has(name)) this.#addUnloaded(name, use);
    const column = this.column(name);
    this.usedCells.add(column.cell);
    return column;
  }

  /**
   * Adds a computed property, such as a score, and returns its cell.
   *
   * @param isShown otherwise the reply shows it only if a step names it
   */
  addKnown(name: string, isShown = true): number {
    if (this.#known.has(name)) throw new CommandError(`ERR the name ${quoted(name)} is taken`);
    const cell = this.newCell();
    this.#known.set(name, { cell, isExact: false });
    return isShown ? this.add(name, false, cell) : cell;
  }

  load({ identifier, alias }: NamedField): void {
    const name = alias ?? identifier;
    if (this.has(name) && !this.#sortKeyNames.delete(name)) return;
    const known = this.#known.get(identifier);
    if (known !== undefined) return void this.add(name, known.isExact, known.cell);
    const definition = this.#definition;
    const isHash = definition.keyType === 'HASH';
    const field = fieldNamed(definition, identifier);
    // The index has a sortable boolean as its tag, and LOAD must not change that spelling.
    const reading = { isTyped: true, dialect: 2, spellsBooleans: field?.isSortable === true };
    const cell = this.add(name, true);
    this.loads.push({
      cell,
      source: sourceOf(definition, identifier, reading),
      indexed: isHash && field?.type === 'NUMERIC' ? field : null,
    });
    if (isHash || this.#dialect < 3) return;
    const arrayCell = this.newCell();
    const source = sourceOf(definition, identifier, { ...reading, dialect: this.#dialect });
    this.arrayCells.set(cell, arrayCell);
    this.loads.push({ cell: arrayCell, source, indexed: null });
  }

  loadAll(): void {
    if (this.#definition.keyType === 'JSON') return this.load({ identifier: '$', alias: null });
    if (this.hashCell !== null) return;
    this.hashCell = this.newCell();
    this.loads.push({ cell: this.hashCell, source: wholeHash, indexed: null });
  }

  #addUnloaded(name: string, use: Use): void {
    const field = fieldNamed(this.#definition, name);
    const isLoaded = this.hashCell !== null || this.#known.has(name);
    if (isLoaded) return this.load({ identifier: name, alias: null });
    if (field === undefined) return;
    if (!field.isSortable && use === 'expression') {
      throw new CommandError(
        `ERR Property ${quoted(name)} not loaded nor in pipeline: name it in LOAD, or make it SORTABLE`,
      );
    }
    const isInIndex = field.isSortable || (field.type === 'NUMERIC' && this.#dialect < 3);
    if (field.type === 'VECTOR' || (this.#definition.keyType === 'JSON' && !isInIndex)) {
      return this.load({ identifier: name, alias: null });
    }
    this.#sortKeyNames.add(name);
    this.loads.push({
      cell: this.add(name, true),
      source: sortKeySource(this.#definition, field),
      indexed: field.isSortable || field.type === 'NUMERIC' ? field : null,
    });
  }
}
