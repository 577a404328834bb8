import { describe, expect, it } from '@jest/globals';
import { finish } from '@kiwi/keyspace';
import { Bitset } from './bitset.ts';
import { Pace } from './pace.ts';
import { Postings } from './postings.ts';

describe('a scan of postings', () => {
  it('reads the entries of its start, although they are swept and others follow', () => {
    const postings = new Postings(1);
    const documents = Array.from({ length: 100_000 }, (_, i) => i + 1);
    for (const document of documents) postings.append(1, document);
    const dead = new Bitset();
    for (const document of documents) if (document % 3 !== 0) dead.add(document);
    const before = scanOf(postings);
    expect(before.steps.next().done).toBe(false);
    postings.sweepTail(1, dead);
    finish(postings.sweepBlocks(1, dead, new Pace()));
    postings.append(1, 100_001);
    const after = scanOf(postings);
    expect(before.rest()).toEqual(documents);
    expect(after.rest()).toEqual([...documents.filter((one) => one % 3 === 0), 100_001]);
  });
});

function scanOf(postings: Postings) {
  const read: number[] = [];
  const steps = postings.scan(1, new Pace(), (words, from, to) => {
    read.push(...words.subarray(from, to));
    return false;
  });
  const rest = () => {
    finish(steps);
    return read.sort((a, b) => a - b);
  };
  return { steps, rest };
}
