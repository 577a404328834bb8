/** The work on large values that no command causes. */
import type { ValueType } from '@kiwi/keyspace';
import { KiwiCluster, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { callsOf, forms } from './calls.ts';
import { creations, queriesOf } from './indexes.ts';
import {
  deathOf,
  patienceMs,
  plainNodeFlags,
  send,
  smallNodeFlags,
  startSmall,
} from './small-node.ts';
import type { Shape } from './values.ts';

/** The shape of the values in each database of a node. */
export type Databases = ReadonlyMap<number, Shape>;

export interface BackgroundWork {
  readonly name: string;
  readonly cause: (node: KiwiProcess, databases: Databases, heap: number) => Promise<void>;
}

export function backgroundWork(type: ValueType, hasBudget: boolean): BackgroundWork[] {
  const works: BackgroundWork[] = [
    { name: 'expiry of keys', cause: expire('PEXPIREAT KEY DEADLINE', 'DBSIZE') },
    { name: 'eviction', cause: evict },
    { name: 'records of feeds', cause: record },
    {
      name: 'snapshots and digests',
      cause: (node, _, heap) => catchUp(node, heap, hasBudget ? smallNodeFlags : plainNodeFlags),
    },
  ];
  if (type === 'hash' || type === 'ReJSON-RL') {
    works.push({ name: 'search', cause: search(type === 'hash' ? 'hashes' : 'documents') });
  }
  const cause = expire('HPEXPIREAT KEY DEADLINE FIELDS 1 f0', 'HEXISTS KEY f0');
  return type === 'hash' ? [...works, { name: 'expiry of fields', cause }] : works;
}

/** All deadlines pass while the node is stopped, so that they are due in one entry. */
function expire(setting: string, counting: string): BackgroundWork['cause'] {
  return async (node, databases, heap) => {
    const setDeadlines = async (deadlineMs: number): Promise<void> => {
      const line = setting.replace('DEADLINE', `${deadlineMs}`);
      for (const [db, shape] of databases) await send(node, db, callsOf(line, shape));
    };
    const startedMs = Date.now();
    await setDeadlines(startedMs + 3_600_000);
    const deadlineMs = Date.now() + 1.5 * (Date.now() - startedMs) + 500;
    await setDeadlines(Math.ceil(deadlineMs));
    await node.kill();
    await waitUntil('the deadlines pass', () => Date.now() > deadlineMs, patienceMs);
    await startSmall(node, heap);
    for (const [db, shape] of databases) {
      const last = callsOf(counting, shape).slice(-1);
      await until(node, 'all has expired', async () => (await send(node, db, last))[1] === '0');
    }
  };
}

/** Feeds look at the large values when these expire. Then one step fills many feeds. */
async function record(node: KiwiProcess, databases: Databases, heap: number): Promise<void> {
  const create = (name: string) => ['FEED', 'CREATE', name, 'VALUES', '64kb'];
  for (const db of databases.keys()) await send(node, db, [create(`of-${db}`)]);
  await expire('PEXPIREAT KEY DEADLINE', 'DBSIZE')(node, databases, heap);
  const numbers = Array.from({ length: 50 }, (_, i) => `${i}`);
  const step = ['MSET', ...numbers.flatMap((key) => [key, key.padEnd(65_000, 'x')])];
  await send(node, 14, [...numbers.map(create), step]);
  const length = await send(node, 14, [['XLEN', '__feed__:49']]);
  if (!node.running) await deathOf(node);
  if (!length.startsWith(':50')) throw new Error(`the step has no records: ${length}`);
  await send(node, 14, [
    ['XREAD', 'STREAMS', ...numbers.map((name) => `__feed__:${name}`), ...numbers.map(() => '0')],
  ]);
}

/** Each shape comes into database 0 in turn. An index is built, or fails, and then gets queries. */
function search(index: string): BackgroundWork['cause'] {
  return async (node, databases) => {
    const created = await send(node, 0, creations);
    if (!/^(\+OK|-OOM)/.test(created)) throw new Error(`the index was refused: ${created}`);
    for (const db of databases.keys()) {
      await send(node, 0, [['SWAPDB', '0', `${db}`]]);
      const count = () => send(node, 0, [['FT.SEARCH', index, '*', 'LIMIT', '0', '0']]);
      await until(node, 'the backfill ends', async () => !(await count()).startsWith('-LOADING'));
      for (const query of queriesOf(index)) {
        const calls = Array<typeof query>(4).fill(query);
        await send(node, 0, [...calls, ...forms.multi(calls)]);
      }
    }
  };
}

async function evict(node: KiwiProcess): Promise<void> {
  await send(node, 0, [['CONFIG', 'SET', 'maxmemory', '20mb', 'maxmemory-policy', 'allkeys-lfu']]);
  const hasRoom = async () => (await send(node, 0, [['SET', 'k', 'v']])).startsWith('+OK');
  await until(node, 'a write fits', hasRoom);
}

/** A new member receives all data in a snapshot, compares them, and leaves again. */
async function catchUp(first: KiwiProcess, heap: number, flags: readonly string[]): Promise<void> {
  const cluster = await KiwiCluster.prepared(1, flags);
  const late = cluster.node(0);
  const address = `127.0.0.1:${first.port}`;
  const restartBoth = async (digestMs: number): Promise<void> => {
    const both = ['--cluster-enabled=true', `--cluster-digest-interval-ms=${digestMs}`];
    await Promise.all([first.kill(), late.kill()]);
    await Promise.all([
      startSmall(first, heap, [...both, '--cluster-node-id=1', `--cluster-members=1:${address}`]),
      startSmall(late, heap, [...both, '--cluster-node-id=2', `--cluster-join=${address}`]),
    ]);
  };
  const untilLate = (what: string, holds: () => Promise<boolean>) =>
    Promise.race([until(late, what, holds), deathOf(first)]);
  try {
    await restartBoth(0);
    const members = async () => (await fetch(`http://${address}/cluster/members`)).text();
    await untilLate('both vote', async () => (await members()).match(/"voter"/g)?.length === 2);
    // A leader now needs both members, so its first round covers all data on both.
    await restartBoth(1);
    await untilLate('all data are compared', async () => (await roundsOf(late)) > 0);
    const leave = () => send(first, 0, [['RAFT.NODE', 'REMOVE', '2']]);
    await until(first, 'the member has left', async () => (await leave()).startsWith('+OK'));
  } finally {
    await cluster.destroy();
  }
}

async function roundsOf({ port }: KiwiProcess): Promise<number> {
  const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  return Number(/^kiwi_digest_rounds_total\S* (\d+)/m.exec(metrics)?.[1]);
}

async function until(node: KiwiProcess, what: string, holds: () => Promise<boolean>) {
  await waitUntil(what, async () => !node.running || (await holds()), patienceMs);
  if (!node.running) await deathOf(node);
}
