import { HashValue } from '@kiwi/datatypes';
import { finish } from '@kiwi/keyspace';
import { parseDefinition } from '../definition/parse-definition.ts';
import type { HiddenKeys } from '../index/index-view.ts';
import { parseQuery } from '../query/parse-query.ts';
import type { Selection } from '../selection/selection.ts';
import { ModelledIndex } from './modelled-index.ts';

type Fields = Readonly<Record<string, string>>;

/** An index over hashes for examples, which takes schemas and queries as clients write them. */
export class SampleIndex extends ModelledIndex {
  constructor(schema: string, hashes: Readonly<Record<string, Fields>> = {}, shards = 1) {
    super(parseDefinition('sample', ['SCHEMA', ...schema.split(' ')]), shards);
    for (const [key, fields] of Object.entries(hashes)) this.set(key, fields);
  }

  /** Null deletes the key. */
  set(key: string, fields: Fields | null): void {
    finish(this.write(key, fields === null ? null : hashOf(fields)));
  }

  selectionOf(text: string, rest: Partial<Selection> = {}): Selection {
    const query = parseQuery(text, this.definition, { dialect: 2, parameters: new Map() });
    return { query, keys: null, scorer: 'BM25STD', order: { by: 'score' }, count: 10, ...rest };
  }

  search(text: string, rest: Partial<Selection> = {}, hidden: HiddenKeys = {}) {
    const pinned = this.pin(hidden);
    try {
      return finish(pinned.select(this.selectionOf(text, rest)));
    } finally {
      pinned.release();
    }
  }

  keysOf(text: string, rest: Partial<Selection> = { order: { by: 'key' } }): string[] {
    return this.search(text, rest).hits.map((hit) => hit.key);
  }
}

export function hashOf(fields: Fields): HashValue {
  const hash = new HashValue();
  for (const [name, value] of Object.entries(fields)) hash.set(name, value);
  return hash;
}
