import type { Keyspace } from '@kiwi/keyspace';
import { coversKey, documentOf, verdictOfFilter } from '@kiwi/search';
import type { IndexDefinition } from '@kiwi/search';
import type { Task } from '../calls/task.ts';
import { pageOfKeys } from '../upkeep/backfill.ts';
import { prefetchValues, sightOf } from '../upkeep/definitions.ts';

/** A batch becomes one log entry. */
const batchKeys = 512;
const batchBytes = 256 * 1024;

/**
 * Hands the keys that are documents of an index to `take`, in batches. It walks the keys and needs
 * no index, so it also serves one that does not fit into memory.
 */
export function* walkDocuments(
  keyspace: Keyspace,
  definition: IndexDefinition,
  take: (keys: readonly string[]) => Task,
): Task {
  const valueOf = (key: string) =>
    sightOf(keyspace, definition, key, keyspace.clock.appliedMs).value;
  let batch = [] as string[];
  let bytes = 0;
  let cursor = 0;
  function* handOver(): Task {
    // A value that is not for the index may have taken the name since.
    const keys = batch.filter((key) => {
      const value = valueOf(key);
      return value !== null && verdictOfFilter(definition, key, value) === true;
    });
    batch = [];
    bytes = 0;
    if (keys.length > 0) yield* take(keys);
  }
  do {
    const page = yield* pageOfKeys(keyspace, cursor);
    const keys = page.keys.filter((key) => coversKey(definition, key));
    yield prefetchValues(keyspace, keys) ?? undefined;
    for (const key of keys) {
      const value = valueOf(key);
      if (value !== null && (yield* documentOf(definition, key, value))?.kind === 'document') {
        batch.push(key);
        bytes += key.length;
      }
      if (batch.length >= batchKeys || bytes >= batchBytes) yield* handOver();
      yield;
    }
    cursor = page.next;
  } while (cursor !== 0);
  yield* handOver();
}
