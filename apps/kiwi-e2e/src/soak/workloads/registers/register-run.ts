import type { SeededRandom } from '@kiwi/kernel/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { sleep, waitUntil } from '@kiwi/test-cluster';
import { describeCounts } from '../../../harness/command-line.ts';
import { connectForAll } from '../../../harness/slot-leaders.ts';
import { within } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { History } from './history.ts';
import type { Request } from './history.ts';
import { Porcupine } from './porcupine.ts';

const clientsPerNode = 3;
const kinds = ['get', 'get', 'set', 'swap'] as const;
/** Each unknown write can double the search for its key, so the clients move on to new keys. */
const keysInUse = 3;
const requestsPerKey = 300;
const pauseMs = 2;
const retryMs = 100;
const patienceMs = 120_000;

/** Clients at all nodes read and write the same few keys, and Porcupine checks their history. */
export class RegisterRun implements Clients {
  readonly #stage: Stage;
  readonly #dice: SeededRandom;
  readonly #history = new History();
  readonly #connections = new Set<RespClient>();
  /** For each client, the number of its last acknowledged request. */
  readonly #acknowledged: number[] = [];
  #porcupine!: Porcupine;
  #loops: Promise<void>[] = [];
  #requests = 0;
  #isOver = false;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#dice = stage.dice.fork();
  }

  get operations(): number {
    return this.#history.counts.acknowledged;
  }

  async start(): Promise<void> {
    const { cluster, fail } = this.#stage;
    this.#porcupine = await Porcupine.builtIn(cluster.directory);
    const ports = cluster.nodes.flatMap(({ port }) => Array<number>(clientsPerNode).fill(port));
    this.#loops = ports.map((port, id) => this.#loop(id, port, this.#dice.fork()).catch(fail));
  }

  async working(): Promise<void> {
    const before = this.#requests;
    const allWork = () => this.#loops.every((_, id) => (this.#acknowledged[id] ?? 0) > before);
    await waitUntil('all clients of the registers get replies', allWork);
  }

  async finish(): Promise<void> {
    this.#isOver = true;
    await within(patienceMs, 'every client has its answer', Promise.all(this.#loops));
  }

  /** Only a later read shows that the last write of a key is lost, so each node reads all keys. */
  async check(): Promise<void> {
    const { cluster, print } = this.#stage;
    const { operations, counts } = this.#history;
    const keys = new Set(operations.map(({ key }) => key));
    for (const { port } of cluster.nodes) await this.#readAll(port, keys);
    const checked = await this.#porcupine.check(operations);
    print(`registers: ${describeCounts(counts)}; linearizable by Porcupine: ${checked}`);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all([...this.#connections].map((connection) => connection.close()));
  }

  async #loop(client: number, port: number, dice: SeededRandom): Promise<void> {
    while (!this.#isOver) {
      const connection = await connectForAll(port).catch(() => null);
      if (connection !== null) await this.#work(client, connection, dice);
      await sleep(retryMs);
    }
  }

  /** Uses the connection until a request fails. */
  async #work(client: number, connection: RespClient, dice: SeededRandom): Promise<void> {
    this.#connections.add(connection);
    while (!this.#isOver) {
      const number = ++this.#requests;
      const key = `register:${Math.floor(number / requestsPerKey) + dice.below(keysInUse)}`;
      const kind = dice.pick(kinds);
      const written = kind === 'get' ? '' : String(number);
      if (!(await this.#send(connection, { client, key, kind, written }))) break;
      this.#acknowledged[client] = number;
      await sleep(pauseMs);
    }
    await connection.close();
    this.#connections.delete(connection);
  }

  async #readAll(port: number, keys: Iterable<string>): Promise<void> {
    const connection = await connectForAll(port);
    this.#connections.add(connection);
    for (const key of keys) {
      const request: Request = { client: this.#loops.length, key, kind: 'get', written: '' };
      // An impossible reply must end the run, but the wait would only try again.
      const read = () => this.#send(connection, request).catch(this.#stage.fail);
      await waitUntil(`${key} is read`, read);
    }
  }

  #send(connection: RespClient, request: Request): Promise<boolean> {
    return this.#history.record(request, (command) => connection.command(...command));
  }
}
