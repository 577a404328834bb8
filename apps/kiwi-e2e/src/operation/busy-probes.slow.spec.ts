import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { ask, calmFlags, KiwiCluster, secretFlag, sleep, waitUntil } from '@kiwi/test-cluster';
import { inSoak, needs } from '@kiwi/test-needs';
import { Redis } from 'ioredis';
import { startLoadBalancer } from '../harness/load-balancer.ts';
import { CertificateAuthority } from '../security/certificate-authority.ts';

/** The configuration of the manual gives up on a silent node within four seconds. */
const blockMs = 5_000;
/** Only the soak holds the nodes to the timeouts of HAProxy and of the Helm chart's probes. */
const isTimed = inSoak(true, false);
const electionFlags = isTimed ? [] : calmFlags;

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
function probe(port: number, path: string, timeoutMs = 120_000): Promise<number | null> {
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

/** Whether a probe has succeeded while a PING at the port `blocked` went unanswered. */
async function isAnsweredWhileBlocked(port: number, path: string, blocked: number) {
  const ping = ask({ port: blocked }, 'PING').then(() => false);
  const staysBlocked = () => Promise.race([ping, sleep(200).then(() => true)]);
  if (!(await staysBlocked())) return false;
  const status = await probe(port, path, 1_000);
  if (status === null) return false;
  expect([port, path, status]).toEqual([port, path, 200]);
  return staysBlocked();
}

/**
 * Repeats the work until all nodes have answered their probes during it. Returns how often it ran.
 * @param blockedPortOf the process whose main thread the work occupies, for the port of a node
 */
async function expectProbesAnswered(
  work: () => Promise<unknown>,
  blockedPortOf = (port: number) => port,
): Promise<number> {
  if (isTimed) {
    expect(await failedProbesDuring(work())).toEqual([]);
    return 1;
  }
  const unanswered = new Set(
    cluster.nodes.flatMap(({ port }) => ['/readyz', '/healthz'].map((path) => ({ port, path }))),
  );
  let runs = 0;
  for (; unanswered.size > 0 && runs < 10; runs++) {
    const progress = { isDone: false };
    const watching = [...unanswered].map(async (one) => {
      for (; !progress.isDone && unanswered.has(one); await sleep(100)) {
        if (await isAnsweredWhileBlocked(one.port, one.path, blockedPortOf(one.port)))
          unanswered.delete(one);
      }
    });
    await Promise.all([work().finally(() => (progress.isDone = true)), ...watching]);
  }
  expect([...unanswered]).toEqual([]);
  return runs;
}

async function fill(client: Redis, key: string, count: number): Promise<void> {
  for (let first = 0; first < count; first += 10_000)
    await client.sadd(
      key,
      Array.from({ length: 10_000 }, (_, i) => `member-${first + i}`),
    );
}

/** Returns a function that queues enough sorts to block a node for `blockMs` on this machine. */
async function slowTransaction(client: Redis, key: string, ...options: string[]) {
  const began = performance.now();
  await client.call('SORT', key, 'ALPHA', ...options);
  const sorts = Math.ceil(blockMs / (performance.now() - began));
  return () => {
    const transaction = client.multi();
    for (let i = 0; i < sorts; i++) transaction.call('SORT', key, 'ALPHA', ...options);
    return transaction;
  };
}

async function expectFrozenNodeToLoseClients(port: number, freeze: () => void): Promise<void> {
  const clients = Array.from({ length: 9 }, () => connect(port));
  await Promise.all(clients.map((one) => one.ping()));
  freeze();
  const haveMoved = async () => clients.some(({ closed }) => closed > 0);
  await waitUntil('the frozen node has lost its clients', haveMoved, isTimed ? 10_000 : undefined);
}

needs(it, 'haproxy')(
  'stays ready during a slow write, and lets HAProxy move the clients of a frozen node',
  async () => {
    cluster = await KiwiCluster.start(3, [...electionFlags, '--latency-monitor-threshold=100']);
    await fill(connect(cluster.node(0).port), 's', 1_000_000);
    const { port, lost } = await subscribeThroughHaproxy();
    const writer = connect(isTimed ? port : cluster.node(0).port);
    const transaction = await slowTransaction(writer, 's', 'STORE', 'sorted');
    const runs = await expectProbesAnswered(() => transaction().incr('runs').exec());
    for (const node of cluster.nodes) {
      expect(await ask(node, 'GET', 'runs')).toBe(String(runs));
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
    if (isTimed) expect([lost(), writer.closed]).toEqual([0, 0]);

    const [follower = cluster.node(0)] = await cluster.followers();
    await expectFrozenNodeToLoseClients(port, () => follower.signal('SIGSTOP'));
  },
);

if (isTimed)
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
  cluster = await KiwiCluster.start(3, electionFlags);
  const leader = await cluster.leader();
  const reader = connect(leader.port);
  await fill(reader, 's', 300_000);
  const { lost } = await subscribeThroughHaproxy();
  const transaction = await slowTransaction(reader, 's', 'LIMIT', '0', '1');
  await expectProbesAnswered(
    () => transaction().exec(),
    () => leader.port,
  );
  if (isTimed) expect(lost()).toBe(0);
});

needs(it, 'haproxy')(
  'keeps a machine ready while another shard than the first is busy',
  async () => {
    cluster = await KiwiCluster.start(3, [...electionFlags, '--shards=2', secretFlag]);
    // The slot of this tag belongs to shard 1.
    const writer = connect(cluster.node(0).port);
    await fill(writer, '{a}', 300_000);
    const { port, lost } = await subscribeThroughHaproxy();
    const transaction = await slowTransaction(writer, '{a}', 'STORE', '{a}sorted');
    await expectProbesAnswered(
      () => transaction().exec(),
      (first) => first + 1,
    );
    if (isTimed) expect(lost()).toBe(0);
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
    const probing = expectProbesAnswered(() => transaction().exec());
    await sleep(1_000);
    const tls = { ca: readFileSync(authority.certificate) };
    const patient = { connectTimeout: 600_000 };
    const clients = Array.from({ length: 400 }, (_, i) =>
      connect(node.port, i % 10 === 0 ? { ...patient, tls } : patient),
    );
    const long = 'x'.repeat(100_000);
    const echoed = ask(node, 'ECHO', long);
    await probing;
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
  await waitUntil('probes get no answer while the command runs', async () => {
    const progress = { isDone: false };
    const written = transaction()
      .exec()
      .finally(() => (progress.isDone = true));
    // The main thread may have accepted the first of them just before the command.
    let silent = 0;
    for (; silent < 2 && !progress.isDone; await sleep(100))
      silent = (await probe(port, '/readyz', 500)) === null ? silent + 1 : 0;
    await written;
    return silent === 2;
  });
  expect(await probe(port, '/readyz')).toBe(200);
});
