import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { TextSearch } from '../testing/text-search.ts';

const one = (t: string, options = '') =>
  new TextSearch(`${options}SCHEMA t TEXT`, { a: t }, { synonyms: ['dog', 'hound'] });

describe('HIGHLIGHT', () => {
  it.each([
    ['run', 'He RUNS, running!', 'He [RUNS], [running]!'],
    ['"runs"', 'runs running', '[runs] running'],
    ['th*', 'the thing', 'the [thing]'],
    ['%fax% ~red', 'red\n fox', '[red]\n [fox]'],
    ['fox | -red', 'red fox', 'red [fox]'],
    ['dog', 'a Hound', 'a [Hound]'],
    ['voilà', 'İİ VOILÀ x', 'İİ [VOILÀ] x'],
    ['u\\-1', 'u\\-1 u-1', '[u\\-1] u-1'],
    ['*', 'fox', 'fox'],
  ])('marks %s in %j', (query, text, marked) => {
    expect(one(text).values(query, 'HIGHLIGHT TAGS [ ]')).toEqual([marked]);
  });

  it('marks a Chinese word as a whole', () => {
    expect(
      one('我在北京大学用Redis。', 'LANGUAGE chinese ').values('北京大学 我 redis', 'HIGHLIGHT'),
    ).toEqual(['<b>我</b>在<b>北京大学</b>用<b>Redis</b>。']);
  });

  it('marks something exactly in the texts that the index finds, and changes nothing else', async () => {
    const words = fc.constantFrom('Run', 'runs', 'the', 'dog', 'hound', '北', '北京', 'İ', 'à');
    const unit = fc.oneof(words, fc.constantFrom(' ', '\\', '-', '。'));
    const languages = fc.constantFrom('english', 'german', 'chinese');
    await fc.assert(
      fc.property(fc.string({ unit }), words, languages, (text, word, language) => {
        fc.pre(word !== 'the');
        const index = one(text, `LANGUAGE ${language} `);
        const [marked = ''] = index.values(`~${word}`, 'HIGHLIGHT TAGS # #');
        expect(marked.replaceAll('#', '')).toBe(text);
        expect(marked.includes('#')).toBe(index.keys(word).length > 0);
      }),
      { numRuns: 300 },
    );
  });

  it.each([
    ['HIGHLIGHT', ['<b>foxes</b>', '<b>fox</b> foxes', 'fox']],
    ['HIGHLIGHT FIELDS 1 name', ['<b>foxes</b>', 'fox foxes', 'fox']],
    ['HIGHLIGHT HIGHLIGHT FIELDS 1 u TAGS [ ]', ['<b>foxes</b>', '[fox] foxes', 'fox']],
    ['RETURN 3 name AS n HIGHLIGHT FIELDS 2 name u', ['<b>foxes</b>']],
    ['SUMMARIZE FIELDS 1 u HIGHLIGHT FIELDS 1 t', ['<b>foxes</b>', 'fox foxes... ', 'fox']],
  ])('chooses the fields for %s', (options, values) => {
    const a = { t: 'foxes', u: 'fox foxes', g: 'fox' };
    const index = new TextSearch('SCHEMA t AS name TEXT u TEXT NOSTEM g TAG', { a });
    expect(index.values('fox', options)).toEqual(values);
  });

  it('keeps arrays of JSON valid, and stems in the language of the document', () => {
    const a = { t: '["Kinder"]', u: ['ü\nKinder', null], l: 'german' };
    const index = new TextSearch('ON JSON LANGUAGE_FIELD $.l SCHEMA $.t AS t TEXT $.u AS u TEXT', {
      a,
    });
    expect(index.values('kind', 'RETURN 2 t $.u HIGHLIGHT TAGS " >')).toEqual([
      '[""Kinder>"]',
      JSON.stringify(['ü\n"Kinder>', null]),
    ]);
    expect(index.values('kind', 'RETURN 1 t HIGHLIGHT DIALECT 3')).toEqual([
      JSON.stringify(['["<b>Kinder</b>"]']),
    ]);
    expect(() => index.values('kind', 'HIGHLIGHT')).toThrow('need RETURN');
  });

  it('refuses an unknown field, an index with NOHL, and tags that would fill the memory', () => {
    expect(() => one('x').values('x', 'HIGHLIGHT FIELDS 1 no')).toThrow('`no` is not in schema');
    expect(() => one('x', 'NOHL ').values('x', 'SUMMARIZE')).toThrow('without NOHL');
    const options = `HIGHLIGHT TAGS ${'<'.repeat(2 ** 20)} >`;
    expect(() => one('x '.repeat(200)).values('x', options)).toThrow('more than 128 MiB');
  });
});

describe('SUMMARIZE', () => {
  const text = '1 2 fox 3\n\n4 5 6 7 fox fox 8 9 10 11 red fox 12 13.';

  it.each([
    ['fox', 'LEN 4', '2 fox 3... 7 fox fox 8... red fox 12... '],
    ['fox', 'FRAGS 1 LEN 4', '7 fox fox 8... '],
    ['fox red', 'FRAGS 1 LEN 4 SEPARATOR | HIGHLIGHT', '11 <b>red</b> <b>fox</b> 12|'],
    ['2 5', 'LEN 4', '1 2 fox... 4 5 6... '],
    ['3', 'LEN 3', 'fox 3 4... '],
    ['red', 'LEN 0', 'red... '],
    ['*', 'FRAGS 2 LEN 2', '1 2 fox 3'],
  ])('of %s with %s', (query, options, summary) => {
    expect(one(text).values(query, `SUMMARIZE ${options}`)).toEqual([summary]);
  });
});
