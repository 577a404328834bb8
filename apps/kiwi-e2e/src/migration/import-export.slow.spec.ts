import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { newestRedis, OracleServer, randomWrites } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { ask, KiwiCluster, runProgram, serverProgram } from '@kiwi/test-cluster';
import type { ProgramResult } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';

const itWithRedis = needs(it, 'redis-server-7.2');

let folder: string;
let cluster: KiwiCluster;
let kiwi: RespClient;

beforeAll(async () => {
  cluster = await KiwiCluster.start(1, ['--enable-debug-command=yes']);
  kiwi = await RespClient.connect({ port: cluster.node(0).port });
});
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-migration-'));
  await kiwi.command('FLUSHALL');
});
afterEach(() => rm(folder, { recursive: true, force: true }));
afterAll(async () => {
  await kiwi.close();
  await cluster.destroy();
});

/** Runs a command of kiwi-server for this node. */
function run(command: string, subject: string, ...options: string[]): Promise<ProgramResult> {
  const address = `127.0.0.1:${cluster.node(0).port}`;
  return runProgram('node', [serverProgram, command, subject, '--address', address, ...options]);
}

async function digestOf(client: RespClient): Promise<unknown> {
  return plainReply(await client.command('DEBUG', 'DIGEST'));
}

/** An import sends each of these in pieces. */
async function addLargeValues(client: RespClient): Promise<void> {
  const texts = Array.from({ length: 50 }, (_, i) => String(i).padEnd(100_000, '.'));
  await client.command('HSET', 'pieces:hash', ...texts.flatMap((text, i) => [`f${i}`, text]));
  await client.command('RPUSH', 'pieces:}list', ...texts);
  await client.command('SADD', 'pieces:set', ...texts);
  await client.command('ZADD', 'pieces:zset', ...texts.flatMap((text, i) => [`${i / 7}`, text]));
}

it('an import that ends within a large value leaves none of it, and can be resumed', async () => {
  await addLargeValues(kiwi);
  const digest = await digestOf(kiwi);
  const whole = join(folder, 'whole.rdb');
  const cut = join(folder, 'cut.rdb');
  await writeFile(whole, '', { mode: 0o644 });
  expect(await run('export', whole)).toMatchObject({ code: 0 });
  expect((await stat(whole)).mode & 0o777).toBe(0o600);
  await writeFile(cut, (await readFile(whole)).subarray(0, 9_700_000));
  await kiwi.command('FLUSHALL');
  const { code, output } = await run('import', cut);
  expect([code, plainReply(await kiwi.command('DBSIZE'))]).toEqual([1, 1]);
  const [, position = ''] = /--resume (\d+)/.exec(output) ?? [];
  expect(await run('import', whole, '--resume', position)).toMatchObject({ code: 0 });
  expect(await digestOf(kiwi)).toBe(digest);
});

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
    await addLargeValues(redis);
    // Nothing may expire while the data are compared.
    for (const key of plainReply(await redis.command('KEYS', '*')) as string[]) {
      await redis.command('PERSIST', key);
    }
    for (const key of ['long', 'pieces:set']) {
      await redis.command('PEXPIREAT', key, '4102444800000');
    }
    await redis.command('SAVE');
    const digest = await digestOf(redis);

    const dump = join(folder, 'dump.rdb');
    expect(await run('import', dump)).toMatchObject({
      code: 1,
      output: expect.stringContaining('appendonly.aof.manifest'),
    });
    for (const [source = '', ...flags] of [
      [dump, '--ignore-other-files'],
      [folder],
      [`redis://127.0.0.1:${server.port}`],
    ]) {
      await kiwi.command('FLUSHALL');
      expect(await run('import', source, ...flags)).toMatchObject({ code: 0 });
      expect(await digestOf(kiwi)).toBe(digest);
    }
    const again = await run('import', dump, '--ignore-other-files');
    expect(again.code).toBe(1);
    expect(again.output).toContain('the key exists; --replace overwrites');
    expect(await run('import', dump, '--ignore-other-files', '--replace')).toMatchObject({
      code: 0,
    });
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
);

needs(it, newestRedis.program)(
  'an import names what it leaves out, ends with status 1, and loads the rest',
  async () => {
    const dir = await mkdtemp(join(folder, 'newer-'));
    const redis = await OracleServer.start({ dir, databases: '20' }, newestRedis);
    try {
      for (const line of [
        'ARSET array 0 a 12 1.5 longer-than-a-word',
        'VADD vectors VALUES 2 1 2 e',
        'MSET a 1 b 2 secret 3 far 4',
        'MOVE far 17',
        'ACL SETUSER reader on >p ~[a-fv]* +@read +@connection +info',
      ]) {
        await ask(redis, ...line.split(' '));
      }
      const library = "#!lua name=one\nredis.register_function('one', function() return 1 end)";
      await ask(redis, 'FUNCTION', 'LOAD', library);
      await ask(redis, 'SAVE');
      const lacking = [
        '(an array, which Kiwi lacks): "array"',
        '(a vector set, which Kiwi lacks): "vectors"',
        '(in database 17, and Kiwi has 16): "far"',
      ];
      const forbidden = ['may not read it): "secret"', 'FUNCTION DUMP: NOPERM'];
      for (const [source, keys, lines] of [
        [join(dir, 'dump.rdb'), 3, lacking],
        [`redis://reader:p@127.0.0.1:${redis.port}`, 2, [...lacking, ...forbidden]],
      ] as const) {
        await kiwi.command('FLUSHALL');
        expect(await run('import', source)).toMatchObject({
          code: 1,
          output: expect.stringMatching(
            /in the key "(array|vectors)", which Kiwi lacks. --skip-uns/,
          ),
        });
        const { code, output } = await run('import', source, '--replace', '--skip-unsupported');
        for (const line of lines) expect(output).toContain(line);
        expect([code, plainReply(await kiwi.command('DBSIZE'))]).toEqual([1, keys]);
      }
    } finally {
      await redis.stop();
    }
  },
);

it('data of a module without a key get a note, and the import succeeds', async () => {
  const file = join(folder, 'module.rdb');
  const records = 'f7 8145e25238df912c00 0202 00  00 016b 0176  ff 0000000000000000';
  await writeFile(file, ['REDIS0011', Buffer.from(records.replaceAll(' ', ''), 'hex')]);
  expect(await run('import', file)).toMatchObject({
    code: 0,
    output: expect.stringMatching(/^Imported 1 key .*\nLeft out data of the module ReJSON-RL that/),
  });
});

itWithRedis(
  'neither a start nor an import in the directory of a Redis gives old data',
  async () => {
    const dir = join(folder, 'redis');
    await mkdir(dir);
    const redis = await OracleServer.start({ dir, appendonly: 'yes', dbfilename: 'snapshot' });
    try {
      for (const line of ['SET balance 100', 'CONFIG SET appendonly no', 'SET balance 5', 'SAVE'])
        await ask(redis, ...line.split(' '));
    } finally {
      await redis.stop();
    }
    const config = join(folder, 'redis.conf');
    await writeFile(config, `port ${cluster.node(0).port}\ndir ${dir}\ndbfilename snapshot\n`);
    const kiwiWith = (...words: string[]) => runProgram('node', [serverProgram, ...words]);
    const { code, output } = await kiwiWith('serve', config);
    expect(code).toBe(1);
    expect(output).toContain(`kiwi serve ${config} --dir ${dir}/kiwi`);
    const [, printed = ''] = /kiwi (import .*)/.exec(output) ?? [];
    expect(await kiwiWith(...printed.split(' '))).toMatchObject({
      code: 1,
      output: expect.stringMatching(/snapshot may be newer .* differs in the key "balance"/),
    });
    expect(await run('import', join(dir, 'snapshot'), '--ignore-other-files')).toMatchObject({
      code: 0,
    });
    expect(plainReply(await kiwi.command('GET', 'balance'))).toBe('5');
  },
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
    output: expect.stringMatching(/^Imported 2 keys .*\nLeft out 1 key that has expired/),
  });
  expect(plainReply(await kiwi.command('MGET', 'counter', 'gone', 'other'))).toEqual([
    ...['6', null, 'stays'],
  ]);
});

it.each([
  ['nothing.rdb', null, 'nothing.rdb: no such file or directory'],
  ['text.rdb', 'hello world', 'This is not an RDB file'],
  ['bad.aof', '*1\r\n$7\r\nNOTHING\r\n', 'at byte 0: the command NOTHING is unknown here'],
])('%s is refused with its fault', async (name, content, message) => {
  const file = join(folder, name);
  if (content !== null) await writeFile(file, content);
  const { code, output } = await run('import', file);
  expect(code).toBe(1);
  expect(output).toContain(message);
  expect(plainReply(await kiwi.command('DBSIZE'))).toBe(0);
});
