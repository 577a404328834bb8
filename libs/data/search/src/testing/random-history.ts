import { deepStrictEqual } from 'node:assert';
import { sumOf } from '@kiwi/kernel';
import type { Steps } from '@kiwi/keyspace';
import { mergeTagValues, tagValuesOf } from '../selection/tag-values.ts';
import { Dice } from './dice.ts';
import { ModelledIndex } from './modelled-index.ts';
import { naiveSelect } from './naive-scan.ts';
import { randomSelection, randomValue, sampleDefinition } from './random-content.ts';

interface HistorySize {
  readonly keys: number;
  readonly shards: number;
  readonly queries: number;
}

/**
 * Interleaves the steps of random writes, compactions and two readers, which compare each result
 * with the naive scan of the moment of their pin. Returns the share of queries with hits.
 */
export function checkRandomHistory(seed: number, size: HistorySize): number {
  const dice = new Dice(seed);
  const index = new ModelledIndex(sampleDefinition, size.shards);
  const keys = Array.from({ length: size.keys }, (_, i) => (i === 0 ? '' : `key:${i}`));
  const burst = Math.ceil(size.keys / 10);
  let isFilled = false;
  let asked = 0;
  let found = 0;

  function* write(): Steps {
    for (const key of keys) yield* index.write(key, randomValue(dice));
    isFilled = true;
    while (asked < size.queries) {
      const isShrinking = dice.oneIn(4);
      for (let left = dice.below(burst + 1); left > 0; left--) {
        yield* index.write(dice.pick(keys), isShrinking ? null : randomValue(dice));
      }
      yield;
    }
  }

  function* compact(): Steps {
    while (asked < size.queries) {
      const shard = dice.pick(index.shards);
      if (shard.needsCompaction || dice.oneIn(3)) yield* shard.compact();
      yield;
    }
  }

  function* read(): Steps {
    while (!isFilled) yield;
    while (asked < size.queries) {
      const pinned = index.pin({
        keys: dice.oneIn(2) ? [] : dice.list(1, burst, () => dice.pick(keys)),
        ...(dice.oneIn(4) ? { isSlotHidden: (slot: number) => slot % 5 === 0 } : {}),
      });
      const { views, documents, failures } = pinned;
      for (let left = 1 + dice.below(8); left > 0; left--, asked++) {
        if (dice.oneIn(2)) yield;
        const selection = randomSelection(dice, keys);
        const result = yield* pinned.select(selection);
        const expected = naiveSelect(sampleDefinition, documents, selection);
        deepStrictEqual({ selection, ...result }, { selection, ...expected });
        if (result.total > 0) found++;
      }
      const counts = [sumOf(views, (view) => view.size), sumOf(views, (view) => view.failures)];
      deepStrictEqual(counts, [documents.size, failures]);
      const field = sampleDefinition.fields.findIndex(({ type }) => type === 'TAG');
      const lists: string[][] = [];
      for (const view of views) lists.push(yield* tagValuesOf(view, field));
      const values = [...documents.values()].map((document) => document.values[field]);
      const tags = new Set(values.flatMap((value) => (value?.type === 'TAG' ? value.tags : [])));
      deepStrictEqual(yield* mergeTagValues(lists), [...tags].sort());
      pinned.release();
    }
  }

  const tasks = [write(), compact(), read(), read()];
  while (tasks.length > 0) {
    const task = dice.pick(tasks);
    if (task.next().done === true) tasks.splice(tasks.indexOf(task), 1);
  }
  return found / asked;
}
