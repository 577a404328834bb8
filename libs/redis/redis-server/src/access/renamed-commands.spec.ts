import { expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { RenamedCommands } from './renamed-commands.ts';

const commands = new CommandTable(dataCommands);

it.each([
  ['FLUSHAL', '', 'there is no command flushal'],
  ['FLUSHALL', 'get', 'the new name of flushall is taken'],
])('renaming %s to %j is refused', (from, to, problem) => {
  expect(() => new RenamedCommands([[from, to]], commands)).toThrow(problem);
});

it('renames apply in order, so two commands can swap their names', () => {
  const renames = [
    ['get', 'x'],
    ['set', 'get'],
    ['x', 'set'],
  ] as const;
  const renamed = new RenamedCommands(renames, commands);
  expect(['GET', 'SET', 'X'].map((name) => renamed.resolve([name]))).toEqual([
    ['set'],
    ['get'],
    expect.stringContaining("ERR unknown command 'X'"),
  ]);
});
