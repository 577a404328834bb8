import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../testing/memory-server.ts';
import { until } from '../testing/until.ts';

let server: MemoryServer;
let client: RespClient;

beforeEach(async () => {
  server = await MemoryServer.start();
  client = await server.connect();
  await until(() => server.redis.context.keyspace.revision >= revision.seventh);
});
afterEach(async () => {
  await client.close();
  await server.stop();
});

async function last(...lines: string[]): Promise<unknown> {
  const replies = await client.pipeline(lines.map((line) => line.split(' ')));
  return replies.map((reply) => (reply.type === 'error' ? reply.line : plainReply(reply))).at(-1);
}

it('a user cannot compare a key that it may not read', async () => {
  await last('SET secret 1', 'ACL SETUSER u on nopass +multi +exec +incr ~n %W~secret', 'AUTH u x');
  expect(await last('MULTI', 'INCR n', 'EXEC NX n IFEQ secret 1')).toMatch(/^EXECABORT .*NOPERM/);
  expect(await last('MULTI', 'INCR n', 'EXEC NX n')).toEqual([1]);
});

it('conditions need a transaction, have a limit, and cannot be sent in their logged form', async () => {
  expect(await last('EXEC NX n')).toBe('ERR EXEC without MULTI');
  expect(await last('MULTI', `EXEC IFEQ n ${'v'.repeat(2 ** 20)}`)).toMatch(/may take 1 MiB/);
  expect(await last('MULTI', 'execif NX n x')).toMatch(/^ERR unknown command/);
});

it('a transaction that waits for CLIENT PAUSE checks its conditions afterwards, and once', async () => {
  await last('SET lock me PX 30', 'CLIENT PAUSE 60 WRITE');
  expect(await last('MULTI', 'INCR n', 'EXEC NX lock')).toEqual([1]);
});

it('INFO counts the clients that watch keys', async () => {
  expect(await last('WATCH a b', 'INFO clients')).toContain('watching_clients:1\r');
  expect(await last('UNWATCH', 'INFO clients')).toContain('watching_clients:0\r');
});
