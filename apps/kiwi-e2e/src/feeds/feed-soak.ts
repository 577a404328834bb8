/** Readers of a feed miss and repeat nothing while nodes are killed and writers go on. */
import { setMaxListeners } from 'node:events';
import type { Reply } from '@kiwi/resp-protocol/testing';
import { ask, withClient } from '../harness/ask.ts';
import { KiwiCluster, secretFlag } from '../harness/kiwi-cluster.ts';
import type { KiwiProcess } from '../harness/kiwi-process.ts';
import { sleep, waitUntil } from '../harness/wait-until.ts';
import { Balancer } from './balancer.ts';
import { ChangeLedger } from './change-ledger.ts';
import type { Outcome, SeenRecord } from './change-ledger.ts';
import { feedReaders, fieldsOf } from './feed-readers.ts';

export interface FeedSoakOptions {
  readonly kills: number;
  readonly shards: number;
}

interface Reader {
  readonly name: string;
  readonly records: SeenRecord[];
  readonly errors: string[];
  readonly balancer: Balancer;
}

/** Long enough for a machine that is busy with other tests. */
const patienceMs = 240_000;
const keysPerWriter = 8;
const keysOf = (writer: number) =>
  Array.from({ length: keysPerWriter }, (_, i) => `k:${writer}:${i}`);
const randomBelow = (bound: number) => Math.floor(Math.random() * bound);

export async function soakFeed({ kills, shards }: FeedSoakOptions, log: (line: string) => void) {
  const cluster = await KiwiCluster.prepared(3, [
    ...(shards > 1 ? [`--shards=${shards}`, secretFlag] : []),
    // Nodes then return from checkpoints, and some get a snapshot.
    '--checkpoint-log-bytes=100000',
    '--checkpoint-trailing-bytes=20000',
  ]);
  const { nodes } = cluster;
  const [writing, reading] = [new AbortController(), new AbortController()];
  const ledger = new ChangeLedger();
  let hasPassed = false;
  try {
    for (const node of nodes) node.launch();
    await Promise.all(nodes.map((node) => node.ready(patienceMs)));
    await ask(cluster.node(0), 'FEED', 'CREATE', 'soak', 'PREFIX', 'k:', 'MAXBYTES', '1gb');
    const readers = await startReaders(cluster, reading.signal);
    const writers = nodes.map((node, i) => write(node, keysOf(i), ledger, writing.signal));
    await untilAllAdvance(readers);
    for (let kill = 1; kill <= kills; kill++) {
      const victim = kill === 1 ? await cluster.leader() : cluster.node(randomBelow(nodes.length));
      await victim.kill();
      log(
        `Kill ${kill}: node ${nodes.indexOf(victim) + 1}, after ${ledger.count('acknowledged')} writes`,
      );
      if (kill < kills) {
        await sleep(randomBelow(2000));
        victim.launch();
        await victim.ready(patienceMs);
      }
      await untilAllAdvance(readers);
    }
    writing.abort();
    await Promise.all(writers);
    const data = await finish(cluster, ledger, readers);
    const faults = ledger.faultsOf(
      readers.map(({ records }) => records),
      data,
    );
    for (const { name, records, errors, balancer } of readers) {
      const counts = `${records.length} records, ${balancer.connections} connections, ${errors.length} errors`;
      log(`${name}: ${counts} ${[...new Set(errors)].join(' | ')}`);
    }
    hasPassed = Object.values(faults).every((count) => count === 0);
    const [acknowledged, unknown] = [ledger.count('acknowledged'), ledger.count('unknown')];
    const reconnections = readers.reduce((sum, { balancer }) => sum + balancer.connections - 1, 0);
    return { counts: { kills, shards, acknowledged, unknown, reconnections }, faults };
  } finally {
    writing.abort();
    reading.abort();
    if (hasPassed) await cluster.destroy();
    else log(`The data and the output of the nodes are in ${await cluster.keepFiles()}`);
  }
}

/** Each client reads once at each node, and goes to another node when its own is killed. */
async function startReaders(cluster: KiwiCluster, signal: AbortSignal): Promise<Reader[]> {
  const info = fieldsOf((await ask(cluster.node(0), 'FEED', 'INFO', 'soak')) as string[]);
  const readers: Reader[] = [];
  setMaxListeners(0, signal);
  for (const [name, start] of Object.entries(feedReaders)) {
    for (const i of cluster.nodes.keys()) {
      const balancer = new Balancer(cluster.nodes, i);
      const reader: Reader = { name: `${name} ${i + 1}`, records: [], errors: [], balancer };
      readers.push(reader);
      start({
        ...{ stream: '__feed__:soak', firstId: info['position'] ?? '', signal },
        port: await balancer.listen(signal),
        onRecord: (record) => reader.records.push(record),
        onError: (message) => reader.errors.push(message),
      });
    }
  }
  return readers;
}

async function write(
  node: KiwiProcess,
  keys: readonly string[],
  ledger: ChangeLedger,
  signal: AbortSignal,
) {
  while (!signal.aborted) {
    await withClient(node, async (client) => {
      while (!signal.aborted) {
        const set = async (key: string) => {
          const value = ledger.begin(key);
          ledger.settle(value, outcomeOf(await client.command('SET', key, value)));
        };
        await Promise.all(keys.map(set));
        await sleep(randomBelow(40));
      }
    }).catch(() => sleep(50));
  }
}

function outcomeOf(reply: Reply): Outcome {
  if (reply.type !== 'error') return 'acknowledged';
  return reply.line.startsWith('INDETERMINATE') ? 'unknown' : 'refused';
}

/** Writes a last key, waits until every reader has its record, and returns the data. */
async function finish(cluster: KiwiCluster, ledger: ChangeLedger, readers: readonly Reader[]) {
  const node = cluster.nodes.find(({ running }) => running) as KiwiProcess;
  const keys = cluster.nodes.flatMap((_, i) => keysOf(i));
  // FEED INFO raises the clocks of all shards, so the next record has the highest id.
  await waitUntil(
    'the feed answers',
    async () => Array.isArray(await ask(node, 'FEED', 'INFO', 'soak')),
    patienceMs,
  );
  const last = ledger.begin('k:last');
  if ((await ask(node, 'SET', 'k:last', last)) === 'OK') ledger.settle(last, 'acknowledged');
  await until('have the last record', readers, ({ records }) => records.at(-1)?.value === last);
  const values = (await ask(node, 'MGET', ...keys)) as unknown[];
  return new Map(keys.map((key, i) => [key, values[i]]));
}

function untilAllAdvance(readers: readonly Reader[]): Promise<void> {
  const before = readers.map(({ records }) => records.length);
  // Fewer may have been on their way before a kill.
  return until(
    'have got further records',
    readers,
    (one, i) => one.records.length > (before[i] ?? 0) + 100,
  );
}

async function until(
  what: string,
  readers: readonly Reader[],
  holds: (reader: Reader, i: number) => boolean,
) {
  const late = () => readers.filter((one, i) => !holds(one, i));
  const names = () => late().map(({ name, errors }) => `${name} (${errors.at(-1) ?? 'no error'})`);
  await waitUntil(
    () => `${names().join(', ')} ${what}`,
    () => late().length === 0,
    patienceMs,
  );
}
