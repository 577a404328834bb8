import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { OracleServer, randomWrites } from '@kiwi/redis-oracle';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { ask, KiwiCluster, serverProgram, startChild, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';

const describeWithRedis = needs(describe, 'redis-server-7.2');

describeWithRedis('an import', () => {
  let folder: string;
  let cluster: KiwiCluster;
  let kiwi: KiwiProcess;
  let redis: OracleServer;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kiwi-migration-'));
    cluster = await KiwiCluster.start(1, ['--enable-debug-command=yes']);
    kiwi = cluster.node(0);
    const options = { dir: folder, 'enable-debug-command': 'yes' };
    redis = await OracleServer.start(options);
  });
  beforeEach(async () => {
    for (const server of [kiwi, redis]) await ask(server, 'FLUSHALL');
  });
  afterAll(async () => {
    await Promise.all([cluster.destroy(), redis.stop()]);
    await rm(folder, { recursive: true });
  });

  function startImport(...args: string[]) {
    const command = [serverProgram, 'import', `--address=127.0.0.1:${kiwi.port}`, ...args];
    const child = startChild(process.execPath, command, {
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => (output += text));
    const ended = once(child, 'close').then(([code]) => ({ code: code as number, output }));
    return {
      ended,
      prints: (text: string) =>
        waitUntil(
          () => output,
          () => output.includes(text),
        ),
      interrupt() {
        child.kill('SIGINT');
        return ended;
      },
    };
  }

  async function follow() {
    const running = startImport(`redis://127.0.0.1:${redis.port}`, '--follow');
    await running.prints('following');
    return running;
  }

  const expectSame = async (...command: string[]) =>
    expect(await ask(kiwi, ...command)).toEqual(await ask(redis, ...command));

  /** Leaves no deadlines, because nothing may expire while the data are compared. */
  async function writeRandomly(seed: number): Promise<void> {
    const client = await RespClient.connect({ port: redis.port });
    const writes = randomWrites(seed, 600).filter(
      ({ args }) => !/^(?:b[lrz]|flush|swapdb)/i.test(args[0] ?? ''),
    );
    for (const { db, args } of writes) await client.pipeline([['SELECT', String(db)], args]);
    const persist = `for db = 0, 15 do redis.call('SELECT', db)
      for _, key in ipairs(redis.call('KEYS', '*')) do redis.call('PERSIST', key) end end`;
    await client.command('EVAL', persist, '0');
    await client.close();
  }

  it('of a file resumes where it was interrupted, and nowhere else', async () => {
    await ask(redis, 'DEBUG', 'POPULATE', '5000');
    await ask(redis, 'SAVE');
    const file = join(folder, 'dump.rdb');
    const first = startImport(file, '--rate=100');
    await first.prints('position');
    const [, position] = /--resume (\d+)/.exec((await first.interrupt()).output) ?? [];
    const left = 5000 - Number(await ask(kiwi, 'DBSIZE'));
    expect(await startImport(file, `--resume=${Number(position) + 1}`).ended).toEqual({
      code: 1,
      output: expect.stringContaining('has no key at this position'),
    });
    expect(await startImport(file, `--resume=${position}`).ended).toEqual({
      code: 0,
      output: expect.stringContaining(`Imported ${left} keys`),
    });
    await expectSame('DEBUG', 'DIGEST');
  });

  it('follows random writes, consumer groups and functions until it is told to finish', async () => {
    await writeRandomly(1);
    await ask(redis, 'XADD', 'jobs', '1-1', 'a', 'b');
    await ask(redis, 'SET', 'doomed', 'v');
    const [running] = await Promise.all([follow(), writeRandomly(2)]);
    await ask(redis, 'DEL', 'doomed');
    await waitUntil(
      'the deletion arrives',
      async () => (await ask(kiwi, 'GET', 'doomed')) === null,
    );
    await ask(redis, 'XGROUP', 'CREATE', 'jobs', 'workers', '0');
    await ask(redis, 'XREADGROUP', 'GROUP', 'workers', 'one', 'STREAMS', 'jobs', '>');
    await ask(
      redis,
      'FUNCTION',
      'LOAD',
      "#!lua name=late\nredis.register_function('seven', function() return 7 end)",
    );
    await writeRandomly(3);
    expect(await running.interrupt()).toEqual({
      code: 0,
      output: expect.stringContaining('Imported'),
    });
    await expectSame('DEBUG', 'DIGEST');
    await expectSame('XPENDING', 'jobs', 'workers');
    expect(await ask(kiwi, 'FCALL', 'seven', '0')).toBe(7);
  });

  it('does not call a copy complete after SWAPDB', async () => {
    await ask(redis, 'SET', 'key', 'v');
    const running = await follow();
    await ask(redis, 'SWAPDB', '0', '1');
    await running.interrupt();
    expect(await running.ended).toEqual({ code: 1, output: expect.stringContaining('SWAPDB') });
  });

  it.each([
    ['FLUSHALL', 'it was flushed'],
    ['CLIENT KILL TYPE normal', 'The import is incomplete'],
  ])('cannot follow %s, and says so', async (command, message) => {
    await ask(redis, 'SET', 'key', 'v');
    const running = await follow();
    await ask(redis, ...command.split(' '));
    expect(await running.ended).toEqual({ code: 1, output: expect.stringContaining(message) });
  });
});
