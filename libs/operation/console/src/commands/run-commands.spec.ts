import { describe, expect, test } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import { RequestParser } from '@kiwi/resp-protocol';
import type { Connect } from './local-connection.ts';
import { runCommands } from './run-commands.ts';

const caller = { remote: { host: '10.0.0.9', port: 4711 }, credentials: null };
const ignore = () => undefined;

/** A server that answers each command with this text, in pieces of one byte. */
function server(answer: (args: readonly string[]) => string, seen: string[][] = []): Connect {
  return (client) => {
    const parser = new RequestParser();
    const send = (chunk: Buffer): void => {
      parser.feed(chunk);
      for (let args = parser.next(); args !== null; args = parser.next()) {
        seen.push([...args]);
        for (const character of answer(args)) client.received(Buffer.from(character, 'latin1'));
      }
    };
    return { send, destroy: ignore };
  };
}

describe('runCommands', () => {
  test('logs in, chooses the database, and returns the replies in order', async () => {
    const seen: string[][] = [];
    const connect = server((args) => `$${args[0]?.length}\r\n${args[0]}\r\n`, seen);
    const credentials = { name: 'ada', password: 'secret' };
    const request = { database: 3, commands: [['GET', '\xff'], ['TYPE']] };
    const replies = await runCommands(connect, { ...caller, credentials }, request, realClock);
    expect(replies).toEqual(['GET', 'TYPE']);
    expect(seen).toEqual([
      ['HELLO', '2', 'AUTH', 'ada', 'secret', 'SETNAME', 'kiwi-console'],
      ['SELECT', '3'],
      ['GET', '\xff'],
      ['TYPE'],
    ]);
  });

  test('runs nothing if the login fails', async () => {
    const seen: string[][] = [];
    const connect = server(() => '-WRONGPASS no\r\n', seen);
    const commands = [
      ['GET', 'a'],
      ['DEL', 'a'],
    ];
    const replies = await runCommands(connect, caller, { database: 0, commands }, realClock);
    expect(replies).toEqual([{ error: 'WRONGPASS no' }, { error: 'WRONGPASS no' }]);
    expect(seen).toHaveLength(1);
  });

  const after = (reply: string) => (args: readonly string[]) =>
    args[0] === 'HELLO' ? '+OK\r\n' : reply;
  const one = { database: 0, commands: [['BLPOP', 'a', '0']] };

  test('gives up a command that waits too long', async () => {
    const replies = await runCommands(server(after('')), caller, one, realClock, 20);
    expect(replies).toEqual([{ error: expect.stringContaining('no reply after 0.02 s') }]);
  });

  test('gives up if the server closes the connection', async () => {
    const connect: Connect = (client) => ({ send: () => client.closed(), destroy: ignore });
    const replies = await runCommands(connect, caller, one, realClock);
    expect(replies).toEqual([
      { error: 'ERR The node closed the connection. The command may have run.' },
    ]);
  });

  test('drops a reply that no page can show', async () => {
    const connect: Connect = (client) => ({
      send: () => client.received(Buffer.alloc(17 * 1024 * 1024, '+')),
      destroy: ignore,
    });
    const replies = await runCommands(connect, caller, one, realClock);
    expect(replies).toEqual([{ error: expect.stringContaining('longer than 16 MiB') }]);
  });
});
