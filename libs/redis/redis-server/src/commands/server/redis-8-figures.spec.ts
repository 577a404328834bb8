import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { newestRedis } from '@kiwi/redis-oracle';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { compareWithRedis8 } from '../../testing/compared-scripts.ts';
import { MemoryServer } from '../../testing/memory-server.ts';
import { until } from '../../testing/until.ts';
import { pairsOf } from '../reply-fields.ts';
import { clientFields } from './server-info.ts';
import { describeWithRecording } from '../../testing/recorded-redis.ts';

type Ask = (line: string) => Promise<string>;

const askerOf =
  (client: RespClient): Ask =>
  async (line) =>
    String(plainReply(await client.command(...line.split(' '))));

/** The values of fields in the reply of INFO or CLIENT INFO. */
async function figures(ask: Ask, line: string, ...names: string[]): Promise<unknown[]> {
  const text = await ask(line);
  return names.map((name) => new RegExp(`(?<![\\w-])${name}[:=]([^\\s,]*)`).exec(text)?.[1]);
}

/** Each of these returns what it has seen, which must be the same for both servers. */
const observations: Record<string, (ask: Ask) => Promise<unknown[]>> = {
  'hashes with deadlines of fields': async (ask) => {
    const seen: unknown[] = [];
    for (const line of [
      ...['HSET a f 1 g 1', 'HEXPIRE a 100 FIELDS 2 f g', 'EXPIRE a 50', 'COPY a b'],
      ...['RENAME b c', 'HPERSIST a FIELDS 1 f', 'DEL a', 'SET c text'],
      ...['HSETEX d EX 100 FIELDS 1 f 1', 'MOVE d 1', 'SWAPDB 0 1', 'HDEL d f'],
    ]) {
      await ask(line);
      seen.push(line, (await ask('INFO keyspace')).match(/db\d|subexpiry=\d+/g));
    }
    return seen;
  },
  'expired keys and fields, until CONFIG RESETSTAT': async (ask) => {
    const counts = () => figures(ask, 'INFO stats', 'expired_keys', 'expired_subkeys');
    await ask('SET k 1 PX 1');
    await ask('HSETEX h PX 20 FIELDS 2 a 1 b 1');
    await until(async () => (await ask('DBSIZE')) === '0');
    const before = await counts();
    await ask('CONFIG RESETSTAT');
    return [before, await counts()];
  },
  'slow commands, and how much of them the log keeps': async (ask) => {
    await ask('CONFIG SET slowlog-entry-max-argc 3 slowlog-entry-max-string-len 4');
    await ask('CONFIG SET slowlog-log-slower-than 0');
    await ask('RPUSH longer a b c');
    const entry = /RPUS.*arguments\)/.exec(await ask('SLOWLOG GET 1'))?.[0];
    await ask('CONFIG SET slowlog-log-slower-than 1000000');
    const line = /cmdstat_rpush.*/.exec(await ask('INFO commandstats'))?.[0];
    const count = await figures(ask, 'INFO stats', 'slowlog_commands_count');
    return [entry, line?.replaceAll(/((?:usec|_ms)\w*)=[\d.]+/g, '$1'), count];
  },
  'what a client has sent, received and watched': async (ask) => {
    await ask('WATCH a b');
    return figures(ask, 'CLIENT INFO', 'watch', 'tot-net-in', 'tot-net-out');
  },
  'TOUCH in a script of a client that touches nothing': async (ask) => {
    await ask('SET t 1');
    await ask('CLIENT NO-TOUCH ON');
    const isIdle = async () => Number(await ask('OBJECT IDLETIME t')) > 100;
    await ask(`EVAL redis.call('restore','t',0,redis.call('dump','t'),'replace','idletime',500) 0`);
    await ask(`EVAL redis.call('get','t') 0`);
    const before = await isIdle();
    await ask(`EVAL redis.call('touch','t') 0`);
    return [before, await isIdle()];
  },
};

describeWithRecording('Figures of Redis 8', { redis: newestRedis }, ({ expectSame }) => {
  it.each(Object.entries(observations))('%s', async (_name, observe) => {
    const seen = await expectSame(async (client) => {
      // On a busy machine, any command may exceed the default threshold and count as slow.
      await client.command('CONFIG', 'SET', 'slowlog-log-slower-than', '-1');
      await client.pipeline([['FLUSHALL'], ['CONFIG', 'RESETSTAT']]);
      return observe(askerOf(client));
    });
    expect(seen.flat()).not.toContain(undefined);
  });
});

compareWithRedis8('parameters of Redis 8', {
  'they take the values that Kiwi has': `
    1: CONFIG SET stream-idmp-duration 100 stream-idmp-maxsize 100
    1: CONFIG SET lazyfree-lazy-expire yes repl-ping-replica-period 10
    1: CONFIG SET slowlog-entry-max-argc 1
    1: CONFIG SET slowlog-entry-max-string-len 0
    1: CONFIG GET slowlog-entry-max-argc`,
});

describe('a node', () => {
  async function withServer(test: (ask: Ask, server: MemoryServer) => Promise<void>) {
    const server = await MemoryServer.start();
    const client = await server.connect();
    await test(askerOf(client), server).finally(() => client.close().then(() => server.stop()));
  }

  it("knows Valkey's names for the limits of the slow log", () =>
    withServer(async (ask) => {
      await ask(
        'CONFIG SET commandlog-execution-slower-than 7 commandlog-slow-execution-max-len 8',
      );
      expect(await ask('CONFIG GET slowlog-log-slower-than slowlog-max-len')).toBe(
        'slowlog-log-slower-than,7,slowlog-max-len,8',
      );
    }));

  it("says why it lacks Valkey's parameters about large requests", () =>
    withServer(async (_, server) => {
      const client = await server.connect();
      const reply = await client.command('CONFIG', 'SET', 'commandlog-request-larger-than', '1');
      await client.close();
      expect(JSON.stringify(plainReply(reply))).toContain('Kiwi logs only slow commands');
    }));

  it('stops counting a hash as soon as it loses its last deadline', () =>
    withServer(async (ask) => {
      await ask('HSETEX h EX 100 FIELDS 1 f 1');
      expect(await figures(ask, 'INFO keyspace', 'subexpiry')).toEqual(['1']);
      await ask('HSET h f 2');
      expect(await figures(ask, 'INFO keyspace', 'subexpiry')).toEqual(['0']);
    }));

  it('counts the commands of a client', () =>
    withServer(async (ask) => {
      await ask('CLIENT CAPA REDIRECT');
      await ask('GET k');
      expect(await figures(ask, 'CLIENT INFO', 'tot-cmds', 'capa')).toEqual(['2', 'r']);
    }));

  it('forgets the key of a blocked client together with the client', () =>
    withServer(async (ask, server) => {
      const counts = () => figures(ask, 'INFO clients', 'blocked_clients', 'total_blocking_keys');
      const waiter = await server.connect();
      waiter.send('BLPOP', 'l', '0');
      await until(async () => (await counts()).join() === '1,1');
      const { context } = server.redis;
      [...context.sessions].find(({ isBlocked }) => isBlocked)?.abort();
      while (context.sessions.size > 1) await setImmediate();
      expect(context.coordinator.stateMachine.waiters.size).toBe(1);
      expect(Object.fromEntries(pairsOf(clientFields(context)))).toMatchObject({
        blocked_clients: 0,
        total_blocking_keys: 0,
      });
      await waiter.close();
    }));
});
