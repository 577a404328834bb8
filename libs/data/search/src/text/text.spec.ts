import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { finish } from '@kiwi/keyspace';
import { foldCase, upperCase } from './fold-case.ts';
import { quoted } from './quoted.ts';
import { splitWords } from './split-words.ts';
import { stemOf, stemOfSought } from './stem.ts';
import { defaultStopWords } from './stop-words.ts';

const bytes = (text: string) => Buffer.from(text).toString('latin1');

function wordsOf(text: string): string[] {
  const words: string[] = [];
  finish(splitWords(bytes(text), defaultStopWords, words));
  return words.map((word) => Buffer.from(word, 'latin1').toString());
}

describe('splitting a text', () => {
  it.each([
    ['Hello,  World!', ['hello', 'world']],
    ['users.u-1', ['users', 'u', '1']],
    ['users\\.u\\-1', ['users.u-1']],
    ['snake_case a/b|c?d', ['snake_case', 'b', 'c', 'd']],
    ['one\ntwo\tthree\r\nfour\0five', ['one', 'two', 'three', 'four', 'five']],
    ['back\\\\slash end\\', ['back\\slash', 'end']],
    ['The King AND I', ['king', 'i']],
    ['VOILÀ Привет 東京', ['voilà', 'привет', '東京']],
    [' ... ', []],
  ])('splits %j', (text, words) => {
    expect(wordsOf(text)).toEqual(words);
  });
});

describe('folding case', () => {
  it('leaves letters alone that Unicode has added since', () => {
    expect(foldCase(bytes('\u{10d50}\ua7cb'))).toBe(bytes('\u{10d50}\ua7cb'));
  });

  it('folds İ as it folds what JavaScript lowers it to', () => {
    expect(wordsOf(`İstanbul ${'İstanbul'.toLowerCase()}`)).toEqual(['istanbul', 'istanbul']);
  });

  it('folds both small sigmas alike', () => {
    expect(foldCase(bytes('ΟΔΟΣ'))).toBe(foldCase(bytes('οδος')));
  });

  it('keeps bytes that are not UTF-8', () => {
    expect(foldCase('\xc4A\xff\xd0')).toBe('\xc4a\xff\xd0');
    expect(upperCase('\xe4a\xff')).toBe('\xe4A\xff');
  });

  it('changes nothing the second time', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        const folded = foldCase(bytes(text));
        expect(foldCase(folded)).toBe(folded);
      }),
    );
  });

  it('makes capitals', () => {
    expect(upperCase(bytes('straße åω kiwi'))).toBe(bytes('STRAßE ÅΩ KIWI'));
  });
});

describe('stemming', () => {
  it('gives the forms of a word one stem', () => {
    expect(['runs', 'running', 'kings', 'flies'].map((word) => stemOf(word, 'english'))).toEqual([
      'run',
      'run',
      'king',
      'fli',
    ]);
  });

  it('stems short words only in queries', () => {
    expect([stemOf('fly', 'english'), stemOfSought('fly', 'english')]).toEqual(['fly', 'fli']);
  });
});

describe('quoting for an error', () => {
  it('gives short and valid UTF-8 without control characters', () => {
    expect(quoted('a\r\nb\xff')).toBe(bytes('`a  b\ufffd`'));
    expect(quoted(bytes(`a${'é'.repeat(100)}`))).toBe(bytes(`\`a${'é'.repeat(23)}\ufffd...\``));
  });
});
