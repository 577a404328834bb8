import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { findProgram, needs } from '@kiwi/test-needs';
import { Rates } from '../../statistics/rates.ts';
import { MemoryServer } from '../../testing/memory-server.ts';
import { until } from '../../testing/until.ts';
import { pairsOf } from '../reply-fields.ts';
import { clientFields } from './server-info.ts';

const hasRedis = findProgram('redis-server-7.2') !== null;
const itWithRedis = needs(it, 'redis-server-7.2');

const slow = `
  CONFIG SET slowlog-log-slower-than 0
  CONFIG SET slowlog-max-len 20
  SLOWLOG RESET
  SET k v
  GET k
  MULTI
  GET k
  EXEC
  AUTH user password
  PING
  SLOWLOG LEN
  SLOWLOG GET -1
  SLOWLOG GET 2
  SLOWLOG GET 0
  SLOWLOG GET -2
  SLOWLOG GET x
  SLOWLOG GET 1 2
  SLOWLOG NOSUCH
  CONFIG SET slowlog-max-len 3
  GET k
  SLOWLOG LEN
  CONFIG SET slowlog-log-slower-than -1
  GET k
  SLOWLOG LEN
  CONFIG SET slowlog-log-slower-than -2
  CONFIG GET slowlog-[lm]*
  SLOWLOG RESET
  SLOWLOG GET`;

const counted = `
  CONFIG RESETSTAT
  SET k v
  GET k
  GET nosuch
  INCR k
  GET
  NOSUCH
  XADD
  LPUSH k x
  OBJECT ENCODING k
  CLIENT GETNAME
  MULTI
  INCR k
  GET k
  EXEC
  INFO commandstats
  INFO errorstats
  CONFIG RESETSTAT
  INFO commandstats
  INFO errorstats
  LATENCY LATEST
  LATENCY HISTORY command
  LATENCY GRAPH command
  LATENCY RESET
  LATENCY RESET command nosuch
  LATENCY HISTOGRAM nosuch
  CONFIG GET latency-*
  CONFIG SET latency-tracking-info-percentiles "50 101"
  CONFIG SET latency-tracking-info-percentiles "50 99.99"
  CONFIG SET latency-tracking maybe
  INFO latencystats x
  INFO nosuch
  INFO cluster errorstats cluster`;

describe('introspection', () => {
  let oracle: OracleServer | null = null;
  let redis: RespClient;
  let server: MemoryServer;
  let kiwi: RespClient;

  beforeAll(async () => {
    server = await MemoryServer.start();
    kiwi = await server.connect();
    if (!hasRedis) return;
    oracle = await OracleServer.start();
    redis = await RespClient.connect({ port: oracle.port });
  });

  afterAll(async () => {
    await kiwi.close();
    await server.stop();
    if (oracle === null) return;
    await redis.close();
    await oracle.stop();
  });

  itWithRedis.each([
    ['SLOWLOG', slow],
    ['COMMANDSTATS, ERRORSTATS and LATENCY', counted],
  ])('%s equals that of redis-server except for times', async (_, script) => {
    expect(await answers(kiwi, script)).toEqual(await answers(redis, script));
  });

  it('SLOWLOG truncates long calls as Redis does', async () => {
    const clients = hasRedis ? [kiwi, redis] : [kiwi];
    for (const client of clients) {
      await client.command('CONFIG', 'SET', 'slowlog-log-slower-than', '0');
      await client.command('SLOWLOG', 'RESET');
      await client.command('SADD', 's', ...Array.from({ length: 40 }, (_, i) => `${i}`));
      await client.command('CLIENT', 'SETNAME', 'me');
      await client.command('SET', 'long', 'x'.repeat(200));
      await client.command('CONFIG', 'SET', 'slowlog-log-slower-than', '10000');
      const [set, , sadd] = plainReply(await client.command('SLOWLOG', 'GET')) as unknown[][];
      expect(set?.[3]).toEqual(['SET', 'long', `${'x'.repeat(128)}... (72 more bytes)`]);
      expect(set?.[5]).toBe('me');
      expect(sadd?.[3]).toHaveLength(32);
      expect((sadd?.[3] as string[])[31]).toBe('... (11 more arguments)');
    }
  });

  it('LATENCY HISTOGRAM and latencystats count all calls', async () => {
    await kiwi.command('CONFIG', 'RESETSTAT');
    await kiwi.command('CONFIG', 'SET', 'latency-tracking-info-percentiles', '50 99');
    for (let i = 0; i < 1000; i++) await kiwi.command('SET', 'k', 'v');
    const [name, [, calls, , rows]] = plainReply(
      await kiwi.command('LATENCY', 'HISTOGRAM', 'set'),
    ) as [string, [string, number, string, number[]]];
    expect([name, calls, rows.at(-1)]).toEqual(['set', 1000, 1000]);
    expect(String(plainReply(await kiwi.command('INFO', 'latencystats')))).toMatch(
      /latency_percentiles_usec_set:p50=\d+\.\d{3},p99=/,
    );
    expect(String(plainReply(await kiwi.command('INFO', 'commandstats')))).toMatch(
      /cmdstat_set:calls=1000,usec=[1-9]\d*,usec_per_call=\d+\.\d\d,rejected_calls=0,failed_calls=0\b/,
    );
  });

  /** The statistics of BLPOP: INFO commandstats without times, LATENCY HISTOGRAM and SLOWLOG. */
  async function countsOfBlpop(): Promise<readonly unknown[]> {
    const statistics = String(plainReply(await kiwi.command('INFO', 'commandstats')));
    const [, calls] = /cmdstat_blpop:(calls=\d+),/.exec(statistics) ?? [];
    const [, failed] =
      /cmdstat_blpop:.*,(failed_calls=\d+),slowlog_count=1,/.exec(statistics) ?? [];
    const [, timed] = plainReply(await kiwi.command('LATENCY', 'HISTOGRAM', 'blpop')) as unknown[];
    const slow = plainReply(await kiwi.command('SLOWLOG', 'GET', '-1')) as unknown[][];
    const logged = slow.filter(([, , , args]) => (args as string[])[0] === 'BLPOP').length;
    return [calls, failed, (timed as unknown[] | undefined)?.[1], logged];
  }

  it.each([
    { end: 'an element', how: ['LPUSH', 'list', 'a'], failed: 0 },
    { end: 'CLIENT UNBLOCK', how: ['CLIENT', 'UNBLOCK', '<id>'], failed: 0 },
    { end: 'CLIENT UNBLOCK ERROR', how: ['CLIENT', 'UNBLOCK', '<id>', 'ERROR'], failed: 1 },
    { end: 'its time-out', how: ['PING'], failed: 0, timeoutS: '0.05' },
  ])('a wait that $end ends counts once, at its end', async ({ how, failed, timeoutS = '0' }) => {
    const waiting = await server.connect();
    const id = String(plainReply(await waiting.command('CLIENT', 'ID')));
    await kiwi.command('CONFIG', 'RESETSTAT');
    await kiwi.command('CONFIG', 'SET', 'slowlog-log-slower-than', '0');
    await kiwi.command('SLOWLOG', 'RESET');
    const reply = waiting.command('BLPOP', 'list', timeoutS);
    await until(() => server.redis.context.coordinator.waiting.size === 1);
    if (timeoutS === '0')
      expect(await countsOfBlpop()).toEqual([undefined, undefined, undefined, 0]);
    await kiwi.command(...how.map((arg) => (arg === '<id>' ? id : arg)));
    await reply;
    expect(await countsOfBlpop()).toEqual(['calls=1', `failed_calls=${failed}`, 1, 1]);
    await kiwi.command('CONFIG', 'SET', 'slowlog-log-slower-than', '10000');
    await waiting.close();
  });

  it('a read that meets an expired key counts once', async () => {
    await kiwi.command('CONFIG', 'SET', 'slowlog-log-slower-than', '0');
    await kiwi.command('SET', 'short', 'v', 'PX', '1');
    await kiwi.command('CONFIG', 'RESETSTAT');
    await kiwi.command('SLOWLOG', 'RESET');
    await new Promise((resolve) => setTimeout(resolve, 3));
    expect(plainReply(await kiwi.command('GET', 'short'))).toBeNull();
    const slow = plainReply(await kiwi.command('SLOWLOG', 'GET')) as unknown[][];
    expect(slow.filter(([, , , args]) => (args as string[])[0] === 'GET')).toHaveLength(1);
    await kiwi.command('CONFIG', 'SET', 'slowlog-log-slower-than', '10000');
  });

  it('CONFIG RESETSTAT counts itself', async () => {
    for (const client of hasRedis ? [kiwi, redis] : [kiwi]) {
      await client.command('CONFIG', 'RESETSTAT');
      const [name, [, calls, , rows]] = plainReply(
        await client.command('LATENCY', 'HISTOGRAM', 'config'),
      ) as [string, [string, number, string, number[]]];
      expect([name, calls, rows.at(-1)]).toEqual(['config|resetstat', 1, 1]);
    }
  });

  it('LATENCY lists events, draws them, and gives advice', async () => {
    const { latency } = server.redis.context.statistics;
    expect(String(plainReply(await kiwi.command('LATENCY', 'DOCTOR')))).toMatch(/latency-monitor/);
    await kiwi.command('CONFIG', 'SET', 'latency-monitor-threshold', '100');
    server.redis.logWritten(99);
    server.redis.logWritten(150.7);
    latency.note('command', 200);
    latency.note('command', 120);
    const seconds = expect.any(Number);
    expect(plainReply(await kiwi.command('LATENCY', 'LATEST'))).toEqual([
      ['command', seconds, 200, 200],
      ['log-fsync', seconds, 150, 150],
    ]);
    expect(plainReply(await kiwi.command('LATENCY', 'HISTORY', 'log-fsync'))).toEqual([
      [seconds, 150],
    ]);
    expect(String(plainReply(await kiwi.command('LATENCY', 'GRAPH', 'command')))).toMatch(
      /^command - high 200 ms, low 200 ms \(all time high 200 ms\)\n-+\n#\n/,
    );
    expect(String(plainReply(await kiwi.command('LATENCY', 'DOCTOR')))).toMatch(
      /log-fsync: 1 slow/,
    );
    expect(plainReply(await kiwi.command('LATENCY', 'RESET'))).toBe(2);
  });

  /** The fields of INFO. */
  async function info(): Promise<ReadonlyMap<string, string>> {
    const text = String(plainReply(await kiwi.command('INFO', 'everything')));
    return new Map(text.split('\r\n').map((line) => line.split(/:(.*)/) as [string, string]));
  }

  it('INFO counts the keys that clients of this node wait for', async () => {
    const clients = await Promise.all(Array.from({ length: 3 }, () => server.connect()));
    await kiwi.command('XGROUP', 'CREATE', 'stream', 'g', '$', 'MKSTREAM');
    clients[0]?.send('BLPOP', 'a', 'b', '0');
    clients[1]?.send('BLPOP', 'b', 'c', '0');
    clients[2]?.send(...'XREADGROUP GROUP g me BLOCK 0 STREAMS stream >'.split(' '));
    await until(() => server.redis.context.coordinator.waiting.size === 3);
    const waiting = await info();
    expect(waiting.get('blocked_clients')).toBe('3');
    expect(waiting.get('total_blocking_keys')).toBe('4');
    expect(waiting.get('total_blocking_keys_on_nokey')).toBe('1');
    await Promise.all(clients.map((client) => client.close()));
    await until(() => server.redis.context.coordinator.waiting.size === 0);
    expect((await info()).get('total_blocking_keys')).toBe('0');
  });

  it('INFO does not count a blocked client before its key', async () => {
    const client = await server.connect();
    const { context } = server.redis;
    const counts = () => {
      const fields = new Map(pairsOf(clientFields(context)));
      return `${fields.get('blocked_clients')} ${fields.get('total_blocking_keys')}`;
    };
    const seen = new Set([counts()]);
    const blocking = context.coordinator.blocking.bind(context.coordinator);
    const spy = jest.spyOn(context.coordinator, 'blocking').mockImplementation((...args) => {
      blocking(...args);
      seen.add(counts());
    });
    client.send('BLPOP', 'a', '0');
    await until(() => context.coordinator.waiting.size === 1);
    spy.mockRestore();
    expect([...seen.add(counts())]).toEqual(['0 0', '1 1']);
    await client.close();
    await until(() => context.coordinator.waiting.size === 0);
  });

  it('INFO shows how busy the event loop is', async () => {
    await kiwi.command('CONFIG', 'RESETSTAT');
    const counters = ['eventloop_cycles', 'eventloop_duration_sum', 'eventloop_duration_cmd_sum'];
    const read = async () => {
      const fields = await info();
      return counters.map((name) => Number(fields.get(name)));
    };
    const before = await read();
    await kiwi.command('SET', 'k', 'v');
    const after = await read();
    for (const [i, value] of after.entries()) expect(value).toBeGreaterThan(before[i] as number);
    let nowMs = 0;
    const rates = new Rates(server.redis.context.statistics, () => nowMs);
    await kiwi.command('SET', 'k', 'v');
    nowMs = 10;
    rates.sample();
    expect(rates.cycles).toBeGreaterThan(0);
    expect(rates.cycleMicroseconds).toBeGreaterThan(0);
  });

  it('INFO counts hits and misses, and shows the average time to live', async () => {
    await kiwi.command('FLUSHALL');
    await kiwi.command('CONFIG', 'RESETSTAT');
    await kiwi.pipeline([
      ['SET', 'a', '1', 'EX', '100'],
      ['SET', 'b', '1', 'EX', '300'],
      ['GET', 'a'],
      ['MGET', 'a', 'nosuch', 'b'],
    ]);
    const fields = await info();
    expect(fields.get('keyspace_hits')).toBe('3');
    expect(fields.get('keyspace_misses')).toBe('1');
    const averageMs = Number(
      /^keys=2,expires=2,avg_ttl=(\d+),subexpiry=0$/.exec(fields.get('db0') ?? '')?.[1],
    );
    expect(averageMs).toBeGreaterThan(190_000);
    expect(averageMs).toBeLessThanOrEqual(200_000);
    expect(fields.get('redis_mode')).toBe('standalone');
    expect(fields.get('tcp_port')).toMatch(/^\d+$/);
  });
});

/** The replies without times and other numbers that differ between runs. */
async function answers(client: RespClient, script: string): Promise<unknown[]> {
  const replies: unknown[] = [];
  for (const line of script.trim().split('\n')) {
    const args = [...line.trim().matchAll(/"([^"]*)"|(\S+)/g)].map(
      ([, a, b]) => a ?? (b as string),
    );
    const reply = await client.command(...args);
    if (reply.type === 'error') replies.push(reply.line);
    else if (line.includes('SLOWLOG GET')) replies.push(slowCalls(plainReply(reply)));
    else replies.push(withoutTimes(plainReply(reply)));
  }
  return replies;
}

function slowCalls(calls: unknown): unknown {
  return (calls as unknown[][]).map(([, , , args, , name]) => [args, name]);
}

/** Sorted, because Redis lists statistics in hash-table order. */
function withoutTimes(reply: unknown): unknown {
  if (Array.isArray(reply)) return [...(reply as unknown[])].sort();
  if (typeof reply !== 'string' || !reply.startsWith('# ')) return reply;
  return reply
    .replaceAll(/usec=\d+,usec_per_call=[\d.]+/g, 'usec')
    .replaceAll(/,slowlog_\w+=[\d.]+/g, '')
    .replaceAll(/=[\d.]+,p99\.99=[\d.]+/g, '')
    .split('\r\n')
    .sort();
}
