import { readFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ErrorReply, RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import type { Reply } from '@kiwi/resp-protocol/testing';
import { KiwiCluster, secretFlag } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

const password = 'correct horse battery staple';

/** A reply as plain values, errors as their lines. */
function textOf(reply: Reply): unknown {
  const plain = plainReply(reply);
  return plain instanceof ErrorReply ? plain.line : plain;
}

/** What alice gets on a node: her login, a key that she may read, and one that she may not. */
async function asAlice({ port }: KiwiProcess): Promise<unknown[]> {
  const client = await RespClient.connect({ port });
  const replies = await client.pipeline([
    ['AUTH', 'alice', password],
    ['GET', 'open:1'],
    ['GET', 'closed:1'],
    ['EVAL', "return redis.pcall('set', 'open:1', 'x')", '0'],
  ]);
  await client.close();
  return replies.map(textOf);
}

const permitted = [
  'OK',
  'one',
  'NOPERM No permissions to access a key',
  "ERR ACL failure in script: User alice has no permissions to run the 'set' command",
];

async function ask({ port }: KiwiProcess, ...command: readonly string[]): Promise<unknown> {
  const client = await RespClient.connect({ port });
  const reply = textOf(await client.command(...command));
  await client.close();
  return reply;
}

/** All files below a directory. */
async function filesIn(directory: string): Promise<Buffer[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  return Promise.all(files.map((file) => readFile(join(file.parentPath, file.name))));
}

describe('users of a cluster', () => {
  let cluster: KiwiCluster;
  beforeAll(async () => {
    cluster = await KiwiCluster.start(3, [secretFlag]);
  });
  afterAll(() => cluster.destroy());

  it('can log in on every node as soon as one has confirmed them', async () => {
    await ask(cluster.node(0), 'MSET', 'open:1', 'one', 'closed:1', 'two');
    const rules = ['on', `>${password}`, '~open:*', '+@read', '+eval'];
    expect(await ask(cluster.node(0), 'ACL', 'SETUSER', 'alice', ...rules)).toBe('OK');
    for (const node of [...cluster.nodes].reverse()) expect(await asAlice(node)).toEqual(permitted);
  });

  it('survive the loss of the leader, and are there when it returns', async () => {
    const leader = await cluster.leader();
    await leader.kill();
    const followers = await cluster.followers();
    for (const node of followers) expect(await asAlice(node)).toEqual(permitted);
    await ask(followers[0] as KiwiProcess, 'ACL', 'SETUSER', 'bob', 'on', '>b', '+acl|whoami');
    await leader.start();
    expect(await asAlice(leader)).toEqual(permitted);
    expect(await ask(leader, 'ACL', 'USERS')).toEqual(['alice', 'bob', 'default']);
  });

  it('survive a restart of all nodes from their checkpoints and logs', async () => {
    for (const node of cluster.nodes) expect(await ask(node, 'SAVE')).toBe('OK');
    await ask(cluster.node(1), 'ACL', 'DELUSER', 'bob');
    await ask(cluster.node(1), 'ACL', 'SETUSER', 'default', '>secret');
    await cluster.kill();
    await cluster.launch();
    for (const node of cluster.nodes) {
      expect(await asAlice(node)).toEqual(permitted);
      expect(await ask(node, 'GET', 'open:1')).toBe('NOAUTH Authentication required.');
      expect(await ask(node, 'AUTH', 'bob', 'b')).toMatch(/^WRONGPASS/);
    }
  });

  it('have no passwords in the data directory', async () => {
    const files = await filesIn(cluster.directory);
    const have = (text: string) => files.some((file) => file.includes(text));
    expect(have('alice')).toBe(true);
    expect(have(password)).toBe(false);
  });
});
