import { replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

const name = 'census';
/** The other workloads use the lower ones. */
const databases = { first: 4, last: 15 };

/** One client fills, lists, swaps and flushes databases of its own. Each listing is exact. */
export const census: Workload = {
  name,
  weight: 5,
  suits: mayHaveShards,
  start(stage) {
    const group = new ClientGroup(stage, name);
    const taker = new CensusTaker(stage);
    group.add((client) => taker.takeTurn(client), { protocol: 2, slowness: 0.5 });
    const probe = async (client: SimulatedClient) => void (await client.demand(['DBSIZE']));
    // The client checks each reply at once.
    return running(stage, group, { probe, check: () => Promise.resolve() });
  },
};

/** It uses two databases, and one command at a time. So it knows which keys they have. */
class CensusTaker {
  readonly #stage: Stage;
  #database = databases.first;
  /** The keys that the database has, and those of the next one. */
  #keys = new Set<string>();
  #swapped = new Set<string>();
  /** A write with an unknown outcome may take effect at any time. */
  readonly #doubtful = new Set<string>();
  #serial = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async takeTurn(client: SimulatedClient): Promise<void> {
    const { random } = this.#stage;
    const connection = await client.connect();
    const database = this.#database;
    if (replyOf(await connection.send(['SELECT', String(database)])) !== 'OK') return;
    const send = (command: Command) =>
      (client.connection === connection ? client : connection).send(command);
    for (let left = random.integer(1, 6); left > 0 && database === this.#database; left--) {
      const { action } = random.weighted([
        { weight: this.#keys.size < 20 ? 12 : 1, action: () => this.#add(send) },
        { weight: 1, action: () => this.#delete(send) },
        { weight: 3, action: () => this.#count(send) },
        { weight: 3, action: () => this.#list(send) },
        { weight: 2, action: () => this.#scan(send) },
        { weight: 1, action: () => this.#draw(send) },
        { weight: database + 3 <= databases.last ? 1.5 : 0, action: () => this.#replace(send) },
      ]);
      await action();
    }
  }

  async #add(send: Send): Promise<void> {
    const keys = Array.from({ length: 8 }, () => `counted:${++this.#serial}`);
    const { outcome } = await send(['MSET', ...keys.flatMap((key) => [key, ''])]);
    if (outcome.kind === 'refused') return;
    for (const key of keys) (outcome.kind === 'reply' ? this.#keys : this.#doubtful).add(key);
  }

  async #delete(send: Send): Promise<void> {
    const keys = this.#stage.random.shuffled([...this.#keys]).slice(0, 3);
    const call = await send(['DEL', 'absent', ...keys]);
    if (call.outcome.kind === 'refused') return;
    for (const key of keys) this.#keys.delete(key);
    if (call.outcome.kind === 'unknown') for (const key of keys) this.#doubtful.add(key);
    else if (replyOf(call) !== keys.length) throw violationBy(name, 'all but one existed', call);
  }

  async #count(send: Send): Promise<void> {
    const call = await send(['DBSIZE']);
    const found = replyOf(call);
    const least = this.#keys.size;
    if (typeof found !== 'number' || (found >= least && found <= least + this.#doubtful.size))
      return;
    throw violationBy(name, `there are ${least} keys, and ${this.#doubtful.size} in doubt`, call);
  }

  async #list(send: Send): Promise<void> {
    const call = await send(['KEYS', '*']);
    if (call.outcome.kind === 'reply') this.#judge(replyOf(call) as string[], [call]);
  }

  async #scan(send: Send): Promise<void> {
    const found = [] as string[];
    const calls = [] as Call[];
    const count = this.#stage.random.pick(['3', '10', '100']);
    let cursor = '0';
    do {
      const call = await send(['SCAN', cursor, 'COUNT', count]);
      if (call.outcome.kind !== 'reply') return;
      const [next, keys] = replyOf(call) as [string, string[]];
      calls.push(call);
      found.push(...keys);
      cursor = next;
    } while (cursor !== '0');
    this.#judge(found, calls);
  }

  async #draw(send: Send): Promise<void> {
    const call = await send(['RANDOMKEY']);
    const key = replyOf(call) as string | null | undefined;
    if (key === undefined || (key === null ? this.#keys.size === 0 : this.#mayExist(key))) return;
    throw violationBy(name, `the keys are ${[...this.#keys].join()}`, call);
  }

  async #replace(send: Send): Promise<void> {
    const isSwap = this.#stage.random.chance(0.4);
    const pair = [this.#database, this.#database + 1].map(String);
    const { outcome } = await send(isSwap ? ['SWAPDB', ...pair] : ['FLUSHDB']);
    if (outcome.kind === 'refused') return;
    if (outcome.kind === 'unknown') this.#database += 2;
    else if (isSwap) {
      const formerKeys = this.#keys;
      this.#keys = this.#swapped;
      this.#swapped = formerKeys;
      return;
    }
    this.#keys = new Set();
    if (outcome.kind === 'unknown') this.#swapped = new Set();
  }

  #judge(found: readonly string[], calls: readonly Call[]): void {
    this.#stage.reached('a listing of keys is checked');
    const flaws = [
      ...[...this.#keys].filter((key) => !found.includes(key)).map((key) => `${key} is missing`),
      ...found.filter((key) => !this.#mayExist(key)).map((key) => `${key} was deleted`),
      ...found.filter((key, i) => found.indexOf(key) < i).map((key) => `${key} comes twice`),
    ];
    if (flaws.length > 0) throw violationBy(name, flaws.join(', '), ...calls);
  }

  #mayExist(key: string): boolean {
    return this.#keys.has(key) || this.#doubtful.has(key);
  }
}

type Send = (command: Command) => Promise<Call>;
