import { expect, it } from '@jest/globals';
import { refuseUnknownCommand } from './unknown-command.ts';

it.each([
  ['statsu', 'There is no command "statsu"; did you mean status?'],
  ['Import', 'There is no command "Import"; did you mean import?'],
  ['frobnicate', 'There is no command "frobnicate"; "kiwi --help" lists the commands.'],
])('refuses "kiwi %s"', (word, message) => {
  expect(() => refuseUnknownCommand(word)).toThrow(message);
});

it.each([undefined, '--port', 'status.conf', './statsu'])('leaves %s to the node', (word) => {
  expect(() => refuseUnknownCommand(word)).not.toThrow();
});
