import { describe, expect, it } from '@jest/globals';
import { CommandError } from '@kiwi/commands';
import { finish } from '@kiwi/keyspace';
import { Dice } from '../testing/dice.ts';
import { QueriedIndex, vectorBlob } from '../testing/queried-index.ts';
import type { Arguments, Fields } from '../testing/queried-index.ts';

const schema =
  'SCHEMA title AS t TEXT n NUMERIC tag TAG SORTABLE at GEO ' +
  'v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2';
const hashes = new QueriedIndex(schema, {
  c: { title: 'red red fox', n: '1.50', tag: 'Zed', at: '10,50', v: vectorBlob(3, 0) },
  a: { title: 'red dog', n: 3, at: '11,50', v: vectorBlob(1, 0), extra: 'x' },
  b: { title: 'blue', tag: 'Abe', v: vectorBlob(0.1, 0) },
});
const search = (args: Arguments, protocol: 2 | 3 = 2) => hashes.ask('search', args, protocol);
const knn = (options: string) =>
  search([['*=>[KNN 2 @v $q AS d]'], 'DIALECT 2 PARAMS 2 q', [vectorBlob(0, 0)], options]);

describe('FT.SEARCH', () => {
  it('returns whole hashes, after the field that it sorts by', () => {
    expect(search('blue')).toEqual([
      1,
      'b',
      ['title', 'blue', 'tag', 'Abe', 'v', vectorBlob(0.1, 0)],
    ]);
    expect(search('blue SORTBY tag')).toEqual([
      1,
      'b',
      ['tag', 'Abe', 'title', 'blue', 'v', vectorBlob(0.1, 0)],
    ]);
  });

  it('returns named fields once each, and leaves out missing ones', () => {
    expect(search('red SORTBY n RETURN 7 t n n extra title AS again')).toEqual([
      2,
      'c',
      ['n', '1.5', 't', 'red red fox', 'again', 'red red fox'],
      'a',
      ['n', '3', 't', 'red dog', 'extra', 'x', 'again', 'red dog'],
    ]);
  });

  it.each([
    ['* NOCONTENT', [3, 'b', 'a', 'c']],
    ['* RETURN 0 LIMIT 1 1', [3, 'a']],
    ['* NOCONTENT SORTBY v', [3, 'c', 'a', 'b']],
    ['dog NOCONTENT PAYLOAD x WITHPAYLOADS SORTBY n WITHSORTKEYS', [1, 'a', null, '#3']],
    ['* LIMIT 0 0', [3]],
    ['* LIMIT 7 9', [3]],
    ['* NOCONTENT LIMIT 2 2000000000', [3, 'c']],
    ['red NOCONTENT', [2, 'c', 'a']],
    ['* NOCONTENT SORTBY n DESC WITHSORTKEYS', [3, 'a', '#3', 'c', '#1.5', 'b', null]],
    ['* NOCONTENT SORTBY tag WITHSORTKEYS LIMIT 0 1', [3, 'b', '$abe']],
    ['* NOCONTENT INKEYS 3 c nowhere a', [2, 'a', 'c']],
    ['* NOCONTENT FILTER n (1.5 +inf', [1, 'a']],
    ['red NOCONTENT GEOFILTER at 10 50 5 km', [1, 'c']],
    ['dogs NOCONTENT', [1, 'a']],
    ['dogs nocontent verbatim', [0]],
  ])('answers %s', (args, reply) => expect(search(args)).toEqual(reply));

  it('shortens a number only after RETURN, and keeps the digits of a large integer', () => {
    const large = '9007199254740993';
    const index = new QueriedIndex('SCHEMA n NUMERIC', { a: { n: '19.90' }, b: { n: large } });
    expect(index.ask('search', '* RETURN 1 n')).toEqual([2, 'a', ['n', '19.9'], 'b', ['n', large]]);
    expect(index.ask('search', '* SORTBY n LIMIT 0 1')).toEqual([2, 'a', ['n', '19.90']]);
  });

  it('treats a distance as a field with 12 digits', () => {
    expect(knn('SORTBY d DESC RETURN 2 t d')).toEqual([
      2,
      'a',
      ['d', '1', 't', 'red dog'],
      'b',
      ['d', expect.stringMatching(/^0\.010000000\d{1,4}$/), 't', 'blue'],
    ]);
  });

  it('writes maps in RESP3', () => {
    const result = new Map<string, unknown>([
      ['id', 'b'],
      ['score', (search('blue WITHSCORES') as string[])[2]],
      ['extra_attributes', new Map([['tag', 'Abe']])],
      ['values', []],
    ]);
    expect([...(search('blue WITHSCORES RETURN 1 tag', 3) as Map<string, unknown>)]).toEqual([
      ['attributes', []],
      ['format', 'STRING'],
      ['results', [result]],
      ['total_results', 1],
      ['warning', []],
    ]);
  });

  it('returns JSON documents, fields and paths', () => {
    const document = { s: 'a"b', n: 0.1234567890123456, list: ['x', 'y'], yes: true, no: null };
    const index = new QueriedIndex('ON JSON SCHEMA $.s AS s TAG', { k: document });
    expect(index.ask('search', '*')).toEqual([1, 'k', ['$', JSON.stringify(document)]]);
    expect(index.ask('search', '* RETURN 8 s $.n $.list $.list[*] $.yes $.no $.gone n')).toEqual([
      1,
      'k',
      [
        ...['s', 'a"b', '$.n', '0.1234567890123456', '$.list', '["x","y"]'],
        ...['$.list[*]', 'x', '$.yes', '1', '$.no', null],
      ],
    ]);
    expect(index.ask('search', '* RETURN 3 $.list[*] AS all DIALECT 3')).toEqual([
      1,
      'k',
      ['all', '["x","y"]'],
    ]);
  });

  it('loads only the documents of its page when there is one shard', () => {
    search('* LIMIT 2 1');
    expect(hashes.lookedUp).toEqual(['c']);
  });

  it.each([
    ['* HIGHLIGHT TAGS x', 'an argument of TAGS is missing'],
    ['* SUMMARIZE FRAGS 0', 'FRAGS must be an integer from 1'],
    ['* EXPANDER x', 'EXPANDER in FT.SEARCH is not supported'],
    ['* SCORER MINE', 'SCORER `MINE` is not supported'],
    ['* LANGUAGE elvish', 'Invalid language `elvish`'],
    ['* FAST', 'Unknown argument `FAST`'],
    ['* LIMIT -1 5', 'LIMIT must be an integer'],
    ['* LIMIT 1', 'LIMIT is missing'],
    ['* RETURN 3 a', 'RETURN has fewer than 3'],
    ['* RETURN 2 a AS', 'AS in RETURN is missing'],
    ['* PARAMS 1 a', 'PARAMS needs pairs'],
    ['* PARAMS 4 a 1 a 2', 'Duplicate parameter `a`'],
    ['* SORTBY extra', '`extra` not loaded nor in schema'],
    ['* FILTER tag 1 2', 'needs an indexed NUMERIC field'],
    ['* GEOFILTER at 10 50 5 miles', 'm, km, mi or ft'],
  ])('refuses %s', (args, error) => expect(search(args)).toContain(error));

  it('gives an error, and no shorter result, when the documents are too large', () => {
    const index = new QueriedIndex('SCHEMA n NUMERIC');
    const large = 'x'.repeat(2 ** 24);
    for (let n = 0; n < 9; n++) index.write(`k${n}`, { n, large });
    expect(index.ask('search', '*')).toContain('needs more than 128 MiB');
    expect(index.ask('search', '* RETURN 1 n')).toHaveLength(19);
    const refusal = new CommandError('OOM');
    const hold = () => {
      throw refusal;
    };
    expect(() => finish(index.answer('search', '* LIMIT 0 1', { hold }))).toThrow(refusal);
  });

  it('answers alike with any number of shards and any order of writes', () => {
    const dice = new Dice(1);
    const entries = Array.from({ length: 80 }, (_, i): [string, Fields] => [
      `k${i}`,
      {
        title: dice.list(1, 4, () => dice.pick(['red', 'fox', 'dog'])).join(' '),
        n: dice.below(5),
        v: vectorBlob(dice.below(4), dice.below(4)),
      },
    ]);
    const one = new QueriedIndex(schema, Object.fromEntries(entries));
    const three = new QueriedIndex(schema, Object.fromEntries(entries.reverse()), 3);
    for (const query of ['red|dog', '*', 'fox=>[KNN 12 @v $q]']) {
      for (const options of ['WITHSCORES', 'SORTBY n DESC LIMIT 5 9', 'SORTBY t RETURN 1 n']) {
        const args = [[query], options, 'DIALECT 2 PARAMS 2 q', [vectorBlob(1, 1)]] as const;
        expect(one.ask('search', args)).toContainEqual(expect.arrayContaining(['n']));
        expect(three.ask('search', args)).toEqual(one.ask('search', args));
      }
    }
  });
});

describe.each(['L2', 'IP', 'COSINE'])('vectors that are not finite, with %s', (metric) => {
  const indexOf = (type: string, documents: Record<string, Fields>) =>
    new QueriedIndex(
      `SCHEMA t TEXT v VECTOR FLAT 6 TYPE ${type} DIM 2 DISTANCE_METRIC ${metric}`,
      documents,
    );
  const floats = indexOf('FLOAT32', {
    b: { v: vectorBlob(0, NaN) },
    a: { v: vectorBlob(NaN, 0), t: 'fox' },
    c: { v: vectorBlob(-1, 0) },
    d: { v: vectorBlob(1, 0) },
  });
  const ask = (query: string, options = 'NOCONTENT', vector = vectorBlob(1, 0), index = floats) =>
    index.ask('search', [[query], 'DIALECT 2 PARAMS 2 q', [vector], options], 2);

  it('leave their documents searchable, at the distance nan', () => {
    expect(ask('fox=>[KNN 1 @v $q AS d]', 'RETURN 1 d')).toEqual([1, 'a', ['d', 'nan']]);
    const halves = indexOf('FLOAT16', { a: { v: '\0\0\0\x7e' } });
    expect(ask('*=>[KNN 1 @v $q AS d]', 'RETURN 1 d', '\0\x3c\0\0', halves)).toEqual([
      1,
      'a',
      ['d', 'nan'],
    ]);
  });

  it('rank last, and lie in no range', () => {
    expect(ask('*=>[KNN 2 @v $q]')).toEqual([2, 'd', 'c']);
    expect(ask('*=>[KNN 3 @v $q]')).toEqual([3, 'd', 'c', 'a']);
    expect(ask('*=>[KNN 9 @v $q AS d]', 'NOCONTENT SORTBY d DESC')).toEqual([
      4,
      'c',
      'd',
      'a',
      'b',
    ]);
    expect(ask('@v:[VECTOR_RANGE 1e300 $q]')).toEqual([2, 'c', 'd']);
  });

  it('are refused in a query', () => {
    expect(ask('*=>[KNN 1 @v $q]', 'NOCONTENT', vectorBlob(1, NaN))).toContain('infinite or NaN');
    expect(ask('*=>[KNN 1 @v $q]', 'NOCONTENT', '\0\0\0\xfc', indexOf('FLOAT16', {}))).toContain(
      'infinite or NaN',
    );
  });
});
