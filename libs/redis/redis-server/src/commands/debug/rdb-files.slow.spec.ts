import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { CommandRunner } from '@kiwi/commands/testing';
import { Keyspace } from '@kiwi/keyspace';
import { decodeValue, RdbFileWriter, readRdb } from '@kiwi/rdb';
import { everyRedis, OracleServer, randomWrites } from '@kiwi/redis-oracle';
import type { LoggedCommand } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { inSoak, needs } from '@kiwi/test-needs';
import { digestOf } from './data-digest.ts';

/**
 * Each writes encodings that the others do not. The first one digests all files, because Redis 7.0
 * digests scores differently.
 */
const servers = everyRedis();

/** Random commands without deadlines, which could pass during the test, and large collections. */
function commands(seed: number): readonly LoggedCommand[] {
  const many = (name: string, key: string, pair: (i: number) => readonly string[]) => ({
    db: 1,
    args: [name, key, ...Array.from({ length: 700 }, (_, i) => pair(i)).flat()],
  });
  return [
    ...randomWrites(seed, 1500).filter(
      ({ args }) => !/expire|setex|getex|restore|\b(?:ex|px|exat|pxat)\b/i.test(args.join(' ')),
    ),
    many('HSET', 'large hash', (i) => [`field:${i}`, 'x'.repeat(i)]),
    many('SADD', 'large set', (i) => [`member:${i}`]),
    many('SADD', 'integers', (i) => [String(i * 12_345_678_901)]),
    many('ZADD', 'large sorted set', (i) => [String(i / 7), `member:${i}`]),
    many('RPUSH', 'large list', (i) => ['y'.repeat(i)]),
    { db: 1, args: ['PEXPIREAT', 'large set', '4102444800000'] },
  ];
}

const withServers = needs(describe, ...servers.map(({ program }) => program));

withServers.each(servers)('An RDB file and redis-server $release', ({ program, release }) => {
  let folder: string;
  beforeEach(async () => (folder = await mkdtemp(join(tmpdir(), 'kiwi-rdb-'))));
  afterEach(() => rm(folder, { recursive: true, force: true }));

  /** Starts a server with the file in the folder. */
  async function withRedis(
    use: (redis: RespClient) => Promise<void>,
    installed = { program, release },
  ): Promise<void> {
    const more = { dir: folder, 'enable-debug-command': 'yes' };
    const server = await OracleServer.start(more, installed);
    const redis = await RespClient.connect({ port: server.port });
    try {
      await use(redis);
    } finally {
      await redis.close();
      await server.stop();
    }
  }

  async function digestOfFile(): Promise<unknown> {
    let digest: unknown;
    await withRedis(async (redis) => {
      digest = plainReply(await redis.command('DEBUG', 'DIGEST'));
    }, servers[0]);
    return digest;
  }

  it.each(inSoak([1, 2], [1]))(
    'of random data is loaded there with equal data (seed %i)',
    async (seed) => {
      const runner = new CommandRunner(dataCommands, Date.now());
      for (const { db, args } of commands(seed)) {
        runner.select(db);
        runner.run(...args);
      }
      const writer = new RdbFileWriter();
      for (const database of runner.keyspace.databases) {
        for (const key of database.keys()) {
          const value = database.peek(key);
          if (value !== undefined) {
            writer.key(database.index, key, value, database.deadline(key));
          }
        }
      }
      await writeFile(join(folder, 'dump.rdb'), [writer.take(), writer.end()]);
      await withRedis(async (redis) => {
        expect(plainReply(await redis.command('SAVE'))).toBe('OK');
      });
      expect(await digestOfFile()).toBe(digestOf(runner.keyspace));
    },
  );

  it.each(inSoak([3, 4], [3]))(
    'of random data saved there is read with equal data (seed %i)',
    async (seed) => {
      const keyspace = new Keyspace();
      await withRedis(async (redis) => {
        let selected = 0;
        for (const { db, args } of commands(seed)) {
          if (db !== selected) await redis.command('SELECT', String((selected = db)));
          await redis.command(...args);
        }
        await redis.command('SAVE');
      });
      for await (const record of readRdb([await readFile(join(folder, 'dump.rdb'))])) {
        if (record.kind !== 'key') continue;
        const database = keyspace.databases[record.database];
        database?.put(record.key, decodeValue(record));
        if (record.deadlineMs !== null) database?.setDeadline(record.key, record.deadlineMs);
      }
      expect(digestOf(keyspace)).toBe(await digestOfFile());
    },
  );

  it('keeps pending entries that a consumer gave back', async () => {
    if (Number.parseFloat(release) < 8.8) return;
    await withRedis(async (redis) => {
      for (const id of ['1-1', '2-1']) await redis.command('XADD', 'jobs', id, 'a', 'b');
      await redis.command('XCFGSET', 'jobs', 'IDMP-DURATION', '100', 'IDMP-MAXSIZE', '100');
      await redis.command('XGROUP', 'CREATE', 'jobs', 'workers', '0');
      await redis.command(...'XREADGROUP GROUP workers one STREAMS jobs >'.split(' '));
      const returned = await redis.command(...'XNACK jobs workers FAIL IDS 1 2-1'.split(' '));
      expect(plainReply(returned)).toBe(1);
      await redis.command('XADD', 'jobs', 'IDMP', 'producer', 'first', '*', 'a', 'b');
      await redis.command('SET', 'next', 'value');
      await redis.command('SAVE');
    });
    const runner = new CommandRunner(dataCommands, Date.now());
    for await (const record of readRdb([await readFile(join(folder, 'dump.rdb'))])) {
      if (record.kind === 'key') runner.keyspace.databases[0]?.put(record.key, decodeValue(record));
    }
    expect(runner.run('GET', 'next')).toBe('value');
    const claimed = 'XAUTOCLAIM jobs workers two 1000000 0 JUSTID'.split(' ');
    expect(runner.run(...claimed)).toEqual(['0-0', ['2-1'], []]);
    expect(runner.run('XPENDING', 'jobs', 'workers')).toEqual([
      2,
      '1-1',
      '2-1',
      [
        ['one', '1'],
        ['two', '1'],
      ],
    ]);
  });
});
