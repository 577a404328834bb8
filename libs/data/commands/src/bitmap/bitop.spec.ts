import { describe, expect, it, jest } from '@jest/globals';
import * as fc from 'fast-check';
import { chunkBytes, ChunkedString } from '@kiwi/datatypes';
import { inMemory } from '@kiwi/keyspace';
import { dataCommands } from '../data-commands.ts';
import { CommandRunner } from '../testing/run.ts';

const anyOf = (bits: boolean[]) => bits.includes(true);
const countOf = (bits: boolean[]) => bits.filter(Boolean).length;
const definitions: Record<string, (first: boolean, others: boolean[]) => boolean> = {
  AND: (first, others) => first && !others.includes(false),
  OR: (first, others) => first || anyOf(others),
  XOR: (first, others) => countOf([first, ...others]) % 2 === 1,
  ONE: (first, others) => countOf([first, ...others]) === 1,
  DIFF: (first, others) => first && !anyOf(others),
  DIFF1: (first, others) => !first && anyOf(others),
  ANDOR: (first, others) => first && anyOf(others),
};

/** One bit in each of five chunks. */
const offsets = [0, 1, 2, 3, 4].map((chunk) => 8 * chunk * chunkBytes + 3);
const bitmaps = fc.array(fc.subarray(offsets), { minLength: 4, maxLength: 4 });
const keys = fc.array(fc.nat(3), { minLength: 2, maxLength: 7 });

describe('BITOP', () => {
  it.each([null, 0])(
    'follows its definition with repeats and gaps, with a budget of %p',
    async (memoryBytes) => {
      await fc.assert(
        fc.property(bitmaps, keys, (sets, sources) => {
          const runner = new CommandRunner(dataCommands);
          runner.keyspace.diskSettings = { ...inMemory, memoryBytes };
          for (const [key, set] of sets.entries()) {
            for (const offset of set) runner.run('SETBIT', String(key), String(offset), '1');
          }
          const lengths = sources.map((key) => runner.run('STRLEN', String(key)) as number);
          for (const [operation, isSet] of Object.entries(definitions)) {
            runner.run('BITOP', operation, 'to', ...sources.map(String));
            const expected = offsets.map((offset) => {
              const [first = false, ...others] = sources.map(
                (key) => sets[key]?.includes(offset) === true,
              );
              return Number(isSet(first, others));
            });
            expect(offsets.map((offset) => runner.run('GETBIT', 'to', String(offset)))).toEqual(
              expected,
            );
            expect(runner.run('STRLEN', 'to')).toBe(Math.max(...lengths));
          }
        }),
        { numRuns: 60 },
      );
    },
  );

  it('reads each written chunk once, however often its key is named', () => {
    const runner = new CommandRunner(dataCommands);
    runner.run('SETBIT', 'sparse', '80000000', '1');
    const blockAt = jest.spyOn(ChunkedString.prototype, 'blockAt');
    const length = runner.run('BITOP', 'OR', 'to', ...Array<string>(100).fill('sparse'));
    const reads = blockAt.mock.calls.length;
    blockAt.mockRestore();
    expect([length, reads]).toEqual([10_000_001, 1]);
  });
});
