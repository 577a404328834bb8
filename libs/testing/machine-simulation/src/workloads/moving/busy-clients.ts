import { ClientGroup } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { append, OwnedKeys } from './owned-keys.ts';
import type { Step } from './owned-keys.ts';

const name = 'busy-clients';
/** Each command costs real time. A client that has used these sends one at a time. */
const pipelinedCommandsMax = 400;

/**
 * Plain clients on one main port, whose pipelines mostly repeat one command. So they share lanes,
 * and their sockets are lent. Now and then they send something that ends both.
 */
export const busyClients: Workload = {
  name,
  suits: ({ shards, resharding }) => shards > 1 || resharding !== null,
  weight: 4,
  start(stage) {
    const group = new ClientGroup(stage, name);
    const { address } = stage.random.pick(stage.cluster.machines);
    const protocol = stage.random.pick([2, 3] as const);
    for (let id = 1; id <= 4; id++) {
      const client = new BusyClient(stage, `busy-${id}`);
      group.add((one) => client.takeTurn(one), { address, protocol, slowness: 2 });
    }
    const probe = async (client: SimulatedClient, key: string) =>
      void (await client.demand(['APPEND', key, 'a']));
    // The clients check each reply at once.
    return running(stage, group, { probe, check: () => Promise.resolve() });
  },
};

class BusyClient {
  readonly #stage: Stage;
  readonly #keys: OwnedKeys;
  #commandsLeft = pipelinedCommandsMax;

  constructor(stage: Stage, prefix: string) {
    this.#stage = stage;
    this.#keys = new OwnedKeys(prefix);
  }

  async takeTurn(client: SimulatedClient): Promise<void> {
    const { random, cluster } = this.#stage;
    const length = this.#commandsLeft > 0 ? random.pick([1, 1, 2, 6, 16]) : 1;
    this.#commandsLeft -= length - 1;
    const draw = random.chance(0.5) ? () => this.#write() : () => this.#read();
    const steps = Array.from({ length }, draw);
    if (random.chance(0.04)) steps.splice(random.below(length + 1), 0, this.#other());
    this.#keys.send(client, steps);
    await this.#keys.check();
    for (const { server } of cluster.processes) {
      const context = server?.components.redis.context;
      if ((context?.sessions.borrowedCount ?? 0) > 0) this.#stage.reached('lent socket');
    }
  }

  #write(): Step {
    const key = this.#key();
    const value = this.#keys.nextValue();
    return { commands: [['APPEND', key, value]], run: (values) => append(values, key, value) };
  }

  #read(): Step {
    const key = this.#key();
    return { commands: [['GET', key]], run: (values) => values.get(key) ?? null };
  }

  #other(): Step {
    const echo: Step = { commands: [['ECHO', 'back']], run: () => 'back' };
    return this.#stage.random.pick([echo, echo, this.#write(), this.#read()]);
  }

  #key(): string {
    return `${this.#stage.random.pick(this.#keys.tags)}key`;
  }
}
