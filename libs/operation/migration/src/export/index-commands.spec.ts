import { expect, it } from '@jest/globals';
import { splitInlineArguments } from '@kiwi/resp-protocol';
import { indexCommands } from './index-commands.ts';

it('prints commands that redis-cli reads back byte for byte', () => {
  const args = ['PREFIX', '1', '', 'SCHEMA', '$["a b"]', 'AS', "\xe4\n\\'", 'TAG'];
  const lines = indexCommands({ indexes: [{ name: 'i', args }], aliases: [['a', 'i']] });
  expect(lines.map((line) => splitInlineArguments(Buffer.from(line), 0, line.length))).toEqual([
    ['FT.CREATE', 'i', ...args],
    ['FT.ALIASADD', 'a', 'i'],
  ]);
});
