import type { OracleServer } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { ask, waitUntil } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { dataAt, differencesOf, removeNearDeadlines } from './compared-data.ts';
import { removeDeadlines, writeRandomly } from './random-load.ts';
import type { LoadOptions } from './random-load.ts';

const linkTimeoutMs = 60_000;

export interface FollowOptions extends LoadOptions {
  /** How often the node that is linked to Redis is killed. */
  readonly kills: number;
}

export interface FollowResult {
  readonly writes: number;
  readonly seconds: number;
  readonly kills: number;
  readonly fullSyncs: number;
  /** How often the data of a node have differed from those of Redis. */
  readonly divergent: number;
}

/**
 * Lets a cluster follow a redis-server that receives random writes of all types, while the
 * connection breaks and leaders are killed. Compares all data after each leader.
 */
export class FollowTest {
  readonly #cluster: KiwiCluster;
  readonly #redis: OracleServer;
  readonly #options: FollowOptions;

  constructor(cluster: KiwiCluster, redis: OracleServer, options: FollowOptions) {
    this.#cluster = cluster;
    this.#redis = redis;
    this.#options = options;
  }

  async run(report: (line: string) => void = () => undefined): Promise<FollowResult> {
    const { kills } = this.#options;
    const source = await RespClient.connect({ port: this.#redis.port });
    const started = Date.now();
    let [writes, divergent] = [0, 0];
    for (let kill = 1; kill <= kills; kill++) {
      writes += await this.#underLoad(kill, async () => {
        if (kill === 1) await this.#begin(source);
        const leader = await this.#cluster.leader(linkTimeoutMs);
        await leader.kill();
        await this.#linked(source);
        leader.launch();
        await leader.ready(linkTimeoutMs);
      });
      divergent += await this.#divergentNodes(source, report);
      report(`${kill} of ${kills} leaders killed`);
    }
    const seconds = (Date.now() - started) / 1000;
    const fullSyncs = Number(fieldOf(await textOf(source, 'INFO', 'stats'), 'sync_full'));
    await source.close();
    return { writes, seconds, kills, fullSyncs, divergent };
  }

  /** Returns the number of writes. */
  async #underLoad(round: number, action: () => Promise<void>): Promise<number> {
    const options = { ...this.#options, seed: 1000 * this.#options.seed + round };
    let isOver = false;
    const [writes] = await Promise.all([
      writeRandomly(this.#redis.port, options, () => isOver, isReplicated),
      action().finally(() => (isOver = true)),
    ]);
    return writes;
  }

  async #begin(source: RespClient): Promise<void> {
    await ask(this.#cluster.node(0), 'REPLICAOF', '127.0.0.1', String(this.#redis.port));
    await this.#linked(source);
    await source.command('CLIENT', 'KILL', 'TYPE', 'replica');
    await this.#linked(source);
    // An append-only file gets an RDB base with data.
    if ((await textOf(source, 'INFO', 'persistence')).includes('aof_enabled:1')) {
      await source.command('BGREWRITEAOF');
    }
  }

  /** Waits until the leader of the cluster is connected to Redis. */
  async #linked(source: RespClient): Promise<void> {
    let fault: string | null = null;
    const isLinked = async (): Promise<boolean> => {
      const replication = await textOf(source, 'INFO', 'replication');
      const own = String(await ask(await this.#cluster.leader(), 'INFO', 'replication'));
      if (fieldOf(own, 'kiwi_master_data_missing') !== undefined) fault = own;
      if (fault !== null) return true;
      return (
        fieldOf(replication, 'connected_slaves') === '1' &&
        fieldOf(own, 'master_link_status') === 'up'
      );
    };
    await waitUntil('the leader follows Redis', isLinked, linkTimeoutMs);
    if (fault !== null) throw new Error(`the link has halted: ${String(fault)}`);
  }

  async #divergentNodes(source: RespClient, report: (line: string) => void): Promise<number> {
    await removeNearDeadlines(source);
    // WAIT waits for the last write of its connection.
    await source.command('INCR', 'comparisons');
    await this.#linked(source);
    const isApplied = async () => plainReply(await source.command('WAIT', '1', '1000')) === 1;
    await waitUntil('the cluster has applied everything', isApplied, linkTimeoutMs);
    const expected = await dataAt(this.#redis);
    const copies = await Promise.all(this.#cluster.nodes.map(dataAt));
    const differences = copies.map((found) => differencesOf(expected, found));
    for (const difference of new Set(differences.flat())) report(difference);
    return differences.filter(({ length }) => length > 0).length;
  }
}

/** After these calls, a replica of Redis itself may differ; see docs/operating/migration.md. */
function isReplicated(args: readonly string[]): boolean {
  const words = args.map((word) => word.toUpperCase());
  const has = (...wanted: string[]) => wanted.every((word) => words.includes(word));
  return !has('BITFIELD', 'FAIL') && !has('MINID', '~', 'ACKED') && !has('XDELEX', 'DELREF');
}

async function textOf(client: RespClient, ...args: string[]): Promise<string> {
  return String(plainReply(await client.command(...args)));
}

/** The value of one line of INFO. */
function fieldOf(info: string, name: string): string | undefined {
  return new RegExp(`^${name}:(.*)\r$`, 'm').exec(info)?.[1];
}

const timeoutMs = 60_000;

/**
 * Lets a redis-server follow two nodes in turn, each until it is killed. The third node receives
 * random writes meanwhile. Compares all data at the end.
 */
export async function runReplicaTest(
  cluster: KiwiCluster,
  redis: OracleServer,
  options: FollowOptions,
): Promise<FollowResult> {
  const { kills } = options;
  const { port } = cluster.node(2);
  const startMs = Date.now();
  let isOver = false;
  let fullSyncs = 0;
  const loading = writeRandomly(port, options, () => isOver);
  const isLinked = async () => String(await ask(redis, 'INFO')).includes('master_link_status:up');
  try {
    for (let round = 0; round <= kills; round++) {
      const [node, lost] = [cluster.node(round % 2), cluster.node(1 - (round % 2))];
      if (round > 0) await lost.kill();
      await ask(redis, 'REPLICAOF', '127.0.0.1', String(node.port));
      await waitUntil('Redis follows its next node', isLinked, timeoutMs);
      if (round > 0) await lost.start();
      fullSyncs += Number(/sync_full:(\d+)/.exec(String(await ask(node, 'INFO', 'stats')))?.[1]);
    }
  } finally {
    isOver = true;
  }
  const writes = await loading;
  const seconds = (Date.now() - startMs) / 1000;
  const client = await RespClient.connect({ port });
  await removeDeadlines(client).finally(() => client.close());
  await ask({ port }, 'SET', 'the end', 'yes');
  await waitUntil('Redis has all', async () => (await ask(redis, 'GET', 'the end')) === 'yes');
  const [expected, ...digests] = await Promise.all(
    [redis, ...cluster.nodes].map((server) => ask(server, 'DEBUG', 'DIGEST')),
  );
  const divergent = digests.filter((digest) => digest !== expected).length;
  return { writes, seconds, kills, fullSyncs, divergent };
}
