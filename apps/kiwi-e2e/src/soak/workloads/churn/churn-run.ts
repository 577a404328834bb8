import { messageOf } from '@kiwi/kernel';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { report, within } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { define, evalOf, linger, send, visits } from './visits.ts';

const restingKeys = Array.from({ length: 1000 }, (_, i) => `rest:${i}`);
const valueOf = (key: string): string => key.padEnd(100, '.');

/** How many of each a round has. Visits come all at once, which costs the nodes least. */
const visitsOfEachKind = 24;
const lingerers = 10;
/** More than the cache of compiled scripts holds. */
const scriptsPerShard = 2000;

/** Keeps the data constant, and in each round uses everything else under new names. */
export class ChurnRun implements Clients {
  /** The number of names so far. */
  operations = 0;
  readonly #stage: Stage;
  #lingering: RespClient[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async start(): Promise<void> {
    await this.#send([
      ...restingKeys.map((key) => `SET ${key} ${valueOf(key)}`),
      'XADD events 1 a b',
      'XGROUP CREATE events lasting 0',
      'FT.CREATE notes PREFIX 1 note: SCHEMA text TEXT kind TAG',
    ]);
  }

  async working(): Promise<void> {
    await within(1000 * this.#stage.plan.readySeconds, 'the clients are served', this.#round());
  }

  /** Fills the caches of scripts, and waits until there are as many keys as at the start. */
  async verify(): Promise<void> {
    const { cluster, plan } = this.#stage;
    for (let i = 0; i < (scriptsPerShard * cluster.node(0).ports.length) / 100; i++) {
      await this.#send(Array.from({ length: 100 }, () => evalOf(this.#name())));
    }
    const hasExpired = async () => (await this.#send(['DBSIZE']))[0] === restingKeys.length + 1;
    await waitUntil('only the resting keys are left', hasExpired, 1000 * plan.readySeconds);
  }

  async finish(): Promise<void> {
    const values = await this.#send(restingKeys.map((key) => `GET ${key}`));
    const wrong = restingKeys.filter((key, i) => values[i] !== valueOf(key)).length;
    report(this.#stage, 'resting keys', { all: restingKeys.length }, { wrong });
  }

  stop(): Promise<unknown> {
    return Promise.all(this.#lingering.splice(0).map((client) => client.close()));
  }

  async #round(): Promise<void> {
    const { cluster, nemesis } = this.#stage;
    // Only nodes that last can show a leak.
    const ports = cluster.nodes.slice(0, 2).flatMap((node) => node.ports);
    await this.stop();
    await Promise.all(
      visits.flatMap((visit) =>
        Array.from({ length: visitsOfEachKind }, (_, i) => {
          const port = ports[i % ports.length] as number;
          const name = this.#name();
          return withClient({ port }, (client) => visit(client, name)).catch((cause: unknown) => {
            throw new Error(`${visit.name} ${name} at port ${port}: ${messageOf(cause)}`, {
              cause,
            });
          });
        }),
      ),
    );
    // Every process gets every command in each round, because a command's first call adds a series.
    for (const port of ports) {
      await withClient({ port }, (client) => define(client, this.#name(), () => scrape(ports)));
    }
    // Scripts that were loaded stay until then, as in Redis.
    await this.#send(['SCRIPT FLUSH']);
    // These clients are still there when the newest member is killed.
    for (let i = 0; i < lingerers; i++) {
      const client = await RespClient.connect(nemesis.machines.at(-1) as KiwiProcess);
      this.#lingering.push(client);
      await linger(client, this.#name());
    }
  }

  /** All names have the same length, so that what holds a fixed number of them keeps its size. */
  #name(): string {
    return `n${String(++this.operations).padStart(9, '0')}`;
  }

  #send(commands: Parameters<typeof send>[1]): Promise<unknown[]> {
    return withClient(this.#stage.cluster.node(0), (client) => send(client, commands));
  }
}

/** A series may come into being only when it is asked for. */
async function scrape(ports: readonly number[]): Promise<void> {
  for (const port of ports) await (await fetch(`http://127.0.0.1:${port}/metrics`)).arrayBuffer();
}
