import type { SeededRandom } from '@kiwi/kernel/testing';
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { ask, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { creations, queriesOf } from '../../../bounded-memory/indexes.ts';
import type { Command } from '../../../bounded-memory/values.ts';

const dimensions = 256;
/** Such a document takes about this much with its share of the index. */
export const articleBytes = 12_000;

/** Beside the indexes over all keys, one has documents that cost less than their entries in it. */
export const indexCreations: readonly Command[] = [
  ...creations,
  [
    ...'FT.CREATE articles PREFIX 1 article: SCHEMA f0 TEXT f1 TAG n NUMERIC SORTABLE'.split(' '),
    ...`v VECTOR HNSW 6 TYPE FLOAT32 DIM ${dimensions} DISTANCE_METRIC COSINE`.split(' '),
  ],
];

const vectorOf = (dice: SeededRandom): string =>
  Buffer.from(Float32Array.from({ length: dimensions }, () => dice.integer(1, 99)).buffer).toString(
    'latin1',
  );

/** Nearly all of its words are new. */
export function article(dice: SeededRandom): Command {
  const words = (count: number) => Array.from({ length: count }, () => dice.uint32().toString(36));
  const fields = ['f0', words(40).join(' '), 'f1', words(8).join(), 'n', `${dice.uint32()}`];
  return ['HSET', `article:${dice.uint32()}`, ...fields, 'v', vectorOf(dice)];
}

export function query(dice: SeededRandom): Command {
  const knn = ['FT.SEARCH', 'articles', '*=>[KNN 1000 @v $q]', 'PARAMS', '2', 'q', vectorOf(dice)];
  const others = queriesOf(dice.pick(['articles', 'hashes', 'documents']));
  return dice.pick([[...knn, 'DIALECT', '2'], ...others]);
}

/** Throws unless each node finds all articles or has lost its index. Returns how many have. */
export async function expectWholeIndexes(nodes: readonly KiwiProcess[]): Promise<number> {
  let lost = 0;
  for (const node of nodes) {
    let seen = '';
    // A key may be evicted between the two counts.
    const isWholeOrLost = async () => {
      const found = await ask(node, 'FT.SEARCH', 'articles', '*', 'LIMIT', '0', '0');
      const { length } = (await ask(node, 'KEYS', 'article:*')) as unknown[];
      seen = `${JSON.stringify(found)} for ${length} articles`;
      if (!(found instanceof ErrorReply)) return (found as unknown[])[0] === length;
      return /^OOM .*index/.test(found.line) && ++lost > 0;
    };
    await waitUntil(() => `the index is whole; it gives ${seen}`, isWholeOrLost);
  }
  return lost;
}
