import { Users } from '@kiwi/access-control';
import { keySlot } from '@kiwi/keyspace';
import type { SharedUsers } from '@kiwi/redis-server';
import { MemoryServer } from '@kiwi/redis-server/testing';
import type { MemoryServerOptions } from '@kiwi/redis-server/testing';
import { allShards, shardOfSlot, SlotTable } from '@kiwi/sharding';
import { isSame } from '../process-name.ts';
import type { ProcessName } from '../process-name.ts';
import type { ShardNetwork } from '../shard-network.ts';
import { ShardSessions } from '../shard-sessions.ts';
import { answerQuestion } from '../totals/answer-question.ts';
import { StreamEnd } from './stream-pair.ts';

/** One machine with a server in memory for each shard. Its users and parameters do not spread. */
export class MemoryShards {
  readonly #servers: MemoryServer[] = [];
  /** The shards that cannot be reached. */
  readonly unreachable = new Set<number>();
  /** For each shard, the client's end of the stream that was opened last. */
  readonly streams: StreamEnd[] = [];
  /** Whether streams count as leading to another machine, so that writes carry tickets. */
  areRemote = false;
  /** The processes of the cluster, in the order of `#servers`. */
  readonly #names: ProcessName[] = [];
  readonly #routings: ShardSessions[] = [];
  readonly count: number;
  readonly #pinned: readonly number[];

  private constructor(count: number, pinned: readonly number[]) {
    this.count = count;
    this.#pinned = pinned;
  }

  static async start(
    count: number,
    options: MemoryServerOptions = {},
    pinned: readonly number[] = [],
  ): Promise<MemoryShards> {
    const machine = new MemoryShards(count, pinned);
    for (const index of allShards(count)) {
      await machine.#add({ machine: 1, shard: index }, options);
      const { applier, stateMachine } = machine.server(index).redis.context.coordinator;
      applier.load(stateMachine.appliedIndex, { ...applier.save(), pinnedDatabases: pinned });
    }
    return machine;
  }

  server(shard: number): MemoryServer {
    return this.#servers[shard] as MemoryServer;
  }

  /** Adds a process on a machine of its own that has no data and only forwards. */
  addForwarder(options: MemoryServerOptions = {}): Promise<MemoryServer> {
    return this.#add({ machine: this.#servers.length, shard: 0 }, options);
  }

  async #add(name: ProcessName, options: MemoryServerOptions): Promise<MemoryServer> {
    const server = await MemoryServer.start({ ...options, shards: this.#networkOf(name) });
    this.#routings.at(-1)?.serve(server.redis.context);
    this.#servers.push(server);
    return server;
  }

  /** A key of this shard that begins with the prefix. */
  keyOf(shard: number, prefix = 'key'): string {
    for (let n = 0; ; n++) {
      if (shardOfSlot(keySlot(`${prefix}${n}`), this.count) === shard) return `${prefix}${n}`;
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.stop()));
  }

  #networkOf(name: ProcessName): ShardNetwork {
    const { machine, shard: index } = name;
    const names = this.#names;
    names.push(name);
    const done = () => Promise.resolve(null);
    const users: SharedUsers = {
      ...{ copy: new Users(), areKnown: true, adopt: done, refresh: done },
      failingMs: 0,
      refreshEverywhere: () => Promise.resolve(),
    };
    const network: ShardNetwork = {
      ...{ index, count: this.count, machine, isServing: machine === 1, users },
      pinnedDatabases: this.#pinned,
      table: SlotTable.founding(this.count, this.#pinned),
      get otherProcesses() {
        return names.filter((one) => one !== name);
      },
      ask: async (process, question) => {
        if (this.unreachable.has(process.shard)) throw new Error('it is unreachable');
        const { redis } = this.server(names.findIndex((one) => isSame(one, process)));
        return answerQuestion(redis.context, question);
      },
      map: { clusterId: '', replicas: 1, machines: [], shards: [] },
      // Only a shard that is unreachable makes a command wait that long.
      requestTimeoutMs: 30,
      open: (shard) => {
        if (this.unreachable.has(shard)) return null;
        const [stream, far] = StreamEnd.pair();
        this.#routings[shard]?.admit(far);
        this.streams[shard] = stream;
        return { stream, isRemote: this.areRemote };
      },
      isNear: () => !this.areRemote,
      spreadParameters: done,
      get routing() {
        return routing;
      },
    };
    const routing = new ShardSessions(network);
    this.#routings.push(routing);
    return network;
  }
}
