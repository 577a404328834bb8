import { afterEach, describe, expect, it } from '@jest/globals';
import { listAll, SearchServers } from '../testing/search-servers.ts';

const { start, stopAll } = new SearchServers();
afterEach(stopAll);

const vamana = 'v VECTOR SVS-VAMANA 8 TYPE INT8 DIM 2 DISTANCE_METRIC L2 COMPRESSION lvq4x8';

describe('the options of FT.CREATE', () => {
  it('let FILTER follow writes and TTLs, and keep DD from other keys', async () => {
    const { ask, all, fill, time } = await start();
    await fill(4);
    await all(['FT.CREATE i FILTER @n>1 SCHEMA t TAG', 'SET text 1']);
    expect(await ask(listAll)).toEqual([2, 'd:2', 'd:3']);
    await all(['HSET d:0 n 9', 'HSET d:2 n 0', 'HPEXPIRE d:3 10 FIELDS 1 n']);
    expect(await ask(listAll)).toEqual([2, 'd:0', 'd:3']);
    time.wallMs += 20;
    expect(await all([listAll, 'FT.DROPINDEX i DD', 'EXISTS d:0', 'DBSIZE'])).toEqual([
      [1, 'd:0'],
      'OK',
      0,
      4,
    ]);
  });

  it('serve SVS-VAMANA', async () => {
    const { ask, all } = await start();
    await all([`FT.CREATE i SCHEMA ${vamana}`, 'HSET a v aa', 'HSET z v zz']);
    expect(
      await ask([
        'FT.SEARCH',
        'i',
        '*=>[KNN 1 @v $q SEARCH_WINDOW_SIZE 20]',
        ...'NOCONTENT PARAMS 2 q xy DIALECT 2'.split(' '),
      ]),
    ).toEqual([1, 'z']);
  });

  it.each([
    ['FT.CREATE j FILTER @n> SCHEMA t TAG', 'Syntax error at offset 3'],
    ['FT.CREATE j SKIPINITIALSCAN SCHEMA t TAG', 'SKIPINITIALSCAN is not supported'],
    ['FT.ALTER i SKIPINITIALSCAN SCHEMA ADD t TAG', 'SKIPINITIALSCAN is not supported'],
    ['FT.ALTER i SCHEMA ADD flat TAG', 'cannot be called `flat`'],
    ['FT.ALTER i SCHEMA ADD h GEOSHAPE SORTABLE', 'cannot be SORTABLE'],
    ['FT.SEARCH i -"red,fox"', 'without NOOFFSETS'],
    ['FT.SEARCH i @a:fox', 'without NOFIELDS'],
  ])('lead to a refusal of %s', async (line, message) => {
    const { all } = await start();
    const creation = 'FT.CREATE i NOOFFSETS NOFIELDS SCHEMA a TEXT b TEXT g GEOSHAPE';
    expect(await all([creation, 'FT.SEARCH i red,fox', line])).toEqual([
      'OK',
      [0],
      expect.stringContaining(message),
    ]);
  });
});
