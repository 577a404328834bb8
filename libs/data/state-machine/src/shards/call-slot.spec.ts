import { describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { commonSlot, noSlot, slotOfCall, slotsOfCall } from './call-slot.ts';

/** All lists of this length that consist of a word from each of two slots. */
const listsOf = (length: number): string[][] =>
  length === 0 ? [[]] : listsOf(length - 1).flatMap((list) => ['1', '2'].map((w) => [...list, w]));

describe('slotOfCall', () => {
  it('agrees with the slots of the single keys, for every command', () => {
    const lists = [0, 1, 2, 3, 4, 5].flatMap(listsOf);
    const differing = dataCommands.flatMap((command) =>
      lists
        .map((list) => [command.name, ...list])
        .filter(
          (args) =>
            slotOfCall(command, args) !== slotsOfCall(command, args).reduce(commonSlot, noSlot),
        ),
    );
    expect(differing).toEqual([]);
  });
});
