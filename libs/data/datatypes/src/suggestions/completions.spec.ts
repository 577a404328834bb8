import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { completionsOf } from './completions.ts';
import { SuggestionDictionary } from './suggestion-dictionary.ts';

const bytes = (text: string) => Buffer.from(text).toString('latin1');
const word = (minLength: number) =>
  fc.string({ unit: fc.constantFrom(...'abcAéÉ北'), minLength, maxLength: 5 });

function beginsWithin(text: string, prefix: string, edits: number): boolean {
  if (edits < 0 || prefix === '') return edits >= 0;
  return (
    beginsWithin(text.slice(1), prefix.slice(1), edits - Number(text[0] !== prefix[0])) ||
    beginsWithin(text, prefix.slice(1), edits - 1) ||
    beginsWithin(text.slice(1), prefix, edits - 1)
  );
}

function naiveScan(model: ReadonlyMap<string, number>, prefix: string, isFuzzy: boolean) {
  return [...model]
    .filter(([text]) => beginsWithin(text.toLowerCase(), prefix, Number(isFuzzy)))
    .map(([text, stored]) => {
      const folded = text.toLowerCase();
      const factor = folded.startsWith(prefix) ? 1 : Math.exp(-2);
      const weight = Math.fround((text === prefix ? 2 ** 31 : stored) * factor);
      const score = Math.fround(
        weight / Math.sqrt(1 + Math.abs(text.length - bytes(prefix).length)),
      );
      return { text: bytes(text), score, order: `${folded} ${text === folded ? '' : text}` };
    })
    .sort((a, b) => b.score - a.score || (a.order < b.order ? -1 : 1))
    .map(({ text, score }) => ({ text, score, payload: text.repeat(40) }));
}

it('equals a naive scan after random changes', async () => {
  const change = fc.tuple(word(1), fc.option(fc.integer({ min: -2, max: 5 })));
  const query = fc.record({
    prefix: word(0),
    isFuzzy: fc.boolean(),
    count: fc.integer({ min: 1, max: 40 }),
  });
  const changes = fc.array(change, { maxLength: 600, size: 'max' });
  const property = fc.property(changes, fc.array(query, { minLength: 15 }), (steps, queries) => {
    const dictionary = new SuggestionDictionary();
    const model = new Map<string, number>();
    for (const [text, score] of steps) {
      if (score === null) {
        model.delete(text);
        dictionary.delete(bytes(text));
      } else {
        model.set(text, score);
        dictionary.set({ text: bytes(text), score, payload: bytes(text).repeat(40) });
      }
    }
    expect(dictionary.clone().memoryBytes).toBe(dictionary.memoryBytes);
    for (const { prefix, ...options } of queries) {
      expect(completionsOf(dictionary, bytes(prefix), options).best).toEqual(
        naiveScan(model, prefix.toLowerCase(), options.isFuzzy).slice(0, options.count),
      );
    }
  });
  await fc.assert(property, { numRuns: 30 });
});
