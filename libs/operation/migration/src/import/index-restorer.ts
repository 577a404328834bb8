import { dialectParameter, synonymCalls } from '@kiwi/commands';
import type { IndexDefinitions } from '@kiwi/commands';
import { nameOf } from './import-summary.ts';
import type { ImportSummary } from './import-summary.ts';
import type { LineConnection } from './line-connection.ts';

export interface IndexRestorerOptions {
  readonly isReplacing: boolean;
  readonly summary: ImportSummary;
}

/** Creates the search indexes of a source. The connection must have selected database 0. */
export class IndexRestorer {
  readonly #connection: Pick<LineConnection, 'ask'>;
  readonly #options: IndexRestorerOptions;
  #last: IndexDefinitions = { indexes: [], aliases: [] };
  readonly #created = new Set<string>();

  constructor(connection: Pick<LineConnection, 'ask'>, options: IndexRestorerOptions) {
    this.#connection = connection;
    this.#options = options;
  }

  /** A second call changes only what differs, because a new index must be built. */
  async restore(definitions: IndexDefinitions): Promise<void> {
    const { indexes, aliases, dialect } = definitions;
    const before = textsOf(this.#last.indexes);
    const now = textsOf(indexes);
    for (const [alias] of this.#last.aliases) await this.#connection.ask('FT.ALIASDEL', alias);
    for (const index of this.#last.indexes) {
      if (now.has(JSON.stringify(index)) || !this.#created.delete(index.name)) continue;
      await this.#send('index', index.name, ['FT.DROPINDEX', index.name]);
    }
    for (const index of indexes) {
      if (!before.has(JSON.stringify(index))) await this.#create(index);
    }
    const setAlias = this.#options.isReplacing ? 'FT.ALIASUPDATE' : 'FT.ALIASADD';
    for (const [alias, name] of aliases) await this.#send('alias', alias, [setAlias, alias, name]);
    if (dialect !== this.#last.dialect) await this.#setDialect(`${dialect ?? 1}`);
    this.#last = definitions;
    this.#options.summary.indexes = this.#created.size;
  }

  async #create({ name, args, synonyms }: IndexDefinitions['indexes'][number]): Promise<void> {
    if (this.#options.isReplacing) {
      // With the name of an alias, FT.DROPINDEX would drop another index.
      await this.#connection.ask('FT.ALIASDEL', name);
      await this.#connection.ask('FT.DROPINDEX', name);
    }
    if (!(await this.#send('index', name, ['FT.CREATE', name, ...args]))) return;
    this.#created.add(name);
    for (const call of synonymCalls(name, synonyms)) {
      if (!(await this.#send('synonyms', name, call))) return;
    }
  }

  async #setDialect(dialect: string): Promise<void> {
    if (
      await this.#send('default dialect', dialect, ['CONFIG', 'SET', dialectParameter, dialect])
    ) {
      this.#options.summary.notes.add(`Set ${dialectParameter} to ${dialect}, as in the source.`);
    }
  }

  async #send(what: string, name: string, call: readonly string[]): Promise<boolean> {
    const line = await this.#connection.ask(...call);
    if (line === '+OK') return true;
    const reason = line.includes('already exists')
      ? `the ${what} exists; --replace overwrites`
      : `Kiwi refused the ${what}: ${line.slice(1)}`;
    this.#options.summary.skip(reason, nameOf(name));
    return false;
  }
}

function textsOf(indexes: IndexDefinitions['indexes']): ReadonlySet<string> {
  return new Set(indexes.map((index) => JSON.stringify(index)));
}
