import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import {
  ask,
  KiwiCluster,
  runProgram,
  secretFlag,
  serverProgram,
  sleep,
  waitUntil,
} from '@kiwi/test-cluster';
import { inSoak } from '@kiwi/test-needs';

let cluster: KiwiCluster;
let folder: string;
const clients: RespClient[] = [];

const fileOf = (id: number) => join(folder, `${id}.conf`);

/** Starts nodes of which the first ones have a file with this text. */
async function start(nodes: number, files: number, text: string, ...flags: string[]) {
  folder = mkdtempSync(join(tmpdir(), 'kiwi-settings-'));
  const ids = Array.from({ length: files }, (_, i) => i + 1);
  for (const id of ids) writeFileSync(fileOf(id), text);
  const own = Object.fromEntries(ids.map((id) => [id, [`--config=${fileOf(id)}`]]));
  cluster = await KiwiCluster.prepared(nodes, flags, own);
  await cluster.launch();
}

async function connect(index: number): Promise<RespClient> {
  clients.push(await RespClient.connect({ port: cluster.node(index).port }));
  return clients.at(-1) as RespClient;
}

const run = (index: number, line: string) => ask(cluster.node(index), ...line.split(' '));

async function kiwi(command: string): Promise<string> {
  const args = [serverProgram, command, `--address=127.0.0.1:${cluster.node(0).port}`];
  return (await runProgram(process.execPath, args)).output;
}

async function restart(): Promise<void> {
  await Promise.all(cluster.nodes.map((node) => node.stop()));
  await cluster.launch();
}

/** The passwords that a node accepts. It is open if it accepts all of them. */
async function passwordsAt(index: number): Promise<string> {
  const client = await connect(index);
  const valid = [];
  for (const password of ['word', 'new', 'third', 'edited']) {
    if (plainReply(await client.command('AUTH', 'default', password)) === 'OK')
      valid.push(password);
  }
  return valid.join(' ');
}

async function expectPassword(password: string): Promise<void> {
  for (const index of [0, 1, 2]) expect(await passwordsAt(index)).toBe(password);
}

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  await cluster.destroy();
  rmSync(folder, { recursive: true });
});

it('an edited file beats an older CONFIG SET, and a rewritten one is no edit', async () => {
  await start(1, 1, 'maxmemory-policy noeviction\n');
  const policy = () => run(0, 'CONFIG GET maxmemory-policy');
  await run(0, 'CONFIG SET maxmemory-policy allkeys-lru maxmemory 20mb');
  expect(await kiwi('doctor')).toContain('maxmemory-policy is "allkeys-lru", but configured as');
  expect(await run(0, 'CONFIG REWRITE')).toBe('OK');
  expect(await kiwi('doctor')).not.toContain('configured as');
  await run(0, 'CONFIG SET maxmemory-policy allkeys-lfu');
  await restart();
  expect(await policy()).toEqual(['maxmemory-policy', 'allkeys-lfu']);

  writeFileSync(fileOf(1), 'maxmemory 0\nmaxmemory-policy noeviction\n');
  await restart();
  const writes = Array.from({ length: 40_000 }, (_, i) => ['SET', `key${i}`, 'x'.repeat(1000)]);
  await (await connect(0)).pipeline(writes);
  expect([await run(0, 'DBSIZE'), await policy()]).toEqual([
    40_000,
    ['maxmemory-policy', 'noeviction'],
  ]);
});

it.each([1, 2])(
  'CONFIG REWRITE reaches or names each node, and the latest password holds, with %i shards',
  async (shards) => {
    await start(3, 2, '# mine\n', `--shards=${shards}`, secretFlag);
    const client = await connect(0);
    await client.command('CONFIG', 'SET', 'requirepass', 'word', 'timeout', '500');
    expect(plainReply(await client.command('CONFIG', 'REWRITE'))).toEqual({
      line: expect.stringMatching(/^INDETERMINATE .* node 3 \(.*without a config file\)\. The/),
    });
    for (const id of [1, 2]) {
      expect(readFileSync(fileOf(id), 'utf8')).toMatch(
        /(?=.*requirepass\W+word)(?=.*timeout\W+500)/s,
      );
    }
    await cluster.node(2).stop();
    await cluster.node(2).start();
    await expectPassword('word');

    await client.command('ACL', 'SETUSER', 'default', 'resetpass', '>new');
    await expectPassword('new');
    await client.command('CONFIG', 'SET', 'requirepass', 'third');
    await expectPassword('third');
    if (shards > 1 && inSoak(false, true)) return;

    // Node 1 starts with a revoked password in its file, and node 2 with an edited one.
    await cluster.node(0).stop();
    await cluster.node(0).start();
    await expectPassword('third');
    writeFileSync(fileOf(2), 'requirepass edited\n');
    await cluster.node(1).stop();
    await cluster.node(1).start();
    await waitUntil('the edit is logged', async () => (await passwordsAt(2)) === 'edited');
    await expectPassword('edited');
  },
);

it('doctor and status name a cluster that refuses writes at maxmemory', async () => {
  await start(3, 0, '');
  await ask(cluster.node(0), 'SET', 'large', 'x'.repeat(5_000_000));
  await run(0, 'CONFIG SET maxmemory 2mb');
  await waitUntil('writes fail', async () => (await run(1, 'SET a b')) !== 'OK');
  expect(await kiwi('doctor')).toMatch(/CRITICAL: Member \d is out of maxmemory: data \d MiB/);
  expect(await kiwi('status')).toMatch(/memory full.*is out of maxmemory/s);
});

it('a subscriber gets every message through a stall, and beyond the buffer all or a closed connection', async () => {
  await start(3, 0, '', '--enable-debug-command=local');
  const leader = cluster.nodes.indexOf(await cluster.leader());
  const publisher = await connect(leader);
  const subscriber = await connect((leader + 1) % 3);
  const stalled = cluster.node((leader + 1) % 3);
  await publisher.command('CONFIG', 'SET', 'client-output-buffer-limit', 'pubsub 1gb 0 0');
  await subscriber.command('SUBSCRIBE', 'news');
  const publish = async (count: number, bytes: number, gapMs: number) => {
    for (let i = 0; i < count; i++, await sleep(gapMs))
      await publisher.command('PUBLISH', 'news', String(i).padEnd(bytes));
  };
  const expectAll = async (count: number) => {
    for (let i = 0; i < count; i++)
      expect(Number((plainReply(await subscriber.receive()) as string[])[2])).toBe(i);
  };
  await Promise.all([ask(stalled, 'DEBUG', 'SLEEP', '7'), publish(100, 0, 80)]);
  await expectAll(100);
  stalled.signal('SIGSTOP');
  await publish(150, 2 ** 20, 0);
  stalled.signal('SIGCONT');
  await expectAll(150).catch(async (error: Error) => {
    expect(error.message).toBe('the connection is closed');
    expect(await ask(stalled, 'INFO', 'stats')).toContain('kiwi_pubsub_gap_disconnections:1\r');
  });
});
