import { Users } from '@kiwi/access-control';
import { keySlot } from '@kiwi/keyspace';
import { allShards, shardOfSlot } from '@kiwi/sharding';
import type { ShardNetwork, SharedUsers } from '../shards/shard-network.ts';
import { answerQuestion } from '../shards/totals/answer-question.ts';
import { isSame } from '../shards/totals/process-name.ts';
import type { ProcessName } from '../shards/totals/process-name.ts';
import { MemoryServer } from './memory-server.ts';
import type { MemoryServerOptions } from './memory-server.ts';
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
      const shards = machine.#networkOf({ machine: 1, shard: index });
      machine.#servers.push(await MemoryServer.start({ ...options, shards }));
      machine.server(index).redis.context.replica.stateMachine.pinned.replaceWith(pinned);
    }
    return machine;
  }

  server(shard: number): MemoryServer {
    return this.#servers[shard] as MemoryServer;
  }

  /** Adds a process on a machine of its own that has no data and only forwards. */
  async addForwarder(options: MemoryServerOptions = {}): Promise<MemoryServer> {
    const shards = this.#networkOf({ machine: this.#servers.length, shard: 0 });
    const server = await MemoryServer.start({ ...options, shards });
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
      refreshEverywhere: () => Promise.resolve(),
    };
    return {
      ...{ index, count: this.count, machine, isServing: machine === 1, users },
      pinnedDatabases: this.#pinned,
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
        this.server(shard).redis.shardSessions.admit(far);
        this.streams[shard] = stream;
        return { stream, isRemote: this.areRemote };
      },
      isNear: () => !this.areRemote,
      spreadParameters: done,
    };
  }
}
