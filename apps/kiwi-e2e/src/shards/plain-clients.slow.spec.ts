import { createHash } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster, runKiwi, waitUntil } from '@kiwi/test-cluster';
import { Cluster } from 'ioredis';
import { createCluster } from 'redis';
import { Connections } from './connections.ts';
import type { Connection } from './connections.ts';
import { keyOfShard } from '../harness/slot-leaders.ts';

const keys = [0, 1, 2].map((shard) => keyOfShard(shard, 3, 'key'));
const [own = '', other = '', third = ''] = keys;
const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });

const connections = new Connections();
let cluster: KiwiCluster;
/** Connected to the process of shard 0. */
let client: Connection;
const connect = (shard: number) => connections.open(cluster.node(0).port + shard);
const fill = () => client.pipeline(...keys.map((key) => ['SET', key, 'v']));

beforeAll(async () => {
  cluster = await KiwiCluster.start(1, ['--shards=3']);
});
afterAll(() => cluster.destroy());
beforeEach(async () => {
  client = await connect(0);
  await client('FLUSHALL');
});
afterEach(() => connections.closeAll());

describe('commands with keys', () => {
  it('are answered in order, between errors and connection commands', async () => {
    const rounds = Array.from({ length: 2_000 }, (_, i) => i + 1);
    const round = (n: number) => [
      ['INCR', own],
      ['INCR', other],
      ['GET', own],
      ['ECHO', `${n}`],
      ['GET'],
      ['INCR', third],
    ];
    const replies = await client.pipeline(...rounds.flatMap(round));
    expect(replies).toEqual(
      rounds.flatMap((n) => [n, n, `${n}`, `${n}`, error(/^ERR wrong number/), n]),
    );
  });

  it('follow SELECT and HELLO', async () => {
    const replies = await client.pipeline(
      ['HSET', other, 'f', '0'],
      ['SELECT', '1'],
      ['HSET', other, 'f', '1'],
      ['HELLO', '3'],
      ['HGETALL', other],
      ['RESET'],
      ['HGETALL', other],
    );
    expect(replies.slice(4)).toEqual([new Map([['f', '1']]), 'RESET', ['f', '0']]);
  });

  it('carry values that are larger than any window', async () => {
    const value = '\r\n\xff$'.repeat(1_500_000);
    await client.pipeline(['SET', other, value], ['SET', third, value]);
    const replies = await client.pipeline(
      ...[other, third, third, other].map((key) => ['GET', key]),
    );
    expect(replies.map((reply) => reply === value)).toEqual([true, true, true, true]);
  });

  it('are divided among the shards if their keys are independent', async () => {
    const replies = await client.pipeline(
      ['MSET', own, '1', other, '2', third, '3'],
      ['DEL', other, 'none'],
      ['MGET', third, other, own],
    );
    expect(replies).toEqual(['OK', 1, ['3', null, '1']]);
  });

  it('must otherwise share a slot, and say how', async () => {
    expect(await client('RENAME', own, other)).toEqual(error(/^CROSSSLOT .*\{hash tag\}/));
    expect(await client('SORT', other, 'BY', 'weight:*')).toEqual(error(/^CROSSSLOT/));
    expect(await client('MSET', other, '1', `{${other}}2`, '2')).toBe('OK');
  });

  it('wait in other shards, until an element or CLIENT UNBLOCK comes', async () => {
    const waiter = await connect(0);
    const id = String(await waiter('CLIENT', 'ID'));
    const popped = waiter('BLPOP', other, '0');
    await client('RPUSH', other, 'job');
    expect(await popped).toEqual([other, 'job']);
    const ended = waiter('BLPOP', other, '0');
    await waitUntil('it waits', async () => (await client('CLIENT', 'UNBLOCK', id, 'ERROR')) === 1);
    expect(await ended).toEqual(error(/^UNBLOCKED/));
    expect(await client.pipeline(['RPUSH', other, 'kept'], ['LLEN', other])).toEqual([1, 1]);
  });
});

describe('a transaction', () => {
  it.each([own, other])('on %s fails only if a watched key has changed', async (key) => {
    const increment = async () => (await client.pipeline(['MULTI'], ['INCR', key], ['EXEC']))[2];
    await client('WATCH', key);
    expect(await increment()).toEqual([1]);
    await client('WATCH', key);
    await (
      await connect(2)
    )('INCR', key);
    expect(await increment()).toBeNull();
    await client.pipeline(['WATCH', key], ['INCR', key], ['UNWATCH']);
    expect(await increment()).toEqual([4]);
  });

  it('is refused as a whole when it needs several shards', async () => {
    const replies = await client.pipeline(
      ['MULTI'],
      ['SET', own, '1'],
      ['SET', other, '1'],
      ['EXEC'],
      ['DBSIZE'],
    );
    expect(replies.slice(3)).toEqual([error(/^CROSSSLOT/), 0]);
    expect(await client.pipeline(['MULTI'], ['FLUSHALL'], ['EXEC'])).toEqual([
      'OK',
      error(/^CROSSSLOT/),
      error(/^EXECABORT/),
    ]);
  });

  it('in another shard selects the database of its connection', async () => {
    const replies = await client.pipeline(
      ['MULTI'],
      ['SELECT', '5'],
      ['SET', other, 'v'],
      ['EXEC'],
      ['GET', other],
      ['CLIENT', 'INFO'],
    );
    expect(replies.slice(4)).toEqual(['v', expect.stringContaining(' db=5 ')]);
  });
});

describe('all shards are covered by', () => {
  it('DBSIZE, KEYS, RANDOMKEY, INFO, WAIT and FLUSHDB', async () => {
    await client('SET', third, 'v');
    expect(await client('RANDOMKEY')).toBe(third);
    await fill();
    expect(await client.pipeline(['DBSIZE'], ['KEYS', '*'], ['WAIT', '0', '0'])).toEqual([
      3,
      keys,
      0,
    ]);
    expect(await client('INFO')).toContain('db0:keys=3,expires=0');
    expect(await client.pipeline(['FLUSHDB'], ['DBSIZE'], ['RANDOMKEY'])).toEqual(['OK', 0, null]);
  });

  it('one cursor of SCAN', async () => {
    const all = Array.from({ length: 300 }, (_, i) => `k${i}`);
    await client.pipeline(...all.map((key) => ['SET', key, 'v']));
    const found: string[] = [];
    let cursor = '0';
    do {
      const page = (await client('SCAN', cursor, 'COUNT', '7')) as [string, string[]];
      found.push(...page[1]);
      cursor = page[0];
    } while (cursor !== '0');
    expect(found.sort()).toEqual(all.sort());
  });

  it('scripts and functions, each of which stays in its shard', async () => {
    const sha = String(await client('SCRIPT', 'LOAD', "return redis.call('INCR', KEYS[1])"));
    await client(
      'FUNCTION',
      'LOAD',
      "#!lua name=l\nredis.register_function('f', function(k) return redis.call('GET', k[1]) end)",
    );
    for (const key of keys) {
      expect(await client.pipeline(['EVALSHA', sha, '1', key], ['FCALL', 'f', '1', key])).toEqual([
        1,
        '1',
      ]);
    }
    expect(await client('SCRIPT', 'EXISTS', sha, '0'.repeat(40))).toEqual([1, 0]);
    expect(await client('EVAL', `return redis.call('SET', '${third}', 1)`, '1', other)).toEqual(
      error(/non local key/),
    );
  });

  it('a script that the connection has sent with EVAL, until SCRIPT FLUSH', async () => {
    const sha = createHash('sha1').update('return 5').digest('hex');
    const calls = [...keys, ...keys].map((key) => ['EVALSHA', sha, '1', key]);
    expect(await client.pipeline(['EVAL', 'return 5', '1', other], ...calls)).toEqual(
      Array(7).fill(5),
    );
    await client('SCRIPT', 'FLUSH');
    expect(await client.pipeline(...calls)).toEqual(Array(6).fill(error(/^NOSCRIPT/)));
  });

  it('subscriptions, which get each message once', async () => {
    const subscriber = await connect(1);
    await subscriber('SUBSCRIBE', 'news');
    for (const shard of [0, 1, 2]) {
      expect(await (await connect(shard))('PUBLISH', 'news', `${shard}`)).toBe(1);
      expect(await subscriber.receive()).toEqual(['message', 'news', `${shard}`]);
    }
    expect(await subscriber('UNSUBSCRIBE')).toEqual(['unsubscribe', 'news', 0]);
    expect(await client('PUBLISH', 'news', 'late')).toBe(0);
  });

  it('CONFIG SET and keyspace notifications', async () => {
    await client('CONFIG', 'SET', 'notify-keyspace-events', 'E$');
    const subscriber = await connect(2);
    await subscriber('PSUBSCRIBE', '__key*');
    for (const key of keys) {
      await client('SET', key, 'v');
      expect(await subscriber.receive()).toEqual(['pmessage', '__key*', '__keyevent@0__:set', key]);
    }
  });

  it.each([[[]], [['BCAST']]])('client-side caching %j', async (options) => {
    const reader = await connect(1);
    const listener = await connect(1);
    const id = String(await listener('CLIENT', 'ID'));
    await listener('SUBSCRIBE', '__redis__:invalidate');
    await reader('CLIENT', 'TRACKING', 'ON', 'REDIRECT', id, ...options);
    if (options.length === 0) await reader.pipeline(...keys.map((key) => ['GET', key]));
    for (const key of keys) {
      await client('SET', key, 'new');
      expect(await listener.receive()).toEqual(['message', '__redis__:invalidate', [key]]);
    }
  });

  it('MONITOR', async () => {
    const monitor = await connect(1);
    await monitor('MONITOR');
    for (const key of keys) {
      await client('GET', key);
      expect(await monitor.receive()).toContain(`"GET" "${key}"`);
    }
  });

  it('users, whose permissions also hold inside scripts', async () => {
    await (
      await connect(1)
    )('ACL', 'SETUSER', 'ann', 'on', '>secret', '+@all', '-del', `~${other}`);
    const ann = await connect(2);
    expect(
      await ann.pipeline(['AUTH', 'ann', 'secret'], ['SET', other, 'v'], ['GET', own]),
    ).toEqual(['OK', 'OK', error(/^NOPERM/)]);
    const script = (name: string) =>
      ann('EVAL', `return redis.call('${name}', KEYS[1])`, '1', other);
    expect([await script('DEL'), await script('GET')]).toEqual([error(/ACL failure/), 'v']);
    expect(await ann('@state', '{}')).toEqual(error(/^ERR unknown command/));
    await client('ACL', 'SETUSER', 'ann', '-get');
    expect([await ann('GET', other), await script('GET')]).toEqual([
      error(/^NOPERM/),
      error(/ACL failure/),
    ]);
  });
});

describe('cluster clients beside plain ones', () => {
  it('ioredis lists each key once', async () => {
    await fill();
    const redis = new Cluster([{ host: '127.0.0.1', port: cluster.node(0).port }]);
    try {
      expect(await redis.get(other)).toBe('v');
      const found = await Promise.all(redis.nodes('master').map((node) => node.keys('*')));
      expect(found.flat().sort()).toEqual(keys.toSorted());
    } finally {
      redis.disconnect();
    }
  });

  it('node-redis lists each key once', async () => {
    await fill();
    const url = `redis://127.0.0.1:${cluster.node(0).port + 1}`;
    const redis = await createCluster({ rootNodes: [{ url }] }).connect();
    try {
      const found = redis.masters.map(async (node) => (await redis.nodeClient(node)).keys('*'));
      expect((await Promise.all(found)).flat().sort()).toEqual(keys.toSorted());
    } finally {
      redis.destroy();
    }
  });
});

describe('the supervisor', () => {
  it('names the shard in logs and metrics', async () => {
    const { port, output } = cluster.node(0);
    expect(output).toMatch(/node_started.* shard=2/);
    expect(await (await fetch(`http://127.0.0.1:${port + 1}/metrics`)).text()).toMatch(
      /^kiwi_connected_clients\{shard="1",machine="1"\}/m,
    );
  });

  it('tells Prometheus where all processes are', async () => {
    const { port } = cluster.node(0);
    const targets = [0, 1, 2].map((shard) => `127.0.0.1:${port + shard}`);
    const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`);
    expect(await (await get('/metrics/targets')).json()).toEqual([{ targets }]);
    expect(await (await get('/metrics')).text()).toMatch(/^kiwi_shards\{.*\} 3$/m);
  });

  it('is neither ready nor healthy on its first port while the process of another shard hangs', async () => {
    const { port } = cluster.node(0);
    const info = String(await ask({ port: port + 2 }, 'INFO', 'server'));
    const pid = Number(/process_id:(\d+)/.exec(info)?.[1]);
    const readiness = async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).text();
    process.kill(pid, 'SIGSTOP');
    const health = async () => (await fetch(`http://127.0.0.1:${port}/healthz`)).text();
    try {
      await waitUntil('the port names the process', async () =>
        (await readiness()).includes('the process of shard 2 on this machine does not answer'),
      );
      await waitUntil('the supervisor has noticed', async () =>
        (await health()).includes('the process of shard 2 on this machine hangs'),
      );
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await cluster.node(0).ready();
  });

  it('restarts a shard with its data and parameters, and clients of other ports go on', async () => {
    const shard = { port: cluster.node(0).port + 1 };
    await fill();
    await client('CONFIG', 'SET', 'slowlog-max-len', '77');
    const pid = /process_id:(\d+)/.exec(String(await ask(shard, 'INFO', 'server')))?.[1];
    process.kill(Number(pid), 'SIGKILL');
    await waitUntil('the end is noticed', () =>
      cluster.node(0).output.includes('shard_process_ended'),
    );
    await cluster.node(0).ready();
    expect(await client('GET', other)).toBe('v');
    expect(await ask(shard, 'CONFIG', 'GET', 'slowlog-max-len')).toEqual(['slowlog-max-len', '77']);
  });

  it('stops all shards on SHUTDOWN, and keeps their number', async () => {
    client.client.send('SHUTDOWN');
    expect(await cluster.node(0).exited()).toBe(0);
    for (const count of [1, 2]) {
      expect(await runKiwi(`--data-dir=${cluster.directory}`, `--shards=${count}`)).toEqual({
        code: 1,
        output: expect.stringContaining(`with 3 shards, so cluster.shards = ${count} is too low`),
      });
    }
  });
});
