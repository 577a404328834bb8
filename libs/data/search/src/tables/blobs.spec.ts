import { describe, expect, it } from '@jest/globals';
import { Dice } from '../testing/dice.ts';
import { Blobs } from './blobs.ts';
import { compareTexts } from './sorting.ts';

describe('blobs', () => {
  it('keep their bytes while others of all sizes come, grow, shrink and go', () => {
    const dice = new Dice(1);
    const blobs = new Blobs();
    const model = new Array<string>(3000).fill('');
    for (let round = 0; round < 20_000; round++) {
      const id = dice.below(model.length);
      const length = dice.below(dice.pickSkewed([12, 1, 70, 600, 40_000]));
      if (dice.oneIn(3)) {
        blobs.resize(id, length);
        model[id] = (model[id] as string).slice(0, length);
        blobs.resize(id, model[id].length);
      } else {
        model[id] = ''.padEnd(length, `${round}\xff\0`);
        blobs.setText(id, model[id]);
      }
    }
    expect(model.filter((text, id) => blobs.textOf(id) !== text)).toEqual([]);
  });

  it('compare as byte strings do', () => {
    const long = 'x'.repeat(40);
    const texts = ['', 'a', 'a\0', 'ab', '\xff', long, `${long}a`, `${long}b`, `${long}\xff`];
    const blobs = new Blobs();
    texts.forEach((text, id) => blobs.setText(id, text));
    for (const [i, a] of texts.entries()) {
      for (const [j, b] of texts.entries()) {
        expect(Math.sign(blobs.compare(i, j))).toBe(compareTexts(a, b));
        expect(blobs.hasText(i, b)).toBe(a === b);
      }
    }
  });

  it('give memory back when any of them go, not only the last', () => {
    const blobs = new Blobs();
    for (let id = 0; id < 10_000; id++) blobs.setText(id, 'x'.repeat(500));
    const full = blobs.bytes;
    for (let id = 0; id < 10_000; id++) if (id % 10 !== 0) blobs.resize(id, 0);
    expect(blobs.bytes).toBeLessThan(0.13 * full);
  });
});
