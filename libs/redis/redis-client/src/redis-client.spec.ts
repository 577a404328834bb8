import { createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { ReplyDecoder } from '@kiwi/resp-protocol';
import { afterEach, describe, expect, it } from '@jest/globals';
import { needsPassword } from './connect.ts';
import { RedisClient } from './redis-client.ts';
import { parseServerAddress } from './server-address.ts';
import type { ServerAddress } from './server-address.ts';

let server: Server;
let received: string[];

afterEach(() => new Promise((resolve) => server.close(resolve)));

/** Starts a server with these replies by command name. Any other command ends the connection. */
async function serve(replies: Record<string, string>, login = ''): Promise<ServerAddress> {
  received = [];
  server = createServer((socket) => {
    const requests = new ReplyDecoder();
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => {
      requests.feed(chunk);
      for (let next = requests.next(); next?.type === 'array'; next = requests.next()) {
        const args = next.items.map((item) => (item.type === 'bulk' ? item.value : ''));
        received.push(args.join(' '));
        const reply = { AUTH: '+OK', PING: '+PONG', ...replies }[args[0] ?? ''];
        if (reply === undefined) socket.end();
        else socket.write(`${reply}\r\n`, 'latin1');
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return parseServerAddress(`redis://${login}127.0.0.1:${(server.address() as AddressInfo).port}`);
}

describe('Logging in', () => {
  const withoutPassword = '-ERR AUTH <password> called without any password configured';

  it.each<[string, string, Record<string, string>, string[]]>([
    ['without a password', '', {}, ['PING']],
    ['with a password in UTF-8', 'ann:%C3%A4@', {}, ['AUTH ann \xc3\xa4', 'PING']],
    ['as a user who has no password', 'ann@', {}, ['AUTH ann ', 'PING']],
    ['with a needless password', ':x@', { AUTH: withoutPassword }, ['AUTH x', 'PING']],
    ['as a user who may not PING', 'ann:x@', { PING: '-NOPERM no' }, ['AUTH ann x', 'PING']],
  ])('works %s', async (_, login, replies, expected) => {
    (await RedisClient.connect(await serve(replies, login))).close();
    expect(received).toEqual(expected);
  });

  it.each<[string, Record<string, string>, string, boolean]>([
    [':x@', { AUTH: '-WRONGPASS no' }, 'it refused the password: WRONGPASS no', false],
    ['', { PING: '-NOAUTH no' }, 'it needs a password', true],
    ['ann@', { AUTH: '-WRONGPASS no', PING: '-NOAUTH no' }, 'it needs a password', true],
    ['', { PING: '-LOADING wait' }, 'it cannot be used: LOADING wait', false],
  ])('as "%s" fails after %j', async (login, replies, message, isPasswordNeeded) => {
    const address = await serve(replies, login);
    await expect(RedisClient.connect(address)).rejects.toThrow(`:${address.port}: ${message}`);
    expect(await needsPassword(address)).toBe(isPasswordNeeded);
  });

  it('refuses an address with a database, which it would not select', async () => {
    const address = { ...(await serve({})), path: '/5' };
    await expect(RedisClient.connect(address)).rejects.toThrow('Remove /5.');
  });
});

describe('A client', () => {
  it('gives each command its reply', async () => {
    const large = '\xff\r\n'.repeat(100_000);
    const DUMP = `$${large.length}\r\n${large}`;
    const replies = { DUMP, GET: '$-1', ECHO: '$0\r\n', PTTL: ':-1', SET: '-OOM full' };
    const client = await RedisClient.connect(await serve(replies));
    const [dump, ...others] = await Promise.all([
      client.bytes('DUMP'),
      client.bytes('GET'),
      client.bytes('ECHO'),
      client.call('SET').catch((error: Error) => error.message),
      client.call('PTTL'),
    ]);
    client.close();
    expect(dump?.toString('latin1')).toBe(large);
    expect(others).toEqual([
      null,
      Buffer.alloc(0),
      expect.stringMatching(/refused SET: OOM full$/),
      { type: 'integer', value: -1 },
    ]);
  });

  it('fails waiting and later commands when the connection is lost', async () => {
    const client = await RedisClient.connect(await serve({}));
    await expect(client.call('QUIT')).rejects.toThrow('was lost');
    await expect(client.call('PING')).rejects.toThrow('was lost');
  });
});
