import { describe, expect, it } from '@jest/globals';
import { Lineage, lineageTermsMax } from './lineage.ts';

function lineageOf(...commands: readonly [index: number, term: number, data: string][]): Lineage {
  const lineage = new Lineage();
  for (const [index, term, data] of commands)
    lineage.add({ index, term, kind: 'command', data: Buffer.from(data) });
  return lineage;
}

describe('A lineage', () => {
  it('has the first and the last command of each term', () => {
    expect(lineageOf([2, 1, 'a'], [3, 1, 'b'], [6, 4, 'c']).terms).toMatchObject([
      { term: 1, firstIndex: 2, lastIndex: 3 },
      { term: 4, firstIndex: 6, lastIndex: 6 },
    ]);
  });

  it('tells two copies apart that have reached the same term and index', () => {
    const [one, other] = ['b', 'c'].map((data) => lineageOf([2, 1, 'a'], [4, 2, data]).terms);
    expect(one?.[0]).toEqual(other?.[0]);
    expect(one?.[1]?.id).not.toBe(other?.[1]?.id);
  });

  it('forgets the oldest terms', () => {
    const lineage = new Lineage();
    for (let term = 1; term <= lineageTermsMax + 10; term++)
      lineage.add({ index: 2 * term, term, kind: 'command', data: Buffer.from('a') });
    expect([lineage.terms.length, lineage.terms[0]?.term]).toEqual([lineageTermsMax, 11]);
  });
});
