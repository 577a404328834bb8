import { expect, it, jest } from '@jest/globals';
import { SetValue } from '@kiwi/datatypes';
import { Keyspace } from '@kiwi/keyspace';
import type { ContentVisitor } from '@kiwi/keyspace';
import * as fc from 'fast-check';
import { ContentHash } from './content-hash.ts';
import { areaCount, digestStep, startOf } from './digest-step.ts';
import { Passes } from './passes.ts';

const resultOf = (hash: ContentHash) => [hash.take(), hash.work, hash.needsAnotherPass];

it('passes in one visit give the result of a visit for each', async () => {
  const sizes = fc.array(fc.oneof(fc.nat(9_000), fc.nat(300_000)), { minLength: 1 });
  await fc.assert(
    fc.property(sizes, fc.nat(40), fc.nat(1_000), (lengths, first, workLeft) => {
      const texts = lengths.map((length) => ''.padEnd(length, `${length}abcdefg`));
      function show(visitor: ContentVisitor): void {
        for (const text of texts) {
          if (text.length % 3 === 0) visitor.element(text);
          else if (text.length % 3 === 1) visitor.member(text, 1);
          else visitor.detail(text);
        }
      }
      const apart = new ContentHash();
      let count = 0;
      do {
        apart.beginPage(first + count++, 'key');
        show(apart);
      } while (apart.needsAnotherPass && apart.work < workLeft);

      const passes = new Passes(first, workLeft, 'key');
      const together = new ContentHash();
      show(passes);
      expect(passes.addTo(together)).toBe(count);
      expect(resultOf(together)).toEqual(resultOf(apart));
    }),
  );
});

it('a step within a long member reads it once', () => {
  const state = { keyspace: new Keyspace(), scripts: null, users: { all: [] } };
  const set = new SetValue();
  set.add('m'.repeat(1_000_000));
  state.keyspace.databases[0]?.put('key', set);
  const { next } = digestStep(state, startOf(0));
  const read = jest.spyOn(set, 'forEach');
  expect(digestStep(state, next).next.pass).toBeGreaterThan(next.pass + 20);
  expect(read).toHaveBeenCalledTimes(1);
});

it('a round reads a member of 30 MB at most 20 times, and hashes at most 4 MB in a step', () => {
  const state = { keyspace: new Keyspace(), scripts: null, users: { all: [] } };
  const set = new SetValue();
  set.add('m'.repeat(30_000_000));
  state.keyspace.databases[0]?.put('key', set);
  const read = jest.spyOn(set, 'forEach');
  for (let from = startOf(0); from.area < areaCount;) {
    const { next } = digestStep(state, from);
    expect(next.pass - from.pass).toBeLessThanOrEqual(1_000);
    from = next;
  }
  expect(read.mock.calls.length).toBeLessThanOrEqual(20);
});
