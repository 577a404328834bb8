import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { TextSearch } from '../testing/text-search.ts';
import { languages } from './languages.ts';
import { stemOfSought } from './stem.ts';

describe('languages', () => {
  it.each([
    ['german', 'Stücke', 'stuck'],
    ['french', 'journaux', 'journal'],
    ['russian', 'Книгами', 'книга'],
    ['greek', 'δρόμοι', 'δρόμος'],
    ['hindi', 'लड़कियों', 'लड़के'],
    ['turkish', 'kitapları', 'kitap'],
  ])('stem %s', (language, t, query) => {
    expect(new TextSearch(`LANGUAGE ${language} SCHEMA t TEXT`, { a: t }).keys(query)).toEqual([
      'a',
    ]);
    const mixed = new TextSearch(
      'LANGUAGE_FIELD l SCHEMA t TEXT',
      { a: { t, l: language }, b: { t, l: 'elvish' }, c: t },
      { shards: 1 },
    );
    expect(mixed.keys(query, `LANGUAGE ${language}`)).toEqual(['a']);
  });

  it.each([...languages])(
    'have a stemmer for %s, which keeps bytes that are not UTF-8',
    (language) => {
      expect(['1234', 'x\xff\xc3'].map((word) => stemOfSought(word, language))).toEqual([
        '1234',
        'x\xff\xc3',
      ]);
    },
  );
});

describe.each(['LANGUAGE chinese', 'LANGUAGE_FIELD l'])('Chinese with %s', (option) => {
  const indexOf = (...texts: string[]) =>
    new TextSearch(
      `${option} SCHEMA t TEXT`,
      Object.fromEntries(texts.map((t, i) => [i, { t, l: 'Chinese' }])),
      { synonyms: ['北京大学', 'pku'] },
    );

  it.each([
    ['北京', '01'],
    ['北京大学', '0'],
    ['pku', '0'],
    ['大学 北京', '01'],
    ['大学，北京', '01'],
    ['"北京 大学"', '0'],
    ['京 -大学', '2'],
    ['*北京大*', '0'],
    ['用server', '0'],
    ['用ser*', '0'],
    ['"用servers 2"', '0'],
  ])('finds %s', (query, keys) => {
    const index = indexOf('我在北京大学用Servers（2）', '大学不在北京。', '向北，京城');
    expect(index.keys(query).sort().join('')).toBe(keys);
  });

  it('finds ideographs exactly where a text has them in a row', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'北京北京𠀀。x ') });
    const word = fc.string({ unit: fc.constantFrom(...'北京𠀀'), minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(fc.array(text, { minLength: 9, maxLength: 9 }), word, (texts, sought) => {
        const having = texts.flatMap((it, i) => (it.includes(sought) ? [String(i)] : []));
        expect(
          indexOf(...texts)
            .keys(sought)
            .sort(),
        ).toEqual(having);
      }),
    );
  });
});

it('refuses a fuzzy word in Chinese', () => {
  const index = new TextSearch('LANGUAGE chinese SCHEMA t TEXT', {});
  expect(() => index.keys('%北京%')).toThrow('cannot have Chinese characters');
});
