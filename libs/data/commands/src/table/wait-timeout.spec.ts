import { describe, expect, it } from '@jest/globals';
import { dataCommands } from '../data-commands.ts';
import { CommandTable } from './command-table.ts';
import type { DataCommand } from './command.ts';
import { waitTimeoutOf } from './arguments.ts';

const table = new CommandTable(dataCommands);

const timeoutOf = (call: string): number | null => {
  const args = call.split(' ');
  return waitTimeoutOf(table.find(args[0] as string) as DataCommand, args);
};

describe('the time-out of a blocking command', () => {
  it.each([
    ['BLPOP a b 0.25', 250],
    ['BRPOP a 2', 2_000],
    ['BLMPOP 1.5 1 a LEFT', 1_500],
    ['BLMOVE a b LEFT RIGHT 3', 3_000],
    ['BLMOVEM a b LEFT RIGHT 3 COUNT 9 BULK', 3_000],
    ['BZMOVE a b MIN 3 COUNT 9', 3_000],
    ['BRPOPLPUSH a b 4', 4_000],
    ['BZPOPMIN a 5', 5_000],
    ['BZPOPMAX a 5', 5_000],
    ['BZMPOP 6 1 a MIN COUNT 2', 6_000],
    ['XREAD COUNT 1 block 70 STREAMS s $', 70],
    ['XREADGROUP GROUP g c BLOCK 80 STREAMS s >', 80],
  ])('%s: %d ms', (call, expected) => {
    expect(timeoutOf(call)).toBe(expected);
  });

  it.each([
    'BLPOP a 0',
    'BLPOP a -1',
    'BLPOP a soon',
    'XREAD BLOCK 0 STREAMS s $',
    'XREAD STREAMS s $',
    'XREAD BLOCK soon STREAMS s $',
  ])('%s: none', (call) => {
    expect(timeoutOf(call)).toBeNull();
  });

  it('is known for every blocking command', () => {
    const blocking = dataCommands.filter(({ flags }) => flags.includes('blocking'));
    const known = blocking.filter(
      ({ group, syntax = '', timeoutAt }) =>
        group === 'stream' || timeoutAt !== undefined || syntax.endsWith('timeout:double'),
    );
    expect(known).toEqual(blocking);
  });
});
