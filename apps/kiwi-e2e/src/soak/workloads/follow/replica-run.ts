import type { OracleServer } from '@kiwi/redis-oracle';
import { ask, waitUntil, withClient } from '@kiwi/test-cluster';
import { report } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { removeDeadlines, writeRandomly } from './random-load.ts';
import { infoOf, linkTimeoutMs, startRedis } from './redis-server.ts';

/** A redis-server follows two nodes in turn, each until it is killed. The third gets the writes. */
export class ReplicaRun implements Clients {
  operations = 0;
  readonly #stage: Stage;
  #redis!: OracleServer;
  #load: Promise<unknown> = Promise.resolve();
  #isOver = false;
  #links = 0;
  #fullSyncs = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async start(): Promise<void> {
    const { cluster, plan, fail } = this.#stage;
    this.#redis = await startRedis(plan);
    const options = { seed: plan.seed, writesPerSecond: plan.writesPerSecond };
    const load = writeRandomly(cluster.node(2).port, options, () => this.#isOver);
    this.#load = load.then((writes) => (this.operations = writes), fail);
    await this.#followNext();
  }

  aim = (kill: number) => [this.#stage.cluster.node(kill % 2)];
  whileDown = () => this.#followNext();
  stop = () => this.#redis.stop();

  async finish(): Promise<void> {
    const { cluster } = this.#stage;
    this.#isOver = true;
    await this.#load;
    await withClient(cluster.node(2), removeDeadlines);
    await ask(cluster.node(2), 'SET', 'the end', 'yes');
    await waitUntil(
      'Redis has all',
      async () => (await ask(this.#redis, 'GET', 'the end')) === 'yes',
    );
    const [expected, ...digests] = await Promise.all(
      [this.#redis, ...cluster.nodes].map((server) => ask(server, 'DEBUG', 'DIGEST')),
    );
    const divergent = digests.filter((digest) => digest !== expected).length;
    report(this.#stage, 'replica', {}, { divergent, extraFullSyncs: this.#fullSyncs - 1 });
  }

  async #followNext(): Promise<void> {
    const node = this.#stage.cluster.node(this.#links++ % 2);
    await ask(this.#redis, 'REPLICAOF', '127.0.0.1', String(node.port));
    const isLinked = async () => (await infoOf(this.#redis, 'master_link_status')) === 'up';
    await waitUntil('Redis follows its next node', isLinked, linkTimeoutMs);
    this.#fullSyncs += Number(await infoOf(node, 'sync_full'));
  }
}
