import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { everyRedis, OracleServer, randomWrites } from '@kiwi/redis-oracle';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { startFollower } from './testing/follower.ts';
import { contentOf } from './testing/redis-copy.ts';

/** Redis sends RDB files of unknown length, or writes them to its disk first. */
const servers = everyRedis().flatMap((redis) =>
  ['yes', 'no'].map((isDiskless) => ({ ...redis, isDiskless })),
);

/** Commands that wait, and those that leave little to compare. */
const isLeftOut = /^(b[lrz]|flush)/i;

const withServers = needs(describe, ...servers.map(({ program }) => program));

withServers.each(servers)(
  'A cluster that follows Redis $release, diskless: $isDiskless',
  (server) => {
    let redis: OracleServer;
    let kiwi: MemoryServer;
    let source: RespClient;
    let copy: RespClient;
    const ask = async (...args: string[]) => plainReply(await copy.command(...args));
    const isLinked = async () => /status:up/.test(String(await ask('INFO', 'replication')));
    /** Waits until everything that the Redis has executed is applied. */
    const caughtUp = () =>
      until(async () => plainReply(await source.command('WAIT', '1', '100')) === 1);

    beforeEach(async () => {
      const options = {
        'repl-diskless-sync': server.isDiskless,
        'repl-diskless-sync-delay': '0',
        'enable-debug-command': 'yes',
      };
      redis = await OracleServer.start(options, server);
      kiwi = await startFollower();
      source = await RespClient.connect({ port: redis.port });
      copy = await kiwi.connect();
    });
    afterEach(async () => {
      await Promise.all([source.close(), copy.close()]);
      await Promise.all([redis.stop(), kiwi.stop()]);
    });

    it('has its data before and after it was linked, and takes no writes until it is promoted', async () => {
      const writes = randomWrites(11, 4000).filter(({ args }) => !isLeftOut.test(args[0] ?? ''));
      const write = async (from: number, to: number) => {
        const commands = writes.slice(from, to);
        await source.pipeline(commands.flatMap(({ db, args }) => [['SELECT', String(db)], args]));
      };
      const long = 'x'.repeat(2 ** 21);
      await source.command('SET', 'long', long);
      await write(0, 1000);
      await ask('SET', 'own', 'data');
      expect(await ask('REPLICAOF', '127.0.0.1', String(redis.port))).toBe('OK');
      await write(1000, 1500);
      await until(isLinked);
      await source.command('APPEND', 'long', long);
      await write(1500, 2000);
      await caughtUp();
      expect(await contentOf(copy)).toEqual(await contentOf(source));
      expect(await ask('SET', 'k', 'v')).toEqual({
        line: "READONLY You can't write against a read only replica.",
      });

      expect(await ask('REPLICAOF', 'NO', 'ONE')).toBe('OK');
      expect(await ask('SET', 'k', 'v')).toBe('OK');
      expect(await ask('ROLE')).toEqual(['master', expect.any(Number), []]);
    });
  },
);
