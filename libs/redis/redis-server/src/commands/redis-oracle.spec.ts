import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { sealPayload } from '@kiwi/rdb/testing';
import { followedRedis, newestRedis, newestValkey } from '@kiwi/redis-oracle';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { FakePersistence } from '../testing/fake-persistence.ts';
import { until } from '../testing/until.ts';
import { describeWithRecording, dialogue, observing } from '../testing/recorded-redis.ts';

const options = { kiwi: { persistence: new FakePersistence(), onShutdown: () => undefined } };

describeWithRecording('Server commands', options, ({ recording, kiwi: server, expectSame }) => {
  let kiwi: RespClient;
  beforeAll(async () => void (kiwi = await server().connect()));
  afterAll(() => kiwi.close());

  it.each([
    'SAVE x',
    'BGSAVE x',
    'BGSAVE SCHEDULE x',
    'BGSAVE',
    'BGREWRITEAOF x',
    'LASTSAVE x',
    'SHUTDOWN x',
    'SHUTDOWN SAVE NOSAVE',
    'SHUTDOWN ABORT',
    'SHUTDOWN ABORT NOW',
    'SHUTDOWN NOW x',
    'SHUTDOWN NOSAVE ABORT',
    'CONFIG SET save ',
    'CONFIG SET appendonly yes',
    'CONFIG SET save  appendonly yes appendfsync always',
    'CONFIG SET protected-mode no stop-writes-on-bgsave-error no',
    'CONFIG SET databases 16',
    'CONFIG SET daemonize no',
    'CONFIG GET replicaof',
    'CONFIG GET cluster-enabled',
    'CONFIG GET tls-port',
    'CONFIG SET maxmemory 2gb',
    'CONFIG SET maxmemory 1.5gb',
    'CONFIG SET proto-max-bulk-len 512mb',
    'CONFIG SET hash-max-listpack-value 1kb',
    'CONFIG SET hash-max-listpack-value -1',
    'CONFIG SET hash-max-listpack-entries 1kb',
    'CONFIG SET zset-max-ziplist-value 1k',
  ])('%s is answered byte for byte', async (command) => {
    await expectSame((client) => dialogue(client, [command]));
  });

  it('CONFIG SET explains why a parameter has only one value', async () => {
    const reply = await kiwi.raw(['CONFIG', 'SET', 'maxclients', '100', 'appendonly', 'no']);
    expect(reply.toString()).toBe(
      "-ERR CONFIG SET failed (possibly related to argument 'appendonly') - Kiwi always writes to its log\r\n",
    );
    expect(plainReply(await kiwi.command('CONFIG', 'GET', 'maxclients'))).toContain('10000');
  });

  it('CONFIG GET supports names of Redis or Valkey beside those of Kiwi', async () => {
    const namesAt = async (client: RespClient): Promise<string[]> => {
      const reply = plainReply(await client.command('CONFIG', 'GET', '*')) as string[];
      // These servers run without the module for search.
      return reply
        .filter((name, i) => i % 2 === 0 && !/^(?:kiwi-|search-|raft\.)/.test(name))
        .sort();
    };
    const theirs: string[] = [];
    for (const redis of [followedRedis, newestRedis, newestValkey]) {
      // The names depend on how a server was built, so an installed one may have others.
      const [recorded, names = recorded] = await recording.answersTo(
        `parameters of ${redis.program}`,
        null,
        observing(namesAt),
        redis,
      );
      theirs.push(...names.filter((name) => recorded.includes(name)));
    }
    expect((await namesAt(kiwi)).filter((name) => !theirs.includes(name))).toEqual([]);
  });

  it('INFO persistence has the same fields in the same order', async () => {
    await expectSame(async (client) => {
      await client.command('CONFIG', 'SET', 'appendonly', 'yes');
      return fieldNames(client);
    });
  });

  it.each([
    'SET k v; SET k w; APPEND k x; DEL k nosuch; DEL k',
    'MSET a 1 b 2; MSETNX a 1 c 2; INCR a; EXPIRE a 100; PERSIST a; PERSIST a; DEL a b',
    'RPUSH l a b c; LPUSH l d; LPOP l; RPOP l 2; LPOP l; LPOP l',
    'SADD s 1 2 3; SADD s 3; SADD s 3 4; SREM s 1 2 9; SREM s 3 4; SREM s 1',
    'HSET h a 1 b 2; HSET h a 1; HSET h a 3; HSET h c 4 d 5; HINCRBY h a 1; HDEL h a b nosuch; HDEL h c d',
    'ZADD z 1 a 2 b; ZADD z 1 a; ZADD z 5 a; ZINCRBY z 1 a; ZREM z a; ZPOPMIN z',
    'SETBIT b 7 1; BITFIELD b SET u8 0 2; BITFIELD b GET u8 0; DEL b',
    'XADD x 1-1 f v; XADD x 2-1 f v; XDEL x 1-1 9-9; XTRIM x MAXLEN 0; DEL x',
    'SET k v; RENAME k l; COPY l m; SET l w; GETDEL l; LPUSH m x; HSET m f v; UNLINK m',
    'SADD s a b; SADD t b c; SUNIONSTORE u s t; SMOVE s t a; FLUSHALL',
  ])('rdb_changes_since_last_save counts as in Redis: %s', async (commands) => {
    await expectSame(async (client, port) => {
      // The end of a background save would reset the count.
      if (port !== server().port) await untilChildless(client);
      const changes = async () =>
        port === server().port ? server().redis.context.keyspace.changes : changesOf(client);
      await client.command('FLUSHALL');
      const counts: string[] = [];
      for (const command of commands.split('; ')) {
        const before = await changes();
        await client.command(...command.split(' '));
        counts.push(`${command}: ${(await changes()) - before}`);
      }
      return counts;
    });
  });

  it.each([
    ['noeviction', 'IDLETIME', '1000'],
    ['allkeys-lru', 'IDLETIME', '1000'],
    ['allkeys-lfu', 'FREQ', '100'],
  ])('with %s, RESTORE sets %s, and clients with NO-TOUCH keep it', async (policy, ...option) => {
    const look = ['OBJECT', option[0] === 'FREQ' ? 'FREQ' : 'IDLETIME', 'copy'];
    await expectSame(async (client, port) => {
      // Redis records no access while it has a child process.
      if (port !== server().port) await untilChildless(client);
      const ask = async (...args: string[]) => plainReply(await client.command(...args));
      await ask('CONFIG', 'SET', 'maxmemory-policy', policy);
      await ask('SET', 'original', 'value');
      const payload = String(await ask('DUMP', 'original'));
      expect(await ask('RESTORE', 'copy', '0', payload, 'REPLACE', ...option)).toBe('OK');
      await ask('CLIENT', 'NO-TOUCH', 'ON');
      expect(await ask('GET', 'copy')).toBe('value');
      // Redis's clock for idle times has seconds only.
      expect(Math.abs(Number(await ask(...look)) - Number(option[1]))).toBeLessThanOrEqual(1);
      await ask('CLIENT', 'NO-TOUCH', 'OFF');
      await ask('GET', 'copy');
      if (option[0] === 'IDLETIME') expect(await ask(...look)).toBeLessThanOrEqual(1);
      return ask('CONFIG', 'SET', 'maxmemory-policy', 'noeviction');
    });
  });

  it('RESTORE takes known types of newer versions, also in transactions', async () => {
    const payload = sealPayload(Buffer.from('\0\x05hello', 'latin1'), 99);
    const restore = ['RESTORE', 'k', '0', payload, 'REPLACE'];
    const replies = await kiwi.pipeline([
      ...[restore, ['GET', 'k'], ['DEL', 'k']],
      ...[['MULTI'], restore, ['GET', 'k'], ['EXEC'], ['GET', 'k']],
    ]);
    expect(replies.map(plainReply)).toEqual([
      ...['OK', 'hello', 1],
      ...['OK', 'QUEUED', 'QUEUED', ['OK', 'hello'], 'hello'],
    ]);
  });

  it('lazyfreed_objects counts objects that are deleted in the background', async () => {
    const members = Array.from({ length: 200 }, (_, i) => `member:${i}`);
    await expectSame(async (client) => {
      const counted: string[] = [];
      for (const command of [
        ['FLUSHALL'],
        ['CONFIG', 'RESETSTAT'],
        ['SADD', 'large', ...members],
        ['SADD', 'small', 'a'],
        ['UNLINK', 'small', 'large'],
        ['SADD', 'large', ...members],
        ['DEL', 'large'],
        ['MSET', 'a', '1', 'b', '2', 'c', '3'],
        ['FLUSHALL', 'ASYNC'],
        ['SET', 'a', '1'],
        ['FLUSHDB', 'SYNC'],
      ]) {
        await client.command(...command);
        await until(async () => (await infoField(client, 'lazyfree_pending_objects')) === '0');
        counted.push(await infoField(client, 'lazyfreed_objects'));
      }
      return counted;
    });
  });
});

/** In Redis, BGSAVE and appendonly start a child process each. */
async function untilChildless(client: RespClient): Promise<void> {
  const hasChild = /^(?:rdb_bgsave|aof_rewrite)_(?:in_progress|scheduled):1/m;
  await until(async () => !hasChild.test(String(plainReply(await client.command('INFO')))));
}

async function fieldNames(client: RespClient): Promise<readonly string[]> {
  const text = String(plainReply(await client.command('INFO', 'persistence')));
  return text.split('\r\n').map((line) => line.split(':')[0] as string);
}

async function infoField(client: RespClient, name: string): Promise<string> {
  const text = String(plainReply(await client.command('INFO', 'all')));
  return new RegExp(`^${name}:(.*)\r$`, 'm').exec(text)?.[1] ?? 'missing';
}

async function changesOf(client: RespClient): Promise<number> {
  return Number(await infoField(client, 'rdb_changes_since_last_save'));
}
