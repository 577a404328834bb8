import type { OracleServer } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { ask } from '../harness/ask.ts';
import type { KiwiCluster } from '../harness/kiwi-cluster.ts';
import { waitUntil } from '../harness/wait-until.ts';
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
  /** Nodes whose data differ from those of Redis at the end. */
  readonly divergent: number;
}

/**
 * Lets a cluster follow a redis-server that receives random writes of all types, while the
 * connection breaks and leaders are killed. Compares all data at the end.
 */
export class FollowTest {
  readonly #cluster: KiwiCluster;
  readonly #redis: OracleServer;
  readonly #options: FollowOptions;

  /** Both sides need DEBUG. */
  constructor(cluster: KiwiCluster, redis: OracleServer, options: FollowOptions) {
    this.#cluster = cluster;
    this.#redis = redis;
    this.#options = options;
  }

  async run(report: (line: string) => void = () => undefined): Promise<FollowResult> {
    const { kills } = this.#options;
    const source = await RespClient.connect({ port: this.#redis.port });
    const started = Date.now();
    let isOver = false;
    const loading = writeRandomly(this.#redis.port, this.#options, () => isOver, isReplicated);
    try {
      await ask(this.#cluster.node(0), 'REPLICAOF', '127.0.0.1', String(this.#redis.port));
      await this.#linked(source);
      await source.command('CLIENT', 'KILL', 'TYPE', 'replica');
      await this.#linked(source);
      for (let kill = 1; kill <= kills; kill++) {
        const leader = await this.#cluster.leader(linkTimeoutMs);
        await leader.kill();
        await this.#linked(source);
        leader.launch();
        await leader.ready(linkTimeoutMs);
        report(`${kill} of ${kills} leaders killed`);
      }
    } finally {
      isOver = true;
    }
    const writes = await loading;
    const seconds = (Date.now() - started) / 1000;
    const divergent = await this.#divergentNodes(source);
    const fullSyncs = Number(fieldOf(await textOf(source, 'INFO', 'stats'), 'sync_full'));
    await source.close();
    return { writes, seconds, kills, fullSyncs, divergent };
  }

  /** Waits until the leader of the cluster is connected to Redis. */
  async #linked(source: RespClient): Promise<void> {
    const isLinked = async (): Promise<boolean> => {
      const replication = await textOf(source, 'INFO', 'replication');
      const own = String(await ask(await this.#cluster.leader(), 'INFO', 'replication'));
      return (
        fieldOf(replication, 'connected_slaves') === '1' &&
        fieldOf(own, 'master_link_status') === 'up'
      );
    };
    await waitUntil('the leader follows Redis', isLinked, linkTimeoutMs);
  }

  async #divergentNodes(source: RespClient): Promise<number> {
    await removeDeadlines(source);
    const isApplied = async () => plainReply(await source.command('WAIT', '1', '1000')) === 1;
    await waitUntil('the cluster has applied everything', isApplied, linkTimeoutMs);
    const expected = plainReply(await source.command('DEBUG', 'DIGEST'));
    const digests = await Promise.all(
      this.#cluster.nodes.map((node) => ask(node, 'DEBUG', 'DIGEST')),
    );
    return digests.filter((digest) => digest !== expected).length;
  }
}

/** Redis 7.2 does not tell its replicas about a string that a failed BITFIELD has made longer. */
function isReplicated([name = '', ...args]: readonly string[]): boolean {
  return !(name.toUpperCase() === 'BITFIELD' && args.includes('FAIL'));
}

async function textOf(client: RespClient, ...args: string[]): Promise<string> {
  return String(plainReply(await client.command(...args)));
}

/** The value of one line of INFO. */
function fieldOf(info: string, name: string): string | undefined {
  return new RegExp(`^${name}:(.*)\r$`, 'm').exec(info)?.[1];
}
