import { dataCommands } from '@kiwi/commands';
import { compareWithRedis } from '../../testing/compared-scripts.ts';
import { sessionCommands } from '../session-commands.ts';

/**
 * Commands that redis-server 7.0 has with the same arity and that do not change the connection.
 * DEBUG is excluded, because it replies before AUTH that it is not allowed, and SENTINEL, because
 * only a Redis Sentinel has it.
 */
const compared = [...dataCommands, ...sessionCommands].filter(
  ({ name, since }) =>
    Number.parseFloat(since) <= 7 &&
    !/^(?:auth|debug|hello|quit|reset|sentinel|zrank|zrevrank|raft\..*)$/.test(name),
);

/** A call with the minimum number of arguments plus `more`, which may be negative. */
function call({ name, arity }: (typeof compared)[number], more: number): string {
  return [name, ...Array<string>(Math.max(0, Math.abs(arity) - 1 + more)).fill('x')].join(' ');
}

function beforeAuthentication(...lines: readonly string[]): string {
  return ['1: CONFIG SET requirepass secret', ...lines, '1: CONFIG SET requirepass ', '1: PING']
    .map((line) => `    ${line}`)
    .join('\n');
}

compareWithRedis('Before AUTH', {
  'every command': beforeAuthentication(...compared.map((one) => `2: ${call(one, 0)}`)),
  'every command with one argument less': beforeAuthentication(
    ...compared.map((one) => `2: ${call(one, -1)}`),
  ),
  'every command with one argument more': beforeAuthentication(
    ...compared.map((one) => `2: ${call(one, 1)}`),
  ),
  'a transaction': beforeAuthentication(
    '2: MULTI',
    '2: SET k v',
    '2: EXEC',
    '2: EXEC x',
    '2: DISCARD',
    '2: AUTH secret',
    '2: EXEC',
  ),
  'a transaction that RESET ends': beforeAuthentication(
    '2: AUTH secret',
    '2: MULTI',
    '2: SET k v',
    '2: RESET',
    '2: EXEC',
    '2: AUTH secret',
    '2: GET k',
  ),
});
