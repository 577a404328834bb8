import { expect, it } from '@jest/globals';
import { loadLua } from '@kiwi/scripting/node';
import { tokenArguments } from '../entry/token-frame.ts';
import type { TokenDetails } from '../entry/token-frame.ts';
import { onceArguments } from '../shards/once-frame.ts';
import { FaultyMember } from '../testing/faulty-member.ts';
import { mayRunScript } from './logged-calls.ts';

const { commands } = new FaultyMember(loadLua).machine;
const mayRun = (args: string[]) => mayRunScript(commands.commandOf(args), args);

const token = { token: 't', ttlSeconds: 1, user: 'u', slot: 0, digest: '123456' };
const withToken = (call: string[], details: TokenDetails | null = null) =>
  tokenArguments({ ...token, protocol: 2, details }, call);

function withTicket(...calls: string[][]): string[] {
  const ticket = { sender: 's', sequence: 1, firstAwaited: 1, isRetry: false };
  const transaction = calls.length > 1 ? { node: 1, incarnation: 1, watcher: null } : null;
  return onceArguments({ ticket, serialSeen: 0, protocol: 2, calls, transaction });
}

it.each([
  ['SET eval v', false],
  ['eval s 0', true],
  ['EVALSHA s 0', true],
  ['FCALL f 0', true],
  ['ACL RUNAS u EVAL s 0', true],
])('no wrapper changes whether %s may run a script', (line, expected) => {
  const call = line.split(' ');
  for (const args of [call, withToken(call), withTicket(call), withTicket(withToken(call))])
    expect(mayRun(args)).toBe(expected);
});

it('a script is not missed behind other calls, or in arguments that are cut off', () => {
  const write = ['INCR', 'k'];
  const script = ['EVAL', 's', '0'];
  expect(mayRun(withTicket(write, script))).toBe(true);
  expect(mayRun(withToken([...write, ...script], { lengths: [2, 3] }))).toBe(true);
  expect(mayRun(withTicket(withToken(script)).slice(0, 5))).toBe(true);
});
