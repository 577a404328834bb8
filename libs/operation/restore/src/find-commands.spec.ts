import { expect, it } from '@jest/globals';
import type { Entry } from '@kiwi/raft-core';
import { fenceGap, onceArguments } from '@kiwi/state-machine';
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
    ...{ firstIndex, lastIndex, term: 1, timeMs: lastIndex },
  });
  const source: Partial<RestoreSource> = {
    catalog: { checkpoints: [], log: [piece(1, 1), piece(1, 7), piece(2, 4), piece(8, 9)] },
    entriesOf: async ({ firstIndex, lastIndex }) =>
      Array.from({ length: lastIndex - firstIndex + 1 }, (_, i) => entryAt(firstIndex + i)),
  };
  for (let index = 1; index <= 9; index++) {
    const found = await lastCommand(source as RestoreSource, ['DEL', String(index)]);
    expect(found?.index).toBe(index);
  }
});

it.each([
  ['the repeated copy if a fence came before the first', 7, 2],
  ['the first copy if the fence came after it', 8, 1],
])('undoes a forwarded write at %s', async (_, lastApplied, expected) => {
  const forwarded = onceArguments({
    ticket: { sender: 's', sequence: 1, firstAwaited: 1, isRetry: false },
    ...{ serialSeen: 0, protocol: 2, calls: [['DEL', 'k']], transaction: null },
  });
  const batches = [
    { node: 1, sequence: 8, args: forwarded },
    { node: 2, sequence: 1, args: forwarded },
    { node: 1, sequence: lastApplied + 2 * fenceGap + 1, args: ['SET', 'other', '1'] },
  ];
  const source: Partial<RestoreSource> = {
    catalog: { checkpoints: [], log: [{ firstIndex: 1, lastIndex: 3, term: 1, timeMs: 3 }] },
    entriesOf: async () =>
      batches.map(({ node, sequence, args }, i) => {
        const data = batchEntry([{ db: 0, args }], { node, incarnation: 1, sequence }, i + 1, 0);
        return { index: i + 1, term: 1, kind: 'command', data };
      }),
  };
  expect((await lastCommand(source as RestoreSource, ['DEL', 'k']))?.index).toBe(expected);
});

it.each([
  ['the second copy if the first came out of turn', [4, 6, 5, 6], 1, 4],
  ['the first copy if both batches were only repeated', [5, 6, 5, 6], 1, 2],
  ['the first copy if the backup lacks the entries before it', [4, 6, 5, 6], 2, 2],
])('undoes a resent batch at %s', async (_, sequences, firstIndex, expected) => {
  const entries = sequences.map((sequence, i): Entry => {
    const origin = { node: 1, incarnation: 1, sequence };
    const data = batchEntry([{ db: 0, args: ['DEL', String(sequence)] }], origin, i + 1, 0);
    return { index: i + 1, term: 1, kind: 'command', data };
  });
  const source: Partial<RestoreSource> = {
    catalog: { checkpoints: [], log: [{ firstIndex, lastIndex: 4, term: 1, timeMs: 4 }] },
    entriesOf: async () => entries.slice(firstIndex - 1),
  };
  expect((await lastCommand(source as RestoreSource, ['DEL', '6']))?.index).toBe(expected);
});
