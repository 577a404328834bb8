import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Connection } from '../../clients/connection.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

const prefix = 'cached:';
const keys = Array.from({ length: 12 }, (_, i) => `${prefix}${i}`);
const modes: readonly Command[] = [
  ['CLIENT', 'TRACKING', 'ON'],
  ['CLIENT', 'TRACKING', 'ON', 'BCAST', 'PREFIX', prefix],
];

/**
 * Clients that cache what they read. A connection that can read a newer value of a key must have
 * been told that the cached one is invalid.
 */
export const caching: Workload = {
  name: 'caching',
  start(stage) {
    const { random } = stage;
    const group = new ClientGroup(stage, 'caching');
    let values = 0;
    const write = async (client: SimulatedClient): Promise<void> => {
      const key = random.pick(keys);
      const value = `v${++values}`;
      const ttlMs = String(Math.ceil(stage.drawDuration()));
      const commands = [
        ['SET', key, value],
        ['SET', key, value, 'PX', ttlMs],
        ['EVAL', "redis.call('SET', KEYS[1], ARGV[1])", '1', key, value],
        ['DEL', key],
      ];
      await client.send(random.pick(commands));
    };
    for (let left = 2; left > 0; left--) group.add(write, { slowness: 2 });
    for (let left = random.integer(2, 3); left > 0; left--) {
      const cache = new Cache(stage);
      group.add((client) => cache.use(client), {
        protocol: 3,
        onPush: (items) => cache.invalidate(items),
      });
    }
    // The clients check their caches as they go.
    return running(stage, group, { probe, check: () => Promise.resolve() });
  },
};

class Cache {
  readonly #stage: Stage;
  /** An entry exists from the moment of the request, so that an invalidation can overtake it. */
  readonly #entries = new Map<string, { read?: Call }>();
  #tracking: Connection | null = null;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async use(client: SimulatedClient): Promise<void> {
    const { random } = this.#stage;
    const connection = await client.connect();
    if (connection !== this.#tracking) {
      this.#entries.clear();
      if (replyOf(await client.send(random.pick(modes))) !== 'OK') return client.close();
      this.#tracking = connection;
    }
    const some = random.shuffled(keys).slice(0, random.pick([1, 3, keys.length]));
    if (connection.isOpen) await Promise.all(some.map((key) => this.#read(client, key)));
  }

  invalidate([, named]: readonly PlainReply[]): void {
    if (named === null) this.#entries.clear();
    else for (const key of named as string[]) this.#entries.delete(key);
  }

  async #read(client: SimulatedClient, key: string): Promise<void> {
    const entry = this.#entries.getOrInsert(key, {});
    const call = await client.send(['GET', key]);
    if (call.outcome.kind !== 'reply') return;
    entry.read ??= call;
    if (replyOf(call) === replyOf(entry.read)) return;
    // An invalidation may wait behind the replies that were due before it.
    const isStaleAfter = async (command: Command): Promise<boolean> => {
      const later = await this.#tracking?.send(command);
      return later?.outcome.kind === 'reply' && this.#entries.get(key) === entry;
    };
    if (!(await isStaleAfter(['PING']))) return;
    // A PING does not pass through the key's shard, so it may overtake a broadcast from there.
    if (this.#stage.cluster.hasShards && !(await isStaleAfter(['EXISTS', key]))) return;
    throw violationBy('caching', 'a cached value was not invalidated', entry.read, call);
  }
}

async function probe(client: SimulatedClient, key: string): Promise<void> {
  await client.demand(['CLIENT', 'TRACKING', 'ON']);
  await client.demand(['GET', key]);
}
