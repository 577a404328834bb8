import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { OracleServer, randomWrites } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { KiwiCluster } from '../harness/kiwi-cluster.ts';
import { runProgram } from '../harness/run-program.ts';
import type { ProgramResult } from '../harness/run-program.ts';
import { serverProgram } from '../harness/server-program.ts';

const itWithRedis = needs(it, 'redis-server-7.2');

let folder: string;
let cluster: KiwiCluster;
let kiwi: RespClient;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-migration-'));
  cluster = await KiwiCluster.start(1, ['--enable-debug-command=yes']);
  kiwi = await RespClient.connect({ port: cluster.node(0).port });
}, 60_000);
beforeEach(() => kiwi.command('FLUSHALL'));
afterAll(async () => {
  await kiwi.close();
  await cluster.destroy();
  await rm(folder, { recursive: true, force: true });
});

/** Runs a command of kiwi-server for this node. */
function run(command: string, subject: string, ...options: string[]): Promise<ProgramResult> {
  const address = `127.0.0.1:${cluster.node(0).port}`;
  return runProgram('node', [serverProgram, command, subject, '--address', address, ...options]);
}

async function digestOf(client: RespClient): Promise<unknown> {
  return plainReply(await client.command('DEBUG', 'DIGEST'));
}

itWithRedis(
  'data move from Redis to Kiwi by file, directory and connection, and back',
  async () => {
    const options = { dir: folder, appendonly: 'yes', 'enable-debug-command': 'yes' };
    const server = await OracleServer.start(options);
    const redis = await RespClient.connect({ port: server.port });
    for (const { args } of randomWrites(7, 1500)) await redis.command(...args);
    const fields = Array.from({ length: 3000 }, (_, i) => [`field:${i}`, `value:${i}`]).flat();
    await redis.command('HSET', 'large', ...fields);
    await redis.command('SET', 'long', 'x'.repeat(2_000_000));
    // Nothing may expire while the data are compared.
    for (const key of plainReply(await redis.command('KEYS', '*')) as string[]) {
      await redis.command('PERSIST', key);
    }
    await redis.command('PEXPIREAT', 'long', '4102444800000');
    await redis.command('SAVE');
    const digest = await digestOf(redis);

    for (const source of [join(folder, 'dump.rdb'), folder, `redis://127.0.0.1:${server.port}`]) {
      await kiwi.command('FLUSHALL');
      expect(await run('import', source)).toMatchObject({ code: 0 });
      expect(await digestOf(kiwi)).toBe(digest);
    }
    const again = await run('import', join(folder, 'dump.rdb'));
    expect(again.code).toBe(1);
    expect(again.output).toContain('the key exists; --replace overwrites');
    expect(await run('import', join(folder, 'dump.rdb'), '--replace')).toMatchObject({ code: 0 });
    await redis.close();
    await server.stop();

    const back = await mkdtemp(join(tmpdir(), 'kiwi-migration-'));
    expect(await run('export', join(back, 'dump.rdb'))).toMatchObject({ code: 0 });
    const restarted = await OracleServer.start({ dir: back, 'enable-debug-command': 'yes' });
    const reader = await RespClient.connect({ port: restarted.port });
    expect(await digestOf(reader)).toBe(digest);
    await reader.close();
    await restarted.stop();
    await rm(back, { recursive: true });
  },
  120_000,
);

it('an append-only file is replayed up to its last complete transaction', async () => {
  const frames = [
    'SELECT 0',
    'SET counter 5',
    'MULTI',
    'INCR counter',
    'RPUSH list a b',
    'EXEC',
    'SET gone x PXAT 1000',
    'MULTI',
    'DEL counter',
  ].map((line) => {
    const args = line.split(' ').map((arg) => `$${arg.length}\r\n${arg}\r\n`);
    return `*${args.length}\r\n${args.join('')}`;
  });
  const file = join(folder, 'old.aof');
  await writeFile(file, `#TS:1700000000\r\n${frames.join('')}*2\r\n$3\r\nDE`);
  await kiwi.command('SET', 'other', 'stays');
  const { code, output } = await run('import', file);
  expect({ code, output }).toMatchObject({
    code: 0,
    output: expect.stringMatching(/^Imported 2 keys .*\nLeft out 1 keys that have expired/),
  });
  expect(plainReply(await kiwi.command('MGET', 'counter', 'gone', 'other'))).toEqual([
    ...['6', null, 'stays'],
  ]);
}, 30_000);

it.each([
  ['nothing.rdb', null, 'nothing.rdb: no such file or directory'],
  ['text.rdb', 'hello world', 'This is not an RDB file'],
  ['bad.aof', '*1\r\n$7\r\nNOTHING\r\n', 'at byte 0: the command NOTHING is unknown here'],
])(
  '%s is refused with its fault',
  async (name, content, message) => {
    const file = join(folder, name);
    if (content !== null) await writeFile(file, content);
    const { code, output } = await run('import', file);
    expect(code).toBe(1);
    expect(output).toContain(message);
    expect(plainReply(await kiwi.command('DBSIZE'))).toBe(0);
  },
  30_000,
);
