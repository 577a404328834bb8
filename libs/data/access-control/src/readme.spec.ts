import { expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { AccessCheck, Users, denialText } from './index.ts';
import type { Denial, User } from './index.ts';

it('runs the example of the README', () => {
  const commands = new CommandTable(dataCommands);
  const users = new Users();
  users.set(users.changed('alice', ['on', '>secret', '~cart:*', '+@read'], null));

  const alice = users.find('alice') as User;
  expect(alice.accepts('secret')).toBe(true);
  expect(alice.accepts('other')).toBe(false);

  const check = new AccessCheck(() => commands);
  const call = ['SET', 'cart:1', 'apples'];
  const command = commands.resolve(call) as CommandInfo;
  const denial = check.denialOf(alice, command, call) as Denial;
  expect(denialText(denial, alice, command)).toBe(
    "User alice has no permissions to run the 'set' command",
  );
});
