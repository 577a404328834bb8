import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { KiwiCluster, sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { deathOf, patienceMs, send } from '../bounded-memory/small-node.ts';
import { deleteHalf, expectEqualData, figuresOf } from './cluster-data.ts';
import { FillLoad, roundsToFill } from './fill-load.ts';
import type { Burst } from './fill-load.ts';
import { describePlan, drawPlan, launchOf } from './fill-plan.ts';
import type { FillPlan } from './fill-plan.ts';
import { expectWholeIndexes, indexCreations } from './searched-keys.ts';

const roundsMax = 20 * roundsToFill;
const roundsAtLimit = 2;
const feedCreation = ['FEED', 'CREATE', 'all', 'MAXBYTES', '8gb', 'VALUES', '64kb'];

export interface FillResult {
  /** The plan, and what the run has reached. */
  readonly facts: object;
  readonly fault: string | null;
}

/** Runs one seed. After a fault, it keeps the data, the nodes' output and a list of the bursts. */
export async function fillCluster(seed: number, dataMebibytes: number | null): Promise<FillResult> {
  const dice = new SeededRandom(seed);
  const plan = drawPlan(dice, dataMebibytes, seed % 3 === 1);
  const cluster = await KiwiCluster.prepared(3);
  const test = new FillTest(cluster.nodes, plan, dice);
  let fault = await test.run();
  if (fault === null) await cluster.destroy();
  else {
    fault += `\nThe files are in ${await cluster.keepFiles()}`;
    await writeFile(join(cluster.directory, 'bursts.log'), test.history.join('\n'));
  }
  return { facts: { seed, ...describePlan(plan), ...test.counts }, fault };
}

class FillTest {
  readonly counts = {
    commands: 0,
    limit: 'none',
    usedMebibytes: 0,
    starts: 0,
    deleted: 0,
    lostIndexes: 0,
  };
  readonly history: string[] = [];
  readonly #nodes: readonly KiwiProcess[];
  readonly #plan: FillPlan;
  readonly #dice: SeededRandom;
  /** The nodes that must be running. */
  readonly #started = new Set<KiwiProcess>();
  #died: (reason: string) => void = () => undefined;
  #isOver = false;
  #db = 0;

  constructor(nodes: readonly KiwiProcess[], plan: FillPlan, dice: SeededRandom) {
    this.#nodes = nodes;
    this.#plan = plan;
    this.#dice = dice;
  }

  /** Returns the first fault, or null. */
  async run(): Promise<string | null> {
    const death = new Promise<string>((resolve) => (this.#died = resolve));
    const end = this.#steps().then(
      () => null,
      // A connection breaks before the death of its node is known, which says more.
      (error: unknown) => sleep(1000).then(() => messageOf(error)),
    );
    return Promise.race([death, end]).finally(() => (this.#isOver = true));
  }

  async #steps(): Promise<void> {
    const order = this.#dice.shuffled(this.#nodes);
    const together = this.#dice.integer(1, 3);
    await this.#start(this.#nodes);
    const load = new FillLoad(this.#dice.fork(), this.#plan, await this.#roomBytes());
    this.#db = load.db;
    if (this.#plan.hasFeed) await this.#create([feedCreation]);
    if (this.#plan.hasIndexes) await this.#create(indexCreations);
    for (let round = 0; round < roundsAtLimit; round++) {
      await this.#fill(load, round === 0 ? roundsToFill : 1);
      await this.#strain(load);
    }
    await this.#fill(load, 0);

    // A member that stays up shows whether the others replay their logs with the same results.
    const killed = order.slice(0, together);
    await this.#kill(killed);
    if (together === 1) await this.#strain(load);
    await this.#start(killed);
    await expectEqualData(this.#nodes);
    await this.#kill(order.slice(together));
    await this.#start(order.slice(together));

    await this.#deleteHalf(this.#anyNode());
    for (const node of this.#nodes) {
      await waitUntil('writes work again', async () => (await probe(node)).startsWith('+OK'));
    }
    await this.#strain(load);
    await expectEqualData(this.#nodes);
    if (this.#plan.hasIndexes) this.counts.lostIndexes = await expectWholeIndexes(this.#nodes);
  }

  /** As in Redis, one script can take the data so far past `maxmemory` that half is too much. */
  async #deleteHalf(node: KiwiProcess): Promise<void> {
    const { deleted, keptBytes } = await deleteHalf(node);
    this.counts.deleted += deleted;
    const maxmemory = (await figuresOf(node))('maxmemory');
    if (maxmemory > 0 && keptBytes > maxmemory) await this.#deleteHalf(node);
  }

  async #roomBytes(): Promise<number> {
    const figure = await figuresOf(this.#nodes.at(-1) as KiwiProcess);
    return figure('maxmemory') || figure('kiwi_keyspace_heap_bytes_max');
  }

  async #create(creations: Burst): Promise<void> {
    for (const call of creations) {
      const reply = await send(this.#anyNode(), this.#db, [call]);
      if (!reply.startsWith('+OK')) throw new Error(`${call[0]} was refused: ${reply}`);
    }
  }

  /** Writes until the cluster refuses even a short string, or evicts keys. */
  async #fill(load: FillLoad, plannedRounds: number): Promise<void> {
    const node = this.#nodes.at(-1) as KiwiProcess;
    const evicted = (await figuresOf(node))('evicted_keys');
    for (let round = 0; round < roundsMax; round++) {
      const refuses = (await probe(node)).startsWith('-OOM');
      const figure = await figuresOf(node);
      if (refuses || figure('evicted_keys') > evicted) {
        this.counts.limit = refuses ? 'refuses' : 'evicts';
        this.counts.usedMebibytes = Math.round(figure('used_memory') / 2 ** 20);
        return;
      }
      const isPlanned = round < plannedRounds;
      for (const stage of isPlanned ? load.growth() : load.ballast()) await this.#send(stage);
      if (isPlanned) await this.#send([load.variety(), load.demand()]);
    }
    throw new Error(`the cluster is not full after ${roundsMax} rounds`);
  }

  async #strain(load: FillLoad): Promise<void> {
    for (const stage of load.growth()) {
      await this.#send([...stage, load.variety(), load.demand(), load.demand()]);
    }
  }

  /** Each burst has a connection of its own. */
  async #send(bursts: readonly Burst[]): Promise<void> {
    const waiting = [...bursts];
    const client = async () => {
      for (let burst = waiting.shift(); burst !== undefined; burst = waiting.shift()) {
        const node = this.#anyNode();
        const line = this.#note(node, describeBurst(burst));
        const startMs = Date.now();
        const reply = await send(node, this.#db, burst);
        this.history[line] +=
          ` -> ${Date.now() - startMs} ms ${JSON.stringify(reply.slice(0, 60))}`;
        this.counts.commands += burst.length;
      }
    };
    await Promise.all(Array.from({ length: this.#plan.clients }, client));
  }

  async #start(nodes: readonly KiwiProcess[]): Promise<void> {
    for (const node of nodes) {
      const member = this.#nodes.indexOf(node);
      this.#note(node, 'starts');
      node.launch(...launchOf(this.#plan, member));
      this.#started.add(node);
      this.counts.starts++;
      deathOf(node).catch((error: unknown) => {
        if (this.#started.has(node)) this.#died(`member ${member + 1}: ${messageOf(error)}`);
      });
    }
    await Promise.all(this.#nodes.map((node) => node.ready(patienceMs)));
  }

  async #kill(nodes: readonly KiwiProcess[]): Promise<void> {
    for (const node of nodes) this.#started.delete(node);
    await Promise.all(nodes.map((node) => node.kill()));
  }

  #anyNode(): KiwiProcess {
    return this.#dice.pick([...this.#started]);
  }

  /** Returns the number of the new line. It throws after a fault, so that the steps end too. */
  #note(node: KiwiProcess, text: string): number {
    if (this.#isOver) throw new Error('the test is over');
    const member = this.#nodes.indexOf(node) + 1;
    return this.history.push(`${new Date().toISOString()} member ${member} ${text}`) - 1;
  }
}

const probe = (node: KiwiProcess) => send(node, 9, [['SET', 'probe', 'x']]);

function describeBurst(burst: Burst): string {
  const calls = burst.slice(0, 2).map((args) => {
    const words = args.length > 12 ? args.toSpliced(4, args.length - 10, `(${args.length})`) : args;
    return words.map((word) => (word.length > 20 ? `<${word.length}>` : word)).join(' ');
  });
  return `${burst.length} commands ${JSON.stringify(calls)}`;
}
