import { heldPage, prefetchPage, slotCount } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { Task } from '../calls/task.ts';
import { indexedDatabase } from './definitions.ts';
import type { LiveIndex } from './live-index.ts';
import { PrefixTree } from './prefix-tree.ts';

const keysPerPage = 256;
/** Keys that clients write meanwhile wait behind no more than this many. */
const notesPerStep = 32;

export interface KeyPage {
  readonly keys: readonly string[];
  /** The cursor of the next page, or 0 after the last. */
  readonly next: number;
}

/** Lists some keys of database 0. A walk from cursor 0 meets each key that exists throughout. */
export function* pageOfKeys(keyspace: Keyspace, cursor: number): Task<KeyPage> {
  const read = prefetchPage(indexedDatabase(keyspace), cursor, keysPerPage);
  if (read !== null) yield read;
  return heldPage(indexedDatabase(keyspace), cursor, keysPerPage);
}

/** Finds the indexes that cover a key. */
export function treeOf(indexes: Iterable<LiveIndex>): PrefixTree<LiveIndex> {
  const tree = new PrefixTree<LiveIndex>();
  for (const live of indexes) for (const prefix of live.definition.prefixes) tree.add(prefix, live);
  return tree;
}

/**
 * Notes all keys for these indexes, as if each had just been written, a few in each step. The
 * observer notes what changes meanwhile, so the walk need not see one state.
 */
export function* backfill(
  keyspace: Keyspace,
  indexes: readonly LiveIndex[],
  note: (live: LiveIndex, key: string) => void,
): Task {
  const tree = treeOf(indexes);
  let cursor = 0;
  let noted = 0;
  const count = (live: LiveIndex, key: string): void => {
    noted++;
    note(live, key);
  };
  do {
    const { keys, next } = yield* pageOfKeys(keyspace, cursor);
    for (const key of keys) {
      tree.match(key, count);
      if (noted < notesPerStep) continue;
      noted = 0;
      yield;
    }
    cursor = next;
    if (cursor !== 0) for (const live of indexes) live.progress = (cursor % slotCount) / slotCount;
    yield;
  } while (cursor !== 0 && indexes.some(({ isEnded }) => !isEnded));
}
