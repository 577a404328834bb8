import { afterEach, beforeEach, expect, it } from '@jest/globals';
import type { Users } from '@kiwi/access-control';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

let shards: MemoryShards;
let admin: RespClient;
let client: RespClient;
let permitted: string[];

const ask = async (...call: string[]) => plainReply(await client.command(...call));

beforeEach(async () => {
  shards = await MemoryShards.start(2, { settings: { notifyKeyspaceEvents: 'E$' } }, [1]);
  // The clients are in the second process, so the pinned database is behind a proxy.
  admin = await shards.server(1).connect();
  client = await shards.server(1).connect();
  permitted = [0, 1].map((shard) => shards.keyOf(shard, 'app:')).sort();
  const secret = [0, 1].map((shard) => shards.keyOf(shard, 'secret:'));
  for (const key of [...permitted, ...secret]) await admin.command('SET', key, 'v');
  const { context } = shards.server(1).redis;
  const users = context.shards?.users.copy as Users;
  users.set(users.changed('u', ['on', 'nopass', '+@all', '&*', '~app:*'], null));
  expect(await ask('AUTH', 'u', 'x')).toBe('OK');
});

afterEach(async () => {
  await Promise.all([admin.close(), client.close()]);
  await shards.stop();
});

async function expectOnlyPermitted(): Promise<void> {
  expect(((await ask('KEYS', '*')) as string[]).sort()).toEqual(permitted);
  const [, page] = (await ask('SCAN', '0', 'COUNT', '100')) as [string, string[]];
  expect(page.sort()).toEqual(permitted);
  for (let i = 0; i < 20; i++) expect(permitted).toContain(await ask('RANDOMKEY'));
}

it('listings name only the permitted keys of all shards, also after slots have moved', async () => {
  await expectOnlyPermitted();
  const moving = shards.move(shards.keyOf(0, 'secret:'), 0, 1);
  while ((await moving.next()).done !== true);
  await expectOnlyPermitted();
});

it('so does a transaction whose reply the members of another machine keep', async () => {
  shards.areRemote = true;
  await admin.pipeline([
    ['SELECT', '1'],
    ['SET', 'secret:1', 'v'],
  ]);
  const { receipts } = shards.coordinator(0).stateMachine;
  const calls = [
    ['SELECT', '1'],
    ['MULTI'],
    ['SET', 'app:1', 'v'],
    ['KEYS', '*'],
    ['RANDOMKEY'],
    ['EXEC'],
  ];
  const replies = await client.pipeline(calls);
  expect(replies.map(plainReply).at(-1)).toEqual(['OK', ['app:1'], 'app:1']);
  expect(receipts.serial).toBeGreaterThan(0);
});

it('a notification from another shard arrives only for a permitted key', async () => {
  await client.command('SUBSCRIBE', '__keyevent@0__:set');
  for (const prefix of ['secret:', 'app:'])
    await admin.command('SET', shards.keyOf(0, prefix), 'w');
  expect(plainReply(await client.receive())).toEqual([
    'message',
    '__keyevent@0__:set',
    shards.keyOf(0, 'app:'),
  ]);
});
