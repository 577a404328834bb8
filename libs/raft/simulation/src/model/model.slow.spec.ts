import { describe, expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { mutantSearches, smallSearches } from './searches.ts';
import { search } from './spin.ts';

const describeWithSpin = needs(describe, 'spin', 'gcc');

describeWithSpin('The model', () => {
  for (const one of [...smallSearches, ...mutantSearches]) {
    const finding = one.expected === null ? 'no violation' : `a violation of ${one.expected}`;
    it(`has ${finding} in the search ${one.name}`, async () => {
      const { violated, trace } = await search(one);
      expect({ violated, trace }).toMatchObject({ violated: one.expected });
    });
  }

  it.each([{ depthMax: 10 }, { memoryMegabytesMax: 1 }])(
    'fails if %j cuts a search short',
    async (limit) => {
      const [one] = smallSearches;
      if (one === undefined) throw new Error('There is no search.');
      await expect(search({ ...one, effort: { ...one.effort, ...limit } })).rejects.toThrow(
        'incomplete',
      );
    },
  );
});
