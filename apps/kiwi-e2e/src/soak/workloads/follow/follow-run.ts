import type { OracleServer } from '@kiwi/redis-oracle';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { ask, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { expectNone, report } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { dataAt, differencesOf, importFiles, removeNearDeadlines } from './compared-data.ts';
import { writeRandomly } from './random-load.ts';
import { infoOf, linkTimeoutMs, startRedis } from './redis-server.ts';

/** The cluster follows a redis-server that receives random writes of all types. */
export class FollowRun implements Clients {
  operations = 0;
  readonly #stage: Stage;
  #redis!: OracleServer;
  #load: Promise<unknown> = Promise.resolve();
  #isWriting = false;
  #rounds = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async start(): Promise<void> {
    const { cluster, plan } = this.#stage;
    this.#redis = await startRedis(plan);
    await this.beforeFault();
    await ask(cluster.node(0), 'REPLICAOF', '127.0.0.1', String(this.#redis.port));
    await this.#linked();
    await ask(this.#redis, 'CLIENT', 'KILL', 'TYPE', 'replica');
    await this.#linked();
    // An append-only file gets an RDB base with data.
    if (plan.files) await ask(this.#redis, 'BGREWRITEAOF');
  }

  async beforeFault(): Promise<void> {
    if (this.#isWriting) return;
    this.#isWriting = true;
    const { plan, fail } = this.#stage;
    const options = { ...plan, seed: 1000 * plan.seed + ++this.#rounds };
    const load = writeRandomly(this.#redis.port, options, () => !this.#isWriting, isReplicated);
    this.#load = load.then((writes) => (this.operations += writes), fail);
  }

  aim = (_: number, leader: KiwiProcess) => [leader];
  whileDown = () => this.#linked();
  stop = () => this.#redis.stop();

  async verify(): Promise<void> {
    this.#isWriting = false;
    await this.#load;
    await withClient(this.#redis, async (source) => {
      await removeNearDeadlines(source);
      // WAIT waits for the last write of its connection.
      await source.command('INCR', 'comparisons');
      await this.#linked();
      const isApplied = async () => plainReply(await source.command('WAIT', '1', '1000')) === 1;
      await waitUntil('the cluster has applied everything', isApplied, linkTimeoutMs);
    });
    const expected = await dataAt(this.#redis);
    const copies = await Promise.all(this.#stage.cluster.nodes.map(dataAt));
    expectNone(copies.flatMap((found) => differencesOf(expected, found)));
  }

  /** The cluster must be read-only until the cutover. */
  async finish(): Promise<void> {
    const { cluster, plan, print } = this.#stage;
    const extraFullSyncs = Number(await infoOf(this.#redis, 'sync_full')) - 1;
    const replies = JSON.stringify([
      await ask(cluster.node(1), 'SET', 'k', 'v'),
      await ask(cluster.node(1), 'REPLICAOF', 'NO', 'ONE'),
      await ask(cluster.node(2), 'SET', 'k', 'v'),
    ]);
    if (!/"READONLY .*,"OK","OK"]$/.test(replies)) throw new Error(`the cutover got ${replies}`);
    const failedImports = plan.files ? await importFiles(cluster, this.#redis, print) : 0;
    report(this.#stage, 'follow', {}, { extraFullSyncs, failedImports });
  }

  /** Waits until the leader of the cluster is connected to Redis. */
  async #linked(): Promise<void> {
    const isLinked = async (): Promise<boolean> => {
      const replicas = await infoOf(this.#redis, 'connected_slaves');
      const own = String(await ask(await this.#stage.cluster.leader(), 'INFO', 'replication'));
      if (own.includes('kiwi_master_data_missing:'))
        this.#stage.fail(new Error(`the link has halted: ${own}`));
      return replicas === '1' && own.includes('master_link_status:up');
    };
    await waitUntil('the leader follows Redis', isLinked, linkTimeoutMs);
  }
}

/** After these calls, a replica of Redis itself may differ; see docs/operating/migration.md. */
function isReplicated(args: readonly string[]): boolean {
  const words = args.map((word) => word.toUpperCase());
  const has = (...wanted: string[]) => wanted.every((word) => words.includes(word));
  return !has('BITFIELD', 'FAIL') && !has('MINID', '~', 'ACKED') && !has('XDELEX', 'DELREF');
}
