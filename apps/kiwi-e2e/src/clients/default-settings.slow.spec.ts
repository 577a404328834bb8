import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster, sleep, testShards, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { inSoak, needs } from '@kiwi/test-needs';
import { buildMsMax } from '../harness/builds.ts';
import { Counters } from './counters.ts';
import { startLibraries } from './libraries.ts';
import type { Form, Library } from './libraries.ts';

const allForms = ['command', 'pipeline', 'transaction'] as const;
/** Kiwi answers a second before the libraries give up. A node that stands still cannot. */
const stallMs = 700;
/** Only the soak runs the cases that depend on that second. */
const isTimed = inSoak(true, false);

let libraries: Library[] = [];
const cleanups: (() => unknown)[] = [];

async function startWithDefaults(count: number): Promise<KiwiCluster> {
  const cluster = await KiwiCluster.prepared(count);
  await cluster.launch();
  return cluster;
}

async function countersAt(server: { port: number }, forms: readonly Form[] = allForms) {
  const counters = await Counters.connect(libraries, forms, server);
  cleanups.push(() => counters.close());
  return counters;
}

/** Sends PING ten times a second until `event` has happened. Returns the longest round. */
async function longestPingMs(node: KiwiProcess, event: Promise<unknown>): Promise<number> {
  let longestMs = 0;
  for (let isOver = false; !isOver;) {
    const began = performance.now();
    await ask(node, 'PING');
    isOver = await Promise.race([event.then(() => true), sleep(100).then(() => false)]);
    longestMs = Math.max(longestMs, performance.now() - began);
  }
  return longestMs;
}

type Fault = (counters: Counters) => Promise<unknown>;

/**
 * Expects that no call to a node counts twice, and that each successful one counts. Libraries do
 * resend to a node that the host has stalled, so a wrong result then gets up to two more attempts.
 */
async function expectOnce(prepare: () => Promise<[KiwiProcess, Fault]>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const [node, fault] = await prepare();
    const counters = await countersAt(node);
    const pingMs = await longestPingMs(node, fault(counters));
    const faults = await counters.faults(node);
    if (faults.length === 0 || pingMs < stallMs || attempt === 3) return expect(faults).toEqual([]);
  }
}

/** So many that their index takes longer to build than the libraries wait. */
function storeTexts(node: KiwiProcess): Promise<void> {
  const textOf = (id: number) =>
    Array.from({ length: 100 }, (_, i) => `word${(id * (i + 1)) % 50_021}`).join(' ');
  return withClient(node, async (client) => {
    const store = (id: number) => client.command('HSET', `text:${id}`, 'body', textOf(id));
    for (let first = 0; first < 30_000; first += 500)
      await Promise.all(Array.from({ length: 500 }, (_, i) => store(first + i)));
  });
}

needs(
  describe,
  'go',
  'java',
  'javac',
  'mvn',
  'rq',
)('six client libraries with their default settings', () => {
  let folder: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kiwi-clients-'));
    libraries = await startLibraries(folder);
  }, buildMsMax);
  afterEach(async () => {
    for (const cleanUp of cleanups.splice(0)) await cleanUp();
  });
  afterAll(async () => {
    for (const library of libraries) library.stop?.();
    await rm(folder, { recursive: true });
  });

  describe('at a follower, count each write once', () => {
    let cluster: KiwiCluster;

    beforeAll(async () => void (cluster = await startWithDefaults(3)));
    afterAll(() => cluster.destroy());

    async function roles() {
      const leader = await cluster.leader();
      const [own, other] = cluster.nodes.filter((node) => node !== leader);
      return { leader, own: own as KiwiProcess, other: other as KiwiProcess };
    }

    if (isTimed)
      it.each([
        [3, 'after the node has lost its leader'],
        [7, 'after the node has lost its leader'],
        [3, 'while the node still trusts its leader'],
        [7, 'while the node still trusts its leader'],
      ])('that comes %d s before the end of an outage, %s', (seconds, when) =>
        expectOnce(async () => {
          const { leader, own, other } = await roles();
          const outage: Fault = async (counters) => {
            for (const node of [leader, other]) node.signal('SIGSTOP');
            const hasNoLeader = async () => (await own.status()).leader_id === null;
            if (when.startsWith('after')) await waitUntil('no leader', hasNoLeader);
            const calls = counters.call();
            await sleep(seconds * 1000);
            for (const node of [leader, other]) node.signal('SIGCONT');
            await calls;
          };
          return [own, outage];
        }),
      );

    it.each(inSoak<NodeJS.Signals[]>(['SIGSTOP', 'SIGKILL'], ['SIGKILL']))(
      'through a failover after %s',
      (signal) =>
        expectOnce(async () => {
          const { leader, own } = await roles();
          const { leader_id: formerId } = await own.status();
          const hasNext = async () => ![null, formerId].includes((await own.status()).leader_id);
          async function replaceLeader(): Promise<void> {
            // The leader has writes in flight by then.
            await ask(own, 'INCR', 'failovers');
            leader.signal(signal);
            await waitUntil('another member leads', hasNext);
          }
          const failover: Fault = async (counters) => {
            await counters.callUntil(replaceLeader());
            await leader.kill();
            leader.launch();
            await leader.ready();
          };
          return [own, failover];
        }),
    );
  });

  describe('at a single node', () => {
    let cluster: KiwiCluster;

    beforeAll(async () => void (cluster = await startWithDefaults(1)));
    afterAll(() => cluster.destroy());

    it('resend after a broken connection as the manual says', async () => {
      const node = cluster.node(0);
      const breaking = { connections: 0, opened: 0 };
      // It closes the connections that exist when it is told to, in place of their next reply.
      const proxy = createServer((client) => {
        const number = ++breaking.opened;
        const server = connect(node.port, '127.0.0.1');
        const close = () => [client, server].forEach((socket) => socket.destroy());
        for (const socket of [client, server]) socket.on('error', close).on('close', close);
        client.pipe(server);
        server.on('data', (reply) =>
          number <= breaking.connections ? close() : client.write(reply),
        );
      });
      await once(proxy.listen(0, '127.0.0.1'), 'listening');
      cleanups.push(() => proxy.close());
      const counters = await countersAt(proxy.address() as AddressInfo, ['command']);
      breaking.connections = breaking.opened;
      const outcomes = (await counters.call()).map(async ({ library, keys }) => [
        library,
        Number(await ask(node, 'GET', ...keys)) > 1 ? 'resends' : 'does not resend',
      ]);
      expect(Object.fromEntries(await Promise.all(outcomes))).toEqual({
        'redis-py': 'resends',
        'go-redis': 'resends',
        ioredis: 'resends',
        'node-redis': 'does not resend',
        Jedis: 'does not resend',
        Lettuce: 'resends',
      });
    });

    if (isTimed)
      it('count each write once beside a query whose index a restart builds', async () => {
        const node = cluster.node(0);
        await storeTexts(node);
        const schema = ['PREFIX', '1', 'text:', 'SCHEMA', 'body', 'TEXT'];
        await ask(node, 'FT.CREATE', 'index', ...schema);
        await expectOnce(async () => {
          await node.stop();
          node.launch();
          // Readiness would wait for the index.
          const serves = async () => (await ask(node, 'GET', 'absent')) === null;
          await waitUntil('GET works', serves);
          const query: Fault = async (counters) => {
            await counters.call('search');
            // With shards, a transaction cannot contain a query.
            if (testShards === 1) await counters.untilAllSucceed('search');
          };
          return [node, query];
        });
      });
  });
});
