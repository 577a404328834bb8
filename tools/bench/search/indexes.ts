// Kiwi's side: the documents, their indexes and the queries.
import { call, listOf } from '../common/client.ts';
import { fill } from '../common/command-load.ts';
import { frame } from '../common/commands.ts';
import { pause } from '../common/program.ts';
import { request } from '../common/request.ts';
import { dimensions } from './corpus.ts';
import type { Corpus } from './corpus.ts';

const vectorField = (algorithm: string) =>
  `vector VECTOR ${algorithm} 6 TYPE FLOAT32 DIM ${dimensions} DISTANCE_METRIC COSINE`;

const schemas = {
  near: `of10 TAG of100 TAG ${vectorField('HNSW')}`,
  exact: vectorField('FLAT'),
  words: 'text TEXT',
};

export type Index = keyof typeof schemas;

export function hsetOf(n: number, text: string, vector: string) {
  const tags = ['of10', `${n % 10}`, 'of100', `${n % 100}`];
  return frame('HSET', `doc:${n}`, 'text', text, ...tags, 'vector', vector);
}

export function fillDocuments(port: number, corpus: Corpus) {
  return fill({
    port,
    to: corpus.size,
    framesOf: (n) => [hsetOf(n, corpus.text(n), corpus.vector(n))],
  });
}

export function knnOf(index: Index, vector: string, stride: number) {
  const query = `${stride === 1 ? '*' : `(@of${stride}:{0})`}=>[KNN 10 @vector $q AS d]`;
  return [
    'FT.SEARCH',
    index,
    query,
    'PARAMS',
    '2',
    'q',
    vector,
    'NOCONTENT',
    'SORTBY',
    'd',
    'DIALECT',
    '2',
  ];
}

export function create(port: number, index: Index) {
  const args = `${index} ON HASH PREFIX 1 doc: SCHEMA ${schemas[index]}`.split(' ');
  return call(port, 'FT.CREATE', ...args);
}

export function drop(port: number, index: Index) {
  return call(port, 'FT.DROPINDEX', index);
}

/** Waits until a query finds all documents. */
export async function searchable(port: number, index: Index, size: number) {
  for (;;) {
    const reply = await request(port, ['FT.SEARCH', index, '*', 'LIMIT', '0', '0'], 600_000);
    if (reply?.startsWith('*')) break;
    if (reply === null || !/^-(LOADING|CLUSTERDOWN|TRYAGAIN|UNAVAILABLE)/.test(reply)) {
      throw new Error(`FT.SEARCH was answered with ${reply}.`);
    }
    await pause(5);
  }
  const [total] = listOf(await call(port, 'FT.SEARCH', index, '*', 'LIMIT', 0, 0));
  if (total !== size) throw new Error(`The index ${index} has ${total} documents, not ${size}.`);
}

/** The memory of an index by the node's own estimate. */
export async function indexBytes(port: number, index: Index) {
  const pairs = listOf(await call(port, 'FT.INFO', index));
  return 2 ** 20 * Number(pairs[pairs.indexOf('total_index_memory_sz_mb') + 1]);
}
