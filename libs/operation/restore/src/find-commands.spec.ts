import { expect, it } from '@jest/globals';
import type { Entry } from '@kiwi/raft-core';
import { batchEntry } from '@kiwi/state-machine/testing';
import { lastCommand } from './find-commands.ts';
import type { RestoreSource } from './restore-source.ts';

/** Each entry deletes the key that has its index as its name. */
function entryAt(index: number): Entry {
  const origin = { node: 1, incarnation: 1, sequence: index };
  const data = batchEntry([{ db: 0, args: ['DEL', String(index)] }], origin, index, 0);
  return { index, term: 1, kind: 'command', data };
}

it('finds every command although one piece of the log lies within another', async () => {
  const piece = (firstIndex: number, lastIndex: number) => ({
    firstIndex,
    lastIndex,
    term: 1,
    timeMs: lastIndex,
  });
  const log = [piece(1, 1), piece(1, 7), piece(2, 4), piece(8, 9)];
  const source: Partial<RestoreSource> = {
    checkpoints: [],
    log: {
      first: async () => log[0],
      // Each piece is on a page of its own.
      pagesBackwards: (to) =>
        log
          .filter(({ firstIndex }) => firstIndex <= to)
          .map((one) => [one])
          .reverse(),
    },
    entriesOf: async ({ firstIndex, lastIndex }) =>
      Array.from({ length: lastIndex - firstIndex + 1 }, (_, i) => entryAt(firstIndex + i)),
  };
  for (let index = 1; index <= 9; index++) {
    const found = await lastCommand(source as RestoreSource, ['DEL', String(index)]);
    expect(found?.index).toBe(index);
  }
});
