// These loads compare search between builds. `bench -- search` compares it with other programs.
import { times } from '../../common/lists.ts';
import { fill } from '../common/command-load.ts';
import { anyOf, frame, keyOf, randomBelow } from '../common/commands.ts';
import { pipelines } from './clients.ts';
import type { Data } from './data.ts';
import type { Load } from './loads.ts';

const count = 3_000;
const dimensions = 384;
const schema =
  'SCHEMA text TEXT tag TAG rank NUMERIC SORTABLE ' +
  `vector VECTOR HNSW 6 TYPE FLOAT32 DIM ${dimensions} DISTANCE_METRIC COSINE`;

const vectors = times(count, () =>
  Buffer.from(Float32Array.from({ length: dimensions }, () => Math.random() - 0.5).buffer).toString(
    'latin1',
  ),
);
const vector = () => anyOf(vectors);
const word = () => `word${randomBelow(2_000)}`;
const tag = () => `t${randomBelow(100)}`;

const write = (n: number) => [
  'HSET',
  keyOf(n),
  'text',
  times(12, word).join(' '),
  'tag',
  tag(),
  'rank',
  `${randomBelow(count)}`,
  'vector',
  vector(),
];

const data: Data = {
  async fill(port) {
    await fill({
      port,
      to: 1,
      framesOf: () => [frame('FT.CREATE', 'index', ...schema.split(' '))],
    });
    await fill({ port, to: count, framesOf: (n) => [frame(...write(n))] });
  },
};

const load = (command: () => string[]): Load => ({
  data,
  connect: pipelines(() => [frame(...command())], { depth: 1 }),
  warming: 2.5,
  needs: 'FT.SEARCH',
});

const search = (...args: string[]) => [
  'FT.SEARCH',
  'index',
  ...args,
  'RETURN',
  '1',
  'text',
  'DIALECT',
  '2',
];

export const searchLoads = {
  'search-words': load(() => search(times(3, word).join('|'))),
  'search-tag': load(() => search(`@tag:{${tag()}}`, 'SORTBY', 'rank')),
  'search-knn': load(() => search('*=>[KNN 10 @vector $v]', 'PARAMS', '2', 'v', vector())),
  'search-hset': load(() => write(randomBelow(count))),
};
