import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryNodes } from '../testing/memory-nodes.ts';
import type { MemoryServer } from '../testing/memory-server.ts';

let nodes: MemoryNodes;
let admin: RespClient;
let client: RespClient;

async function ask(on: RespClient, call: string): Promise<unknown> {
  const reply = await on.command(...call.split(' '));
  return reply.type === 'error' ? reply.line : plainReply(reply);
}

/** In RESP3, the confirmation is a push. */
async function confirmed(call: string): Promise<void> {
  client.send(...call.split(' '));
  expect((await client.receive()).type).toBe('push');
}

async function changeUsers(call: string): Promise<void> {
  await ask(admin, call);
  await nodes.settle();
}

beforeEach(async () => {
  nodes = await MemoryNodes.start();
  const [first, second] = nodes.servers as [MemoryServer, MemoryServer];
  admin = await first.connect();
  client = await second.connect();
  await changeUsers('ACL SETUSER u1 on >p +@all &secret &other');
  await changeUsers('ACL SETUSER u2 on >p +@all &open');
  await ask(client, 'HELLO 3 AUTH u1 p');
});

afterEach(async () => {
  await Promise.all([admin.close(), client.close()]);
  await nodes.stop();
});

describe.each(['', 'P', 'S'])('%sSUBSCRIBE before a change of user', (prefix) => {
  beforeEach(async () => {
    await confirmed(`${prefix}SUBSCRIBE secret`);
    expect(await ask(client, 'AUTH u2 p')).toBe('OK');
  });

  it.each(['ACL DELUSER u1', 'ACL SETUSER u1 resetchannels &other'])(
    'ends with %s at another node',
    async (call) => {
      await changeUsers(call);
      await client.closed;
    },
  );

  it('ends after further changes of user', async () => {
    await ask(client, 'HELLO 3 AUTH default x');
    await changeUsers('ACL DELUSER u2');
    expect(await ask(client, 'PING')).toBe('PONG');
    await changeUsers('ACL DELUSER u1');
    await client.closed;
  });

  it('stays while its user keeps the channel', async () => {
    await confirmed(`${prefix}SUBSCRIBE open`);
    await changeUsers('ACL SETUSER u1 resetchannels &secret');
    expect(await ask(client, 'PING')).toBe('PONG');
  });

  it('has no effect once it has ended', async () => {
    await confirmed(`${prefix}UNSUBSCRIBE secret`);
    await changeUsers('ACL SETUSER u2 &secret');
    await confirmed(`${prefix}SUBSCRIBE secret`);
    await changeUsers('ACL DELUSER u1');
    expect(await ask(client, 'PING')).toBe('PONG');
  });
});

it('a transaction that changes its user subscribes with the rights of the new one', async () => {
  for (const call of ['MULTI', 'AUTH u2 p', 'SUBSCRIBE secret']) await ask(client, call);
  await ask(client, 'EXEC');
  expect(await ask(admin, 'PUBSUB NUMSUB secret')).toEqual(['secret', 0]);
});

describe('MONITOR before a change of user', () => {
  beforeEach(async () => {
    await ask(client, 'MONITOR');
    expect(await ask(client, 'AUTH u2 p')).toBe('OK');
  });

  it('ends when its user is deleted', async () => {
    await changeUsers('ACL DELUSER u1');
    await client.closed;
  });

  it('has no effect after RESET', async () => {
    client.send('RESET');
    while (plainReply(await client.receive()) !== 'RESET');
    await changeUsers('ACL DELUSER u1');
    expect(await ask(client, 'PING')).toBe('PONG');
  });
});
