import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { OracleServer, randomWrites } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { KiwiCluster, runProgram, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';

const itWithRedis = needs(it, 'redis-server-7.2');
const itWithCli = needs(it, 'redis-cli', 'redis-check-rdb');

let cluster: KiwiCluster;

beforeAll(async () => {
  cluster = await KiwiCluster.start(3, ['--enable-debug-command=yes']);
});
afterAll(() => cluster.destroy());

async function ask(client: RespClient, ...args: string[]): Promise<unknown> {
  return plainReply(await client.command(...args));
}

/** Commands whose effects depend on time and chance, alone, in a transaction and in a script. */
async function writeAll(kiwi: RespClient, seed: number): Promise<void> {
  const writes = randomWrites(seed, 200).filter(({ args }) => !/^b/i.test(args[0] as string));
  await kiwi.pipeline(writes.flatMap(({ db, args }) => [['SELECT', String(db)], args]));
  const script = `redis.call('SADD', KEYS[1], 'a', 'b', 'c', 'd')
    redis.call('SPOP', KEYS[1], 2)
    return redis.call('XADD', KEYS[2], '*', 'time', redis.call('TIME')[2])`;
  await kiwi.pipeline([
    ['SELECT', '0'],
    ['SET', `brief:${seed}`, 'v', 'PX', '50'],
    ['SET', `long:${seed}`, 'v', 'EX', '1000'],
    ['EVAL', script, '2', `set:${seed}`, `stream:${seed}`],
    ['MULTI'],
    ['INCRBYFLOAT', 'sum', '0.1'],
    ['EXPIRE', 'sum', '500'],
    ['SPOP', `set:${seed}`],
    ['EXEC'],
  ]);
}

/** Waits until the replica has the same data and deadlines. */
async function expectSameData(kiwi: RespClient, redis: RespClient): Promise<void> {
  const state = async (client: RespClient) => [
    await ask(client, 'DEBUG', 'DIGEST'),
    await ask(client, 'PEXPIRETIME', 'sum'),
  ];
  const areSame = async () => `${await state(kiwi)}` === `${await state(redis)}`;
  await waitUntil('the replica has the data of Kiwi', areSame);
}

itWithRedis(
  'a Redis replica follows any node, and continues at another one when it loses its node',
  async () => {
    const server = await OracleServer.start({ 'enable-debug-command': 'yes' });
    const redis = await RespClient.connect({ port: server.port });
    const [first, second, third] = cluster.nodes as [KiwiProcess, KiwiProcess, KiwiProcess];
    const kiwi = await RespClient.connect({ port: third.port });
    await writeAll(kiwi, 1);
    await ask(redis, 'REPLICAOF', '127.0.0.1', String(first.port));
    await writeAll(kiwi, 2);
    await expectSameData(kiwi, redis);
    expect(first.output).toContain('full_sync');

    await first.kill();
    await writeAll(kiwi, 3);
    await ask(redis, 'REPLICAOF', '127.0.0.1', String(second.port));
    await writeAll(kiwi, 4);
    await expectSameData(kiwi, redis);
    expect(second.output).toContain('replica_continues');

    // This node has the stream from its log.
    first.launch();
    await first.ready();
    await ask(redis, 'REPLICAOF', '127.0.0.1', String(first.port));
    await writeAll(kiwi, 5);
    await expectSameData(kiwi, redis);
    expect(first.output.match(/full_sync/g)).toHaveLength(1);
    await Promise.all([kiwi.close(), redis.close()]);
    await server.stop();
  },
);

itWithCli('redis-cli --rdb writes all data to a file', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'kiwi-migration-'));
  const [, , node] = cluster.nodes as [KiwiProcess, KiwiProcess, KiwiProcess];
  const kiwi = await RespClient.connect({ port: node.port });
  await ask(kiwi, 'SET', 'greeting', 'hello');
  const keys = (await ask(kiwi, 'DBSIZE')) as number;
  const file = join(folder, 'dump.rdb');
  const { code } = await runProgram('redis-cli', ['-p', String(node.port), '--rdb', file]);
  expect(code).toBe(0);
  const { output } = await runProgram('redis-check-rdb', [file]);
  expect(Number(/(\d+) keys read/.exec(output)?.[1])).toBeGreaterThanOrEqual(keys);
  await kiwi.close();
  await rm(folder, { recursive: true });
});
