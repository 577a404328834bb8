import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it } from '@jest/globals';
import { startCluster, startKiwi } from '@kiwi/kiwi-server/embedded';
import type { ClusterOptions, Endpoint, Kiwi, KiwiOptions } from '@kiwi/kiwi-server/embedded';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { freePorts } from '@kiwi/test-cluster';

const cleanUps: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function closedLater<Started extends Kiwi>(starting: Promise<Started>): Promise<Started> {
  const started = await starting;
  cleanUps.push(started.close);
  return started;
}
const kiwiWith = (options?: KiwiOptions) => closedLater(startKiwi(options));
const clusterWith = (options?: ClusterOptions) => closedLater(startCluster(options));

async function newDirectory(): Promise<string> {
  const parent = await mkdtemp(join(tmpdir(), 'kiwi-embedded-'));
  cleanUps.push(() => rm(parent, { recursive: true }));
  return join(parent, 'data');
}

async function ask({ port }: Endpoint, ...command: string[]): Promise<unknown> {
  const client = await RespClient.connect({ port });
  try {
    return plainReply(await client.command(...command));
  } finally {
    await client.close();
  }
}
const errorOf = async (...args: Parameters<typeof ask>) => JSON.stringify(await ask(...args));

describe('startKiwi', () => {
  it('gives each node its own port and data, and runs scripts', async () => {
    const [a, b] = await Promise.all([kiwiWith(), kiwiWith()]);
    expect(a.url).toBe(`redis://127.0.0.1:${a.port}`);
    expect(await ask(a, 'SET', 'key', 'a')).toBe('OK');
    expect(await ask(a, 'EVAL', "return redis.call('GET', 'key')", '0')).toBe('a');
    expect(await ask(b, 'GET', 'key')).toBeNull();
  });

  it('has change feeds', async () => {
    const kiwi = await kiwiWith();
    await ask(kiwi, 'FEED', 'CREATE', 'f', 'EVENTS', 'expired');
    await ask(kiwi, 'SET', 'key', 'last', 'PX', '1');
    const records = await ask(kiwi, 'XREAD', 'BLOCK', '0', 'STREAMS', '__feed__:f', '0');
    expect(String(records)).toMatch(/,op,expired,key,key,.*,value,last,/);
  });

  it('compacts data on disk on a thread', async () => {
    const lines: string[] = [];
    const options = {
      dataDirectory: await newDirectory(),
      settings: { 'storage-memory-bytes': '128mb' },
      log: (line: string) => void lines.push(line),
    };
    const kiwi = await kiwiWith(options);
    const keys = Array.from({ length: 2000 }, (_, n) => `key:${n}`);
    const valueOf = (key: string, filler: string) => key.padEnd(1000, filler);
    const datasetAfter = async (filler: string) => {
      await ask(kiwi, 'MSET', ...keys.flatMap((key) => [key, valueOf(key, filler)]));
      expect(await ask(kiwi, 'SAVE')).toBe('OK');
      return Number(/used_memory_dataset:(\d+)/.exec(String(await ask(kiwi, 'INFO')))?.[1]);
    };
    const withoutThread = await datasetAfter('a');
    expect((await datasetAfter('b')) - withoutThread).toBeGreaterThan(12 << 20);
    await kiwi.close();
    const values = await ask(await kiwiWith(options), 'MGET', ...keys);
    expect(values).toEqual(keys.map((key) => valueOf(key, 'b')));
    expect(lines.join()).not.toContain('compaction_thread_failed');
  });

  it('frees its port and forgets its data when it is closed, however often', async () => {
    const kiwi = await kiwiWith();
    await ask(kiwi, 'SET', 'key', 'value');
    await Promise.all([kiwi.close(), kiwi.close()]);
    expect(await ask(await kiwiWith({ port: kiwi.port }), 'GET', 'key')).toBeNull();
  });

  it('keeps data in a directory that only the owner reads and only one node uses', async () => {
    const dataDirectory = await newDirectory();
    const kiwi = await kiwiWith({ dataDirectory });
    await ask(kiwi, 'SET', 'key', 'value');
    await expect(kiwiWith({ dataDirectory })).rejects.toMatchObject({ kind: 'storage' });
    await kiwi.close();
    expect((await stat(dataDirectory)).mode & 0o777).toBe(0o700);
    expect(await ask(await kiwiWith({ dataDirectory }), 'GET', 'key')).toBe('value');
  });

  it('takes settings and parameters, and puts the password into the URL', async () => {
    const kiwi = await kiwiWith({ settings: { maxmemory: '8mb', 'slowlog-max-len': 7 } });
    expect(await ask(kiwi, 'CONFIG', 'GET', 'maxmemory')).toEqual(['maxmemory', '8388608']);
    expect(await ask(kiwi, 'CONFIG', 'GET', 'slowlog-max-len')).toEqual(['slowlog-max-len', '7']);
    const locked = await kiwiWith({ settings: { requirepass: 'a@b' } });
    expect(locked.url).toBe(`redis://:a%40b@127.0.0.1:${locked.port}`);
    expect(await errorOf(locked, 'GET', 'key')).toContain('NOAUTH');
  });

  it('passes its log to a function', async () => {
    const lines: string[] = [];
    const kiwi = await kiwiWith({ log: (line) => lines.push(line) });
    await kiwi.close();
    expect(lines).toContainEqual(expect.stringContaining('node_started'));
    expect(lines.at(-1)).toContain('node_stopped');
  });

  it('serves while the program is blocked', async () => {
    const { port } = await kiwiWith();
    const client = `const socket = net.connect(${port}, '127.0.0.1');
      socket.end('INCR counter\\r\\n').pipe(process.stdout);`;
    const options = { encoding: 'utf8', timeout: 120_000 } as const;
    expect(execFileSync(process.execPath, ['-e', client], options)).toBe(':1\r\n');
  });

  it('takes settings from a proxy', async () => {
    const kiwi = await kiwiWith({ settings: new Proxy({ maxmemory: '8mb' }, {}) });
    expect(await ask(kiwi, 'CONFIG', 'GET', 'maxmemory')).toEqual(['maxmemory', '8388608']);
  });

  it('stops only the node at SHUTDOWN', async () => {
    let stopped = (): void => undefined;
    const isStopped = new Promise<void>((resolve) => (stopped = resolve));
    const kiwi = await kiwiWith({ log: (line) => line.includes('node_stopped') && stopped() });
    await expect(ask(kiwi, 'SHUTDOWN')).rejects.toThrow();
    await isStopped;
    await expect(ask(kiwi, 'PING')).rejects.toThrow(/ECONNREFUSED/);
  });

  it('refuses a full sync, which needs another process', async () => {
    expect(await errorOf(await kiwiWith(), 'SYNC')).toContain('cannot write an RDB file');
  });

  it('names a port that is taken', async () => {
    const { port } = await kiwiWith();
    await expect(kiwiWith({ port })).rejects.toThrow(`cannot listen on 127.0.0.1 port ${port}`);
  });

  it.each<[unknown, string]>([
    [7379, 'The options are 7379, not an object'],
    [{ prot: 1 }, 'There is no option prot; did you mean port?'],
    [{ shards: 2 }, 'There is no option shards; the options are'],
    [{ port: '7379' }, "The option port must be 0 to 65535, not '7379'"],
    [{ dataDirectory: '' }, 'The option dataDirectory must be a path'],
    [{ settings: { requirepass: undefined } }, 'The option settings must be an object with'],
    [{ settings: { shards: 2 } }, 'each shard needs a process of its own'],
    [{ settings: { dir: 'data' } }, 'use the option dataDirectory'],
    [{ settings: { config: 'kiwi.toml' } }, 'only the program kiwi has it'],
    [{ settings: { maxmemory: 'lots' } }, 'server.maxmemory_bytes: found "lots"'],
    [{ settings: { maxmemroy: 1 } }, 'did you mean --maxmemory?'],
  ])('refuses %j', async (options, message) => {
    await expect(kiwiWith(options as KiwiOptions)).rejects.toMatchObject({
      code: 'KIWI_CONFIG_INVALID',
      message: expect.stringContaining(message),
    });
  });
});

describe('startCluster', () => {
  it('elects another leader after a kill, and the restarted node catches up', async () => {
    const cluster = await clusterWith();
    const leader = await cluster.leader();
    await ask(leader, 'SET', 'before', '1');
    await cluster.kill(leader);
    await expect(ask(leader, 'PING')).rejects.toThrow(/ECONNREFUSED/);
    const next = await cluster.leader();
    expect(next).not.toBe(leader);
    await ask(next, 'SET', 'after', '2');
    await cluster.restart(leader.id);
    expect(await ask(leader, 'MGET', 'before', 'after')).toEqual(['1', '2']);
  });

  it('keeps the data in memory while all nodes are killed', async () => {
    const cluster = await clusterWith();
    await ask(cluster, 'SET', 'key', 'value');
    await Promise.all(cluster.nodes.flatMap((node) => [cluster.kill(node), cluster.restart(node)]));
    expect(await ask(cluster, 'GET', 'key')).toBe('value');
  });

  it('lets reads of an isolated node wait until it is reconnected', async () => {
    const cluster = await clusterWith({ settings: { 'server-request-timeout-ms': 120_000 } });
    const leader = await cluster.leader();
    await cluster.isolate(leader);
    const next = await cluster.leader();
    expect(next).not.toBe(leader);
    await ask(next, 'SET', 'key', 'new');
    const read = ask(leader, 'GET', 'key');
    expect(await Promise.race([read, sleep(200, 'waits')])).toBe('waits');
    await cluster.reconnect(leader);
    expect(await read).toBe('new');
  });

  it('continues with the data of a directory', async () => {
    const options = { dataDirectory: await newDirectory(), ports: await freePorts(2) };
    const cluster = await clusterWith(options);
    await ask(cluster, 'SET', 'key', 'value');
    await cluster.close();
    expect(await readdir(options.dataDirectory)).toEqual(['node-1', 'node-2']);
    expect(await ask(await clusterWith(options), 'GET', 'key')).toBe('value');
  });

  it('takes another replica port if its own is in use, unless that was set', async () => {
    const [port = 0] = await freePorts(1);
    const taken = (await kiwiWith()).port;
    const blocker = createServer();
    // If something else listens there already, that serves as well.
    await new Promise((done) =>
      blocker.on('error', done).listen(port + 20_000, '127.0.0.1', () => done(null)),
    );
    cleanUps.push(() => new Promise((done) => blocker.close(() => done())));
    const cluster = await clusterWith({ ports: [port] });
    expect(await ask(cluster, 'PING')).toBe('PONG');
    const settings = { 'server-replica-port': taken };
    await expect(clusterWith({ nodes: 1, settings })).rejects.toThrow('Set server.replica_port');
  });

  it('leaves no node running when one cannot start', async () => {
    const [free = 0] = await freePorts(1);
    const ports = [free, (await kiwiWith()).port];
    await expect(clusterWith({ ports })).rejects.toMatchObject({ code: 'KIWI_LISTEN_FAILED' });
    await kiwiWith({ port: free });
  });

  it('refuses unknown nodes, and everything after close', async () => {
    const cluster = await clusterWith({ nodes: 1 });
    await expect(cluster.kill(2)).rejects.toThrow('2 is not one of cluster.nodes');
    await cluster.close();
    await expect(cluster.restart(1)).rejects.toMatchObject({ code: 'KIWI_CLOSED' });
    await expect(cluster.leader()).rejects.toMatchObject({ code: 'KIWI_CLOSED' });
  });

  it.each<[ClusterOptions, string]>([
    [{ nodes: 0 }, 'The option nodes must be 1 to 9, not 0'],
    [{ ports: [7001, 7001] }, 'different ports'],
    [{ nodes: 3, ports: [7001] }, 'one port for each of the 3 nodes'],
    [{ dataDirectory: 'data' }, 'needs ports'],
    [{ settings: { unixsocket: 'kiwi.sock' } }, 'all nodes would listen on the same address'],
  ])('refuses %j', async (options, message) => {
    await expect(clusterWith(options)).rejects.toThrow(message);
  });
});
