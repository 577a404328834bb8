import { demand, demandOnly } from '../errors.ts';
import { codecOf } from '../machine/codec.ts';
import type { Codec } from '../machine/codec.ts';
import { digestOfDecoded } from '../machine/decoded-digest.ts';
import { digestOf, mix } from '../machine/digest.ts';
import { isPromise } from '../machine/machine.ts';
import type { ApplyContext, DiskMachine, KeyRange, Table } from '../machine/machine.ts';
import { isWellFormed } from '../machine/value-tree.ts';
import { machineAt } from '../machine/versions.ts';
import { compareKeys, sortedRows } from './database.ts';
import type { Database } from './database.ts';
import { rowKey } from './rows.ts';
import type { Changes, Row, Rows } from './rows.ts';
import { otherStorage } from './store.ts';
import type { StateDigest, Store } from './store.ts';

/** A restore writes about this much at a time, and a digest reads as much. */
const writeBytes = 1024 * 1024;

/**
 * A state in a database. Each write includes the progress, so a restart continues exactly where the
 * state is. A database without that row counts as empty.
 */
export class TableStore implements Store {
  readonly changes: Changes = new Map();
  readonly #newest: DiskMachine<unknown, unknown, unknown>;
  #machine: DiskMachine<unknown, unknown, unknown>;
  readonly #database: Database;
  readonly #codec: Codec<unknown>;
  #unreadSnapshot: ReturnType<Database['from']> | null = null;

  constructor(machine: DiskMachine<unknown, unknown, unknown>, database: Database) {
    this.#newest = machine;
    this.#machine = machineAt(machine, 1);
    this.#database = database;
    this.#codec = codecOf('value', machine.codecs?.state);
  }

  /** Returns the progress and the receipts, and removes what an interrupted restore has left. */
  async open(): Promise<Row[]> {
    if (this.#database.get(rowKey.progress) === undefined) await this.#clear();
    const rows: Row[] = [];
    for await (const row of this.#database.from(rowKey.progress)) {
      if (row[0].startsWith(rowKey.table)) break;
      rows.push(row);
    }
    return rows;
  }

  use(version: number): void {
    this.#machine = machineAt(this.#newest, version);
  }

  migrate(version: number): unknown {
    this.use(version);
    return this.#lend(true, (table) => this.#machine.migrate?.(table));
  }

  /** Reading the rows costs commands nothing, and also finds damage that no write has caused. */
  async digest(isThorough: boolean, pause: () => Promise<void>): Promise<StateDigest> {
    let quick = 0;
    let thorough = 0;
    let bytes = 0;
    for await (const [key, value] of this.#database.from(rowKey.table)) {
      const name = digestOf(key);
      quick = mix(mix(quick, name), digestOf(value));
      if (isThorough) thorough = mix(mix(thorough, name), this.#digestOfValue(value));
      bytes += key.length + value.length;
      if (bytes < writeBytes) continue;
      await pause();
      bytes = 0;
    }
    return { quick, thorough: isThorough ? thorough : null };
  }

  #digestOfValue(bytes: Uint8Array): number {
    try {
      return digestOfDecoded(this.#codec.decode(bytes), bytes);
    } catch {
      // A damaged row differs from an intact one.
      return 0;
    }
  }

  apply(command: unknown, context: ApplyContext): unknown {
    return this.#lend(true, (table) => this.#machine.apply(table, command, context));
  }

  read(query: (state: unknown) => unknown): unknown {
    return this.#lend(false, query);
  }

  async commit(): Promise<void> {
    await this.#database.write(this.changes);
    this.changes.clear();
  }

  snapshot(): Rows {
    // A snapshot that nobody reads would keep old files of the database for good.
    this.#unreadSnapshot?.close?.().catch(() => undefined);
    this.#unreadSnapshot = this.#database.from(rowKey.table);
    return this.#readSnapshot(this.#unreadSnapshot);
  }

  async *#readSnapshot(rows: Rows): AsyncGenerator<Row> {
    if (this.#unreadSnapshot === rows) this.#unreadSnapshot = null;
    yield* rows;
  }

  async restore(progress: Row, others: AsyncIterable<Row>): Promise<void> {
    await this.#clear();
    await this.#writeEach(others, ([key, value]) => {
      if (key === rowKey.state) throw new Error(otherStorage);
      return value;
    });
    await this.#database.write(new Map([progress]));
  }

  /** The progress has the first key, so it goes with the first write. */
  #clear(): Promise<void> {
    return this.#writeEach(this.#database.from(rowKey.progress), () => null);
  }

  async #writeEach(rows: Rows, valueOf: (row: Row) => Uint8Array | null): Promise<void> {
    let bytes = 0;
    for await (const row of rows) {
      this.changes.set(row[0], valueOf(row));
      bytes += row[0].length + row[1].length;
      if (bytes < writeBytes) continue;
      await this.commit();
      bytes = 0;
    }
    await this.commit();
  }

  /** A table works only during its call, because a late write would fall into another command. */
  #lend(mayWrite: boolean, use: (table: Table<unknown>) => unknown): unknown {
    let isLent = true;
    const keyOf = (key: string): string => {
      demand(isLent, 'the table was used after its call had ended; an await is missing');
      demand(typeof key === 'string' && isWellFormed(key), 'a key must be a well-formed string');
      return rowKey.table + key;
    };
    const write = (key: string, bytes: Uint8Array | null): void => {
      demand(mayWrite, 'a read must not change the state; submit a command');
      this.changes.set(keyOf(key), bytes);
    };
    const result = use({
      get: (key) => this.#get(keyOf(key)),
      set: (key, value) => write(key, this.#codec.encode(value)),
      delete: (key) => write(key, null),
      list: (range = {}) => this.#list(range, keyOf),
    });
    if (isPromise(result)) return Promise.resolve(result).finally(() => (isLent = false));
    isLent = false;
    return result;
  }

  #get(key: string): unknown {
    const bytes = this.changes.has(key) ? this.changes.get(key) : this.#database.get(key);
    return bytes ? this.#codec.decode(bytes) : undefined;
  }

  async #list(range: KeyRange, keyOf: (key: string) => string): Promise<[string, unknown][]> {
    demandOnly('the range', range, ['prefix', 'after', 'limit']);
    const { limit = Number.MAX_SAFE_INTEGER } = range;
    demand(Number.isInteger(limit) && limit >= 0, 'limit must be a whole number from 0');
    const prefix = keyOf(range.prefix ?? '');
    const next = range.after === undefined ? prefix : `${keyOf(range.after)}\0`;
    const first = compareKeys(next, prefix) > 0 ? next : prefix;
    const changed = new Map(
      [...this.changes].filter(([key]) => key.startsWith(prefix) && compareKeys(key, first) >= 0),
    );
    const rows: Row[] = [];
    for await (const row of this.#database.from(first)) {
      if (rows.length >= limit || !row[0].startsWith(prefix)) break;
      if (!changed.has(row[0])) rows.push(row);
    }
    for (const [key, value] of changed) if (value !== null) rows.push([key, value]);
    return sortedRows(rows)
      .slice(0, limit)
      .map(([key, value]) => [key.slice(1), this.#codec.decode(value)]);
  }
}
