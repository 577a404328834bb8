import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, sleep, waitUntil } from '@kiwi/test-cluster';
import { createClient } from 'redis';
import { allDrivers, nodeRedisDriver } from './drivers.ts';
import type { Driver, DriverConnection } from './drivers.ts';
import { JobQueue } from './job-queue.ts';

/**
 * All scenarios share a single kill -9 of the leader. While all of them are active, the leader is
 * killed and started again, and they must continue.
 */
interface Stage {
  readonly cluster: KiwiCluster;
  /** Ports of the nodes that stay up. */
  readonly survivors: readonly number[];
  /** Call it when the scenario is active. */
  working(): void;
  /** Resolves when the leader was killed, has a successor, and is back. */
  readonly killed: Promise<void>;
}

type Scenario = (stage: Stage) => Promise<void>;

const plainDrivers = allDrivers.filter(({ isCluster }) => !isCluster);
const numbers = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

const nodeRedis = nodeRedisDriver(3);

/** A failed scenario must not leave loops or reconnecting clients behind for the next specs. */
const cleanups: (() => unknown)[] = [];
let hasEnded = false;

async function connect(driver: Driver, ports: readonly number[]): Promise<DriverConnection> {
  const connection = await driver.connect(ports);
  cleanups.push(() => connection.close());
  return connection;
}

const surviving = ({ survivors }: Stage, i = 0) =>
  connect(nodeRedis, [survivors[i % survivors.length] ?? 0]);

const jobs =
  (driver: Driver): Scenario =>
  async (stage) => {
    const producer = await surviving(stage);
    const queue = new JobQueue(driver.name);
    cleanups.push(() => queue.stop());
    await queue.start(driver, stage.cluster);
    queue.push(producer);
    await waitUntil('all work', () => queue.finished.every((done) => done > 0));
    stage.working();
    await stage.killed;
    const before = [...queue.finished];
    const isStuck = (done: number, i: number) => done <= (before[i] ?? 0);
    await waitUntil('all work again', () => !queue.finished.some(isStuck));
    const pushed = await queue.stopPushing();
    const isDone = async () => (await queue.done(producer)).length >= pushed;
    await waitUntil('all is done', isDone);
    const done = await queue.done(producer);
    expect(done.sort((a, b) => a - b)).toEqual(numbers(pushed));
    await queue.stop();
    await producer.close();
  };

/**
 * Increments a key with WATCH, GET, MULTI, SET and EXEC until `isOver`. Returns the number of
 * increments.
 */
async function count(connection: DriverConnection, isOver: () => boolean): Promise<number> {
  let done = 0;
  while (!isOver() && !hasEnded) {
    await connection.call('WATCH', 'count');
    const value = Number((await connection.call('GET', 'count')) ?? 0);
    if ((await connection.transaction([['SET', 'count', String(value + 1)]])) !== null) done++;
  }
  return done;
}

const watching: Scenario = async (stage) => {
  const connections = await Promise.all(
    plainDrivers.map((driver, i) => connect(driver, [stage.survivors[i % 2] ?? 0])),
  );
  let isOver = false;
  const counting = connections.map((connection) => count(connection, () => isOver));
  await sleep(50);
  stage.working();
  await stage.killed;
  isOver = true;
  const counted = (await Promise.all(counting)).reduce((a, b) => a + b);
  expect(Number(await connections[0]?.call('GET', 'count'))).toBe(counted);
  await Promise.all(connections.map((connection) => connection.close()));
};

const messages: Scenario = async (stage) => {
  const publisher = await surviving(stage, 1);
  const subscribers = await Promise.all(
    plainDrivers.map((driver) => connect(driver, [stage.survivors[0] ?? 0])),
  );
  const received: number[][] = subscribers.map(() => []);
  for (const [i, subscriber] of subscribers.entries()) {
    await subscriber.subscribe('news', (message) => received[i]?.push(Number(message)));
  }
  let isOver = false;
  let published = 0;
  const publishing = (async () => {
    while (!isOver && !hasEnded) {
      await publisher.call('PUBLISH', 'news', String(++published));
      await sleep(5);
    }
  })();
  await waitUntil('messages', () => received.every((list) => list.length > 3));
  stage.working();
  await stage.killed;
  isOver = true;
  await publishing;
  const hasLast = (list: readonly number[]) => list.at(-1) === published;
  await waitUntil('the last message', () => received.every(hasLast));
  for (const list of received) expect(list).toEqual(numbers(published));
  await Promise.all([...subscribers, publisher].map((one) => one.close()));
};

const caching: Scenario = async (stage) => {
  const socket = { host: '127.0.0.1', port: stage.survivors[0] ?? 0 };
  const reader = createClient({ RESP: 3, socket, clientSideCache: { ttl: 0, maxEntries: 0 } });
  reader.on('error', () => undefined);
  cleanups.push(() => reader.destroy());
  await reader.connect();
  const writer = await surviving(stage, 1);
  let isOver = false;
  let written = 0;
  const writing = (async () => {
    while (!isOver && !hasEnded) {
      const value = String(++written);
      await writer.call('SET', 'cached', value);
      // An old value may be visible until the invalidation arrives, but not permanently.
      const isThere = async () => hasEnded || (await reader.get('cached')) === value;
      await waitUntil('the new value', isThere);
    }
  })();
  await waitUntil('some writes', () => written > 3);
  stage.working();
  await stage.killed;
  isOver = true;
  await writing;
  reader.destroy();
  await writer.close();
};

const group: Scenario = async (stage) => {
  const producer = await surviving(stage);
  await producer.call('XGROUP', 'CREATE', 's', 'g', '$', 'MKSTREAM');
  const handled = new Set<string>();
  let isOver = false;
  const consume = async (driver: Driver, index: number) => {
    const connection = await connect(
      driver,
      stage.cluster.nodes.map(({ port }) => port),
    );
    const consumer = ['GROUP', 'g', `consumer:${index}`, 'BLOCK', '100', 'COUNT', '3'];
    while (!isOver && !hasEnded) {
      try {
        await connection.call('XREADGROUP', ...consumer, 'STREAMS', 's', '>');
        // Claims its own entries, and those of consumers whose node was killed.
        const claim = ['s', 'g', `consumer:${index}`, '0', '0', 'JUSTID'];
        const claimed = (await connection.call('XAUTOCLAIM', ...claim)) as [string, string[]];
        for (const id of claimed[1]) {
          // It handles first, because the node may die between an XACK and its reply.
          handled.add(String(id));
          await connection.call('XACK', 's', 'g', String(id));
        }
      } catch {
        await sleep(20);
      }
    }
    await connection.close();
  };
  const consumers = allDrivers.map(consume);
  const added: string[] = [];
  const adding = (async () => {
    while (!isOver && !hasEnded) {
      added.push(String(await producer.call('XADD', 's', '*', 'job', String(added.length))));
      await sleep(5);
    }
  })();
  await waitUntil('entries are handled', () => handled.size > 3);
  stage.working();
  await stage.killed;
  const before = added.length;
  await waitUntil('more entries', () => added.length > before + 10);
  await waitUntil('they are handled', () => handled.has(added[before] ?? ''));
  isOver = true;
  await adding;
  await Promise.all(consumers);
  isOver = false;
  // One of them handles the remaining entries.
  const last = consume(nodeRedis, 0);
  await waitUntil('all are handled', () => added.every((id) => handled.has(id)));
  const isAcknowledged = async () =>
    Number(((await producer.call('XPENDING', 's', 'g')) as [number])[0]) === 0;
  await waitUntil('all are acknowledged', isAcknowledged);
  isOver = true;
  await last;
  await producer.close();
};

const scenarios: Readonly<Record<string, Scenario>> = {
  ...Object.fromEntries(
    allDrivers.map((driver) => [
      `${driver.name}: ten workers lose no job, do none twice, and none is stuck`,
      jobs(driver),
    ]),
  ),
  'transactions with WATCH count exactly': watching,
  'subscribers of nodes that stay get every message': messages,
  'a client-side cache never keeps an old value': caching,
  'a group of consumers handles every entry of a stream': group,
};

describe('three nodes whose leader is killed once', () => {
  let cluster: KiwiCluster;
  const runs = new Map<string, Promise<Error | null>>();

  beforeAll(async () => {
    cluster = await KiwiCluster.start(3);
    const leader = await cluster.leader();
    const survivors = cluster.nodes.filter((node) => node !== leader).map(({ port }) => port);
    let killed: () => void = () => undefined;
    const wasKilled = new Promise<void>((resolve) => (killed = resolve));
    const atWork = Object.entries(scenarios).map(([name, scenario]) => {
      let working: () => void = () => undefined;
      const isWorking = new Promise<void>((resolve) => (working = resolve));
      const run = scenario({ cluster, survivors, working, killed: wasKilled }).then(
        () => null,
        (error: unknown) => (error instanceof Error ? error : new Error(String(error))),
      );
      runs.set(name, run);
      return Promise.race([isWorking, run]);
    });
    await Promise.all(atWork);
    await leader.kill();
    await cluster.leader();
    leader.launch();
    await leader.ready();
    killed();
  });
  afterAll(async () => {
    hasEnded = true;
    // node-redis throws if a scenario has closed the client already.
    await Promise.allSettled(cleanups.map(async (cleanUp) => cleanUp()));
    await cluster.destroy();
  });

  it.each(Object.keys(scenarios))('%s', async (name) => {
    const error = await runs.get(name);
    if (error !== null && error !== undefined) throw error;
  });
});
