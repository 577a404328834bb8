import { expect, it, jest } from '@jest/globals';
import { Pace } from '../tables/pace.ts';
import { TextSearch } from '../testing/text-search.ts';

const wordsOf = (bits: number, count: number) =>
  Array.from({ length: count }, (_, i) => ['ab', 'cd'][(bits >> i) & 1]).join(' ');

it('finds a phrase that repeats its words wherever a text has it', () => {
  const texts = Array.from({ length: 256 }, (_, bits) => wordsOf(bits, 8));
  const search = new TextSearch('SCHEMA t TEXT', Object.fromEntries(texts.map((it) => [it, it])));
  for (let bits = 0; bits < 32; bits++) {
    const phrase = wordsOf(bits, 5);
    expect(search.keys(`"${phrase}"`, 'LIMIT 0 256').sort()).toEqual(
      texts.filter((text) => text.includes(phrase)).sort(),
    );
  }
});

it('takes the work of the text plus that of the phrase, not their product', () => {
  const search = new TextSearch('SCHEMA t TEXT', { long: `${'ab '.repeat(999)}cd `.repeat(20) });
  search.keys('cd');
  const isDue = jest.spyOn(Pace.prototype, 'isDue');
  const keys = search.keys(`"${wordsOf(0, 1000)}"`);
  const work = isDue.mock.calls.reduce((sum, [units]) => sum + units, 0);
  isDue.mockRestore();
  expect(keys).toEqual([]);
  expect(work).toBeLessThan(1000 * 20_000);
});
