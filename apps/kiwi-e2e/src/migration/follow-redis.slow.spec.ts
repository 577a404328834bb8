import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { ask, KiwiCluster, runProgram, serverProgram, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';

const itWithRedis = needs(it, 'redis-server-7.2');

let cluster: KiwiCluster;
let redis: OracleServer;

beforeEach(async () => {
  const options = { 'enable-debug-command': 'yes', 'repl-diskless-sync-delay': '0' };
  [cluster, redis] = await Promise.all([
    KiwiCluster.start(3, ['--enable-debug-command=yes']),
    OracleServer.start(options),
  ]);
});
afterEach(() => Promise.all([cluster.destroy(), redis.stop()]));

itWithRedis(
  'every member reports a command that failed, also after a restart, until a new full sync',
  async () => {
    const first = cluster.node(0);
    const everyInfo = (pattern: RegExp) =>
      waitUntil(`INFO of all members matches ${pattern}`, async () => {
        const texts = await Promise.all(
          cluster.nodes.map((node) => ask(node, 'INFO', 'replication')),
        );
        return texts.every((text) => pattern.test(String(text)));
      });
    const halted = /status:down[^]*fault:its RENAME of the key "a" failed in Kiwi: ERR no such key/;
    await ask(redis, 'SET', 'a', 'value');
    await ask(first, 'REPLICAOF', '127.0.0.1', String(redis.port));
    await everyInfo(/link_status:up/);
    // Only Kiwi loses the key.
    await ask(redis, 'DEBUG', 'REPLICATE', 'DEL', 'a');
    await ask(redis, 'RENAME', 'a', 'b');
    await everyInfo(halted);

    // One member starts from a checkpoint, the others from their logs.
    await ask(first, 'SAVE');
    await cluster.kill();
    await cluster.launch();
    await everyInfo(halted);
    expect(await ask(first, 'REPLICAOF', 'NO', 'ONE')).toEqual({
      line: expect.stringMatching(/^ERR Kiwi lacks data of the Redis that it follows: its RENAME/),
    });
    for (const { port } of cluster.nodes) {
      const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
      expect(metrics).toMatch(/^kiwi_following_data_missing 1$/m);
    }
    const address = `127.0.0.1:${first.port}`;
    expect(await runProgram('node', [serverProgram, 'doctor', '--address', address])).toMatchObject(
      {
        code: 1,
        output: expect.stringContaining('CRITICAL: The cluster is missing data from the Redis'),
      },
    );
    expect(await ask(redis, 'INFO', 'stats')).toMatch(/^sync_full:1\s+sync_partial_ok:0/m);

    await ask(first, 'REPLICAOF', '127.0.0.1', String(redis.port));
    await everyInfo(/link_status:up(?![^]*kiwi_master)/);
    expect(await ask(first, 'REPLICAOF', 'NO', 'ONE')).toBe('OK');
    expect(await ask(first, 'GET', 'b')).toBe('value');
  },
);

itWithRedis(
  'a takeover has the last complete copy if Redis dies during a second full sync',
  async () => {
    const first = cluster.node(0);
    const shows = (server: { port: number }, pattern: RegExp) =>
      waitUntil(`INFO matches ${pattern}`, async () =>
        pattern.test(String(await ask(server, 'INFO'))),
      );
    await ask(redis, 'DEBUG', 'POPULATE', '10000', 'key', '100');
    const keys = await ask(redis, 'DBSIZE');
    await ask(first, 'REPLICAOF', '127.0.0.1', String(redis.port));
    await shows(first, /link_status:up/);
    await ask(redis, 'CONFIG', 'SET', 'rdb-key-save-delay', '2000', 'repl-diskless-sync', 'yes');
    await ask(redis, 'CONFIG', 'RESETSTAT');
    await ask(redis, 'DEBUG', 'CHANGE-REPL-ID');
    await ask(redis, 'CLIENT', 'KILL', 'TYPE', 'replica');
    await shows(redis, /total_net_repl_output_bytes:\d{4}/);
    await redis.stop();
    expect(await ask(first, 'REPLICAOF', 'NO', 'ONE')).toBe('OK');
    expect(await ask(cluster.node(1), 'DBSIZE')).toBe(keys);
    expect(await ask(cluster.node(2), 'CLUSTER', 'SLOTS')).toEqual({
      line: 'ERR This instance has cluster support disabled',
    });
  },
);
