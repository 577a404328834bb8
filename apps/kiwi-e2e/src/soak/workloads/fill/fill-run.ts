import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SeededRandom } from '@kiwi/kernel/testing';
import { waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { send } from '../../../bounded-memory/small-node.ts';
import { report } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { deleteHalf, expectEqualData, figuresOf } from './cluster-data.ts';
import { FillLoad, roundsToFill } from './fill-load.ts';
import type { Burst } from './fill-load.ts';
import { describePlan, drawPlan, launchOf } from './fill-plan.ts';
import type { FillPlan } from './fill-plan.ts';
import { expectWholeIndexes, indexCreations } from './searched-keys.ts';

const roundsMax = 20 * roundsToFill;
const roundsAtLimit = 2;
const feedCreation = ['FEED', 'CREATE', 'all', 'MAXBYTES', '8gb', 'VALUES', '64kb'];

/** Fills three nodes and goes on at their limit. They must start again, and take writes later. */
export class FillRun implements Clients {
  operations = 0;
  readonly #counts = { limit: 'none', usedMebibytes: 0, deleted: 0, lostIndexes: 0 };
  readonly #history: string[] = [];
  readonly #stage: Stage;
  readonly #nodes: readonly KiwiProcess[];
  readonly #plan: FillPlan;
  readonly #dice: SeededRandom;
  /** The victims of two kills. One that stays up shows whether the others replay correctly. */
  readonly #victims: readonly KiwiProcess[][];
  #load!: FillLoad;
  #rounds = 0;

  constructor(stage: Stage) {
    const { seed, memoryMib } = stage.plan;
    this.#stage = stage;
    this.#nodes = stage.cluster.nodes;
    this.#dice = new SeededRandom(seed);
    this.#plan = drawPlan(this.#dice, memoryMib || null, seed % 3 === 1);
    const order = this.#dice.shuffled(this.#nodes);
    this.#victims = [order.splice(0, this.#dice.integer(1, 3)), order];
    stage.nemesis.launchOf = (node) => launchOf(this.#plan, this.#nodes.indexOf(node));
    report(stage, 'fill', describePlan(this.#plan), {});
  }

  async start(): Promise<void> {
    this.#load = new FillLoad(this.#dice.fork(), this.#plan, await this.#roomBytes());
    if (this.#plan.hasFeed) await this.#create([feedCreation]);
    if (this.#plan.hasIndexes) await this.#create(indexCreations);
    for (let round = 0; round < roundsAtLimit; round++) {
      await this.#fill(round === 0 ? roundsToFill : 1);
      await this.#strain();
    }
    await this.#fill(0);
  }

  aim = (kill: number) => this.#victims[kill % 2] ?? [];

  async whileDown(victims: readonly KiwiProcess[]): Promise<void> {
    if (victims === this.#victims[0] && victims.length === 1) await this.#strain();
  }

  /** The data of the last round are compared after the deletion. */
  async verify(): Promise<void> {
    if (++this.#rounds < this.#stage.plan.rounds) await expectEqualData(this.#nodes);
  }

  async finish(): Promise<void> {
    await this.#deleteHalf(this.#anyNode());
    for (const node of this.#nodes) {
      await waitUntil('writes work again', async () => (await probe(node)).startsWith('+OK'));
    }
    await this.#strain();
    await expectEqualData(this.#nodes);
    if (this.#plan.hasIndexes) this.#counts.lostIndexes = await expectWholeIndexes(this.#nodes);
    report(this.#stage, 'fill', this.#counts, {});
  }

  stop(): Promise<void> {
    return writeFile(join(this.#stage.cluster.directory, 'bursts.log'), this.#history.join('\n'));
  }

  /** As in Redis, one script can take the data so far past `maxmemory` that half is too much. */
  async #deleteHalf(node: KiwiProcess): Promise<void> {
    const { deleted, keptBytes } = await deleteHalf(node);
    this.#counts.deleted += deleted;
    const maxmemory = (await figuresOf(node))('maxmemory');
    if (maxmemory > 0 && keptBytes > maxmemory) await this.#deleteHalf(node);
  }

  async #roomBytes(): Promise<number> {
    const figure = await figuresOf(this.#nodes.at(-1) as KiwiProcess);
    return figure('maxmemory') || figure('kiwi_keyspace_heap_bytes_max');
  }

  async #create(creations: Burst): Promise<void> {
    for (const call of creations) {
      const reply = await send(this.#anyNode(), this.#load.db, [call]);
      if (!reply.startsWith('+OK')) throw new Error(`${call[0]} was refused: ${reply}`);
    }
  }

  /** Writes until the cluster refuses even a short string, or evicts keys. */
  async #fill(plannedRounds: number): Promise<void> {
    const load = this.#load;
    const node = this.#nodes.at(-1) as KiwiProcess;
    const evicted = (await figuresOf(node))('evicted_keys');
    for (let round = 0; round < roundsMax; round++) {
      const refuses = (await probe(node)).startsWith('-OOM');
      const figure = await figuresOf(node);
      if (refuses || figure('evicted_keys') > evicted) {
        this.#counts.limit = refuses ? 'refuses' : 'evicts';
        this.#counts.usedMebibytes = Math.round(figure('used_memory') / 2 ** 20);
        return;
      }
      const isPlanned = round < plannedRounds;
      for (const stage of isPlanned ? load.growth() : load.ballast()) await this.#send(stage);
      if (isPlanned) await this.#send([load.variety(), load.demand()]);
    }
    throw new Error(`the cluster is not full after ${roundsMax} rounds`);
  }

  async #strain(): Promise<void> {
    const load = this.#load;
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
        const reply = await send(node, this.#load.db, burst);
        this.#history[line] +=
          ` -> ${Date.now() - startMs} ms ${JSON.stringify(reply.slice(0, 60))}`;
        this.operations += burst.length;
      }
    };
    await Promise.all(Array.from({ length: this.#plan.clients }, client));
  }

  #anyNode(): KiwiProcess {
    return this.#dice.pick(this.#nodes.filter(({ running }) => running));
  }

  /** Returns the number of the new line. It throws after a fault, so that the steps end too. */
  #note(node: KiwiProcess, text: string): number {
    this.#stage.signal.throwIfAborted();
    const member = this.#nodes.indexOf(node) + 1;
    return this.#history.push(`${new Date().toISOString()} member ${member} ${text}`) - 1;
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
