import { setMaxListeners } from 'node:events';
import type { SeededRandom } from '@kiwi/kernel/testing';
import { ask, sleep, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiCluster, KiwiProcess } from '@kiwi/test-cluster';
import { outcomeOf } from '../../../harness/outcome.ts';
import { report } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { Balancer } from './balancer.ts';
import { ChangeLedger } from './change-ledger.ts';
import type { SeenRecord } from './change-ledger.ts';
import { feedReaders, fieldsOf } from './feed-readers.ts';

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

/** A feed on a cluster: a writer at each node, the readers of all clients, and what they get. */
export class FeedRun implements Clients {
  readonly #ledger = new ChangeLedger();
  readonly #stage: Stage;
  readonly #writing = new AbortController();
  readonly #reading = new AbortController();
  #readers: readonly Reader[] = [];
  #writers: readonly Promise<void>[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get operations(): number {
    return this.#ledger.count('acknowledged');
  }

  async start(): Promise<void> {
    const { cluster, dice } = this.#stage;
    await ask(cluster.node(0), 'FEED', 'CREATE', 'soak', 'PREFIX', 'k:', 'MAXBYTES', '1gb');
    this.#readers = await startReaders(cluster, this.#reading.signal);
    const { signal } = this.#writing;
    this.#writers = cluster.nodes.map((node, i) =>
      write(node, keysOf(i), this.#ledger, dice.fork(), signal),
    );
  }

  /** The last victim stays down, so that the others must have every record. */
  async whileDown(_: unknown, isLastRound: boolean): Promise<void> {
    if (isLastRound) await this.working().then(() => this.finish());
  }

  /** Waits until every reader has got further records. */
  async working(): Promise<void> {
    if (this.#writing.signal.aborted) return;
    const before = this.#readers.map(({ records }) => records.length);
    // Fewer may have been on their way before a kill.
    const hasAdvanced = (one: Reader, i: number) => one.records.length > (before[i] ?? 0) + 100;
    return until('have got further records', this.#readers, hasAdvanced);
  }

  /** Stops writing, lets the readers catch up, and compares. */
  async finish(): Promise<void> {
    if (this.#writing.signal.aborted) return;
    const { cluster, print } = this.#stage;
    this.#writing.abort();
    await Promise.all(this.#writers);
    const data = await catchUp(cluster, this.#ledger, this.#readers);
    for (const { name, records, errors, balancer } of this.#readers) {
      const counts = `${records.length} records, ${balancer.connections} connections, ${errors.length} errors`;
      print(`${name}: ${counts} ${[...new Set(errors)].join(' | ')}`);
    }
    const seen = this.#readers.map(({ records }) => records);
    const writes = { acknowledged: this.operations, unknown: this.#ledger.count('unknown') };
    this.#stage.counts['reconnections'] = this.#readers.reduce(
      (sum, { balancer }) => sum + balancer.connections - 1,
      0,
    );
    report(this.#stage, 'feeds', writes, this.#ledger.faultsOf(seen, data));
    await this.stop();
  }

  async stop(): Promise<void> {
    this.#writing.abort();
    this.#reading.abort();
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
        stream: '__feed__:soak',
        firstId: info['position'] ?? '',
        signal,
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
  dice: SeededRandom,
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
        await sleep(dice.below(40));
      }
    }).catch(() => sleep(50));
  }
}

/** Writes a last key, waits until every reader has its record, and returns the data. */
async function catchUp(cluster: KiwiCluster, ledger: ChangeLedger, readers: readonly Reader[]) {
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
