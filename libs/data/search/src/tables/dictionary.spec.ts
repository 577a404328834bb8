import { describe, expect, it } from '@jest/globals';
import { Dictionary } from './dictionary.ts';

describe('a dictionary', () => {
  it('finds exactly its texts while it grows and shrinks', () => {
    const dictionary = new Dictionary(7);
    const ids = Array.from({ length: 20_000 }, (_, i) => i + 1);
    for (const id of ids) dictionary.add(id, `key:${id}`);
    expect(ids.filter((id) => dictionary.find(`key:${id}`) !== id)).toEqual([]);
    for (const id of ids) if (id % 100 !== 0) dictionary.remove(id);
    const found = ids.map((id) => dictionary.find(`key:${id}`)).filter((id) => id !== 0);
    expect(found).toEqual(ids.filter((id) => id % 100 === 0));
  });

  it('tells the empty text and long texts that differ only in their middle apart', () => {
    const dictionary = new Dictionary(7);
    const end = 'x'.repeat(10_000);
    const texts = ['', `${end}a${end}`, `${end}b${end}`];
    texts.forEach((text, i) => dictionary.add(i + 1, text));
    expect([...texts, `${end}c${end}`].map((text) => dictionary.find(text))).toEqual([1, 2, 3, 0]);
  });
});
