import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { ask, KiwiCluster, secretFlag, sleep, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { Redis } from 'ioredis';
import { startLoadBalancer } from '../harness/load-balancer.ts';
import { CertificateAuthority } from '../security/certificate-authority.ts';

/** The configuration of the manual gives up on a silent node within four seconds. */
const blockMs = 5_000;
const testMs = 180_000;

let cluster: KiwiCluster;
let cleanups: (() => void)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups) cleanup();
  cleanups = [];
  await cluster.destroy();
});

/** Its `closed` counts the connections that it has lost. */
function connect(port: number, options: { connectTimeout?: number; tls?: { ca: Buffer } } = {}) {
  const client = Object.assign(new Redis(port, '127.0.0.1', options), { closed: 0 });
  client.on('close', () => client.closed++).on('error', () => undefined);
  cleanups.push(() => client.disconnect());
  return client;
}

async function subscribeThroughHaproxy() {
  const stop = new AbortController();
  cleanups.push(() => stop.abort());
  const port = await startLoadBalancer({ cluster, signal: stop.signal });
  const subscribers = Array.from({ length: 9 }, () => connect(port));
  await Promise.all(subscribers.map((one) => one.subscribe('news')));
  return { port, lost: () => subscribers.filter(({ closed }) => closed > 0).length };
}

/** Resolves to null without an answer. Like a real probe, it opens a new connection. */
function probe(port: number, path: string, timeoutMs = 3_000): Promise<number | null> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(timeoutMs);
    get({ host: '127.0.0.1', port, path, agent: false, signal }, (response) => {
      resolve(response.resume().statusCode ?? null);
    }).on('error', () => resolve(null));
  });
}

/**
 * Sends the probes of the Helm chart to all nodes until the work ends, and describes the failures.
 * A probe that the main thread accepts just before a command gets no answer, but the next one must.
 */
async function failedProbesDuring(work: Promise<unknown>): Promise<string[]> {
  const progress = { isDone: false };
  const failures: string[] = [];
  const watch = async (port: number, path: string): Promise<void> => {
    let previous: number | null = 200;
    do {
      await sleep(200);
      const status = await probe(port, path, 1_000);
      if (status !== 200 && (status !== null || previous === null))
        failures.push(`${port}${path}: ${status}`);
      previous = status;
    } while (!progress.isDone);
  };
  await Promise.all([
    work.finally(() => (progress.isDone = true)),
    ...cluster.nodes.flatMap(({ port }) => [watch(port, '/readyz'), watch(port, '/healthz')]),
  ]);
  return failures;
}

async function fill(client: Redis, key: string, count: number): Promise<void> {
  for (let first = 0; first < count; first += 10_000)
    await client.sadd(
      key,
      Array.from({ length: 10_000 }, (_, i) => `member-${first + i}`),
    );
}

/** Queues enough sorts to block a node for `blockMs`, however fast this machine is. */
async function slowTransaction(client: Redis, key: string, ...options: string[]) {
  const began = performance.now();
  await client.call('SORT', key, 'ALPHA', ...options);
  const sorts = Math.ceil(blockMs / (performance.now() - began));
  const transaction = client.multi();
  for (let i = 0; i < sorts; i++) transaction.call('SORT', key, 'ALPHA', ...options);
  return transaction;
}

async function expectFrozenNodeToLoseClients(port: number, freeze: () => void): Promise<void> {
  const clients = Array.from({ length: 9 }, () => connect(port));
  await Promise.all(clients.map((one) => one.ping()));
  freeze();
  const haveMoved = async () => clients.some(({ closed }) => closed > 0);
  await waitUntil('the frozen node has lost its clients', haveMoved, 10_000);
}

needs(it, 'haproxy')(
  'keeps the clients of HAProxy during a slow write, and lets go those of a frozen node',
  async () => {
    cluster = await KiwiCluster.start(3, ['--latency-monitor-threshold=100']);
    await fill(connect(cluster.node(0).port), 's', 1_000_000);
    const { port, lost } = await subscribeThroughHaproxy();
    const writer = connect(port);
    const transaction = await slowTransaction(writer, 's', 'STORE', 'sorted');
    expect(await failedProbesDuring(transaction.incr('runs').exec())).toEqual([]);
    for (const node of cluster.nodes) {
      expect(await ask(node, 'GET', 'runs')).toBe('1');
      const slow = (await ask(node, 'SLOWLOG', 'GET', '-1')) as unknown[][];
      expect(slow.map(([, , , args]) => args)).toContainEqual([
        'SORT',
        's',
        'ALPHA',
        'STORE',
        'sorted',
      ]);
      expect(await ask(node, 'LATENCY', 'HISTORY', 'command')).not.toEqual([]);
    }
    expect([lost(), writer.closed]).toEqual([0, 0]);

    const [follower = cluster.node(0)] = await cluster.followers();
    await expectFrozenNodeToLoseClients(port, () => follower.signal('SIGSTOP'));
  },
);

needs(it, 'haproxy')(
  'keeps the clients of HAProxy while shorter slow writes follow each other',
  async () => {
    cluster = await KiwiCluster.start(3);
    const writer = connect(cluster.node(0).port);
    await fill(writer, 's', 150_000);
    const { lost } = await subscribeThroughHaproxy();
    const endMs = performance.now() + 3 * blockMs;
    while (performance.now() < endMs) await writer.call('SORT', 's', 'ALPHA', 'STORE', 'sorted');
    expect(lost()).toBe(0);
  },
);

needs(it, 'haproxy')('keeps followers ready while a slow read blocks the leader', async () => {
  cluster = await KiwiCluster.start(3);
  const reader = connect((await cluster.leader()).port);
  await fill(reader, 's', 300_000);
  const { lost } = await subscribeThroughHaproxy();
  const transaction = await slowTransaction(reader, 's', 'LIMIT', '0', '1');
  expect(await failedProbesDuring(transaction.exec())).toEqual([]);
  expect(lost()).toBe(0);
});

needs(it, 'haproxy')(
  'keeps a machine ready while another shard than the first is busy',
  async () => {
    cluster = await KiwiCluster.start(3, ['--shards=2', secretFlag]);
    // The slot of this tag belongs to shard 1.
    const writer = connect(cluster.node(0).port);
    await fill(writer, '{a}', 300_000);
    const { port, lost } = await subscribeThroughHaproxy();
    const transaction = await slowTransaction(writer, '{a}', 'STORE', '{a}sorted');
    expect(await failedProbesDuring(transaction.exec())).toEqual([]);
    expect(lost()).toBe(0);
    await expectFrozenNodeToLoseClients(port, () => cluster.node(2).signal('SIGSTOP'));
  },
);

needs(it, 'openssl')(
  'serves the clients that have connected meanwhile, with TLS and I/O threads',
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'kiwi-tls-'));
    cleanups.push(() => rmSync(directory, { recursive: true }));
    const authority = new CertificateAuthority(directory);
    const { certificate, key } = authority.issue('node');
    cluster = await KiwiCluster.start(1, [
      `--tls-certificate=${certificate}`,
      `--tls-key=${key}`,
      '--tls-clients=allowed',
      '--io-threads=2',
    ]);
    const node = cluster.node(0);
    const writer = connect(node.port);
    await fill(writer, 's', 300_000);
    const transaction = await slowTransaction(writer, 's', 'STORE', 'sorted');
    const failures = failedProbesDuring(transaction.exec());
    await sleep(1_000);
    const tls = { ca: readFileSync(authority.certificate) };
    const patient = { connectTimeout: testMs };
    const clients = Array.from({ length: 400 }, (_, i) =>
      connect(node.port, i % 10 === 0 ? { ...patient, tls } : patient),
    );
    const long = 'x'.repeat(100_000);
    const echoed = ask(node, 'ECHO', long);
    expect(await failures).toEqual([]);
    expect(await echoed).toBe(long);
    await Promise.all(clients.map((client) => client.incr('n')));
    expect(await writer.get('n')).toBe('400');
    expect(clients.filter(({ closed }) => closed > 0)).toHaveLength(0);
    await node.stop();
    expect(node.output).toContain('node_stopped');
  },
);

it('answers no probe once a command has outlasted cluster.busy_timeout_ms', async () => {
  cluster = await KiwiCluster.start(1, ['--cluster-busy-timeout-ms=1000']);
  const { port } = cluster.node(0);
  const writer = connect(port);
  await fill(writer, 's', 300_000);
  const transaction = await slowTransaction(writer, 's', 'STORE', 'sorted');
  const written = transaction.exec();
  await sleep(1_500);
  expect(await probe(port, '/readyz', 500)).toBeNull();
  await written;
  expect(await probe(port, '/readyz')).toBe(200);
});
