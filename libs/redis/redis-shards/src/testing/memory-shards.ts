import { setTimeout as sleep } from 'node:timers/promises';
import { Users } from '@kiwi/access-control';
import type { Coordinator } from '@kiwi/coordinator';
import { keySlot } from '@kiwi/keyspace';
import type { SharedUsers } from '@kiwi/redis-server';
import { MemoryServer } from '@kiwi/redis-server/testing';
import type { MemoryServerOptions } from '@kiwi/redis-server/testing';
import type { ProcessName } from '@kiwi/rpc';
import { MemoryProcess } from '@kiwi/rpc/testing';
import { allShards, shardOfSlot, SlotTable } from '@kiwi/sharding';
import type { SlotRange } from '@kiwi/sharding';
import {
  feedsCopyFrame,
  librariesCopyFrame,
  LoggedParameters,
  Revocations,
} from '@kiwi/state-machine';
import { framesOfMove } from '@kiwi/state-machine/testing';
import type { ShardNetwork } from '../shard-network.ts';
import { ShardSessions } from '../shard-sessions.ts';
import { StreamEnd } from './stream-pair.ts';

/** One machine with a server in memory for each shard. Its users do not spread. */
export class MemoryShards {
  readonly #servers: MemoryServer[] = [];
  /** The shards that cannot be reached. */
  readonly unreachable = new Set<number>();
  /** For each shard, the client's end of the stream that was opened last. */
  readonly streams: StreamEnd[] = [];
  /** Whether streams count as leading to another machine, so that writes carry tickets. */
  areRemote = false;
  /** How long a command waits for a shard that is unreachable, or for a slot that is moving. */
  requestTimeoutMs = 30;
  /** How many clients must ask for a lane before it opens. */
  busyClientsMin = 2;
  /** The processes of the cluster, in the order of `#servers`. */
  readonly #processes: MemoryProcess[] = [];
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

  coordinator(shard: number): Coordinator {
    return this.server(shard).redis.context.coordinator;
  }

  /** Moves slots, or that of a key, to a shard. It yields the name of each frame. */
  async *move(moved: string | SlotRange, from: number, to: number): AsyncGenerator<string, void> {
    const source = this.coordinator(from);
    const target = this.coordinator(to);
    const range =
      typeof moved === 'string' ? { first: keySlot(moved), last: keySlot(moved) } : moved;
    const { keyspace } = this.server(from).redis.context;
    const ends = [source.stateMachine, target.stateMachine] as const;
    for (const { name, frame, isAtSource } of framesOfMove(...ends, keyspace, range)) {
      await (isAtSource ? source : target).commit(frame);
      if (name !== '') yield name;
    }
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

  /** Does the periodic work of the routing once. */
  tick(): void {
    for (const routing of this.#routings) routing.tick();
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

  async #copyDefinitions(): Promise<void> {
    const { feedCatalog, scripts } = this.coordinator(0).stateMachine;
    const frames = [feedsCopyFrame.of({ copy: feedCatalog.copy() })];
    const { changes, libraries } = scripts?.functions ?? {};
    if (changes && libraries) frames.push(librariesCopyFrame.of(changes.copy(libraries, null)));
    for (const shard of allShards(this.count).slice(1)) {
      if (this.unreachable.has(shard)) throw new Error(`shard ${shard} is unreachable`);
      await this.coordinator(shard).commit(...frames);
    }
  }

  #networkOf(name: ProcessName): ShardNetwork {
    const { machine, shard: index } = name;
    const peers = new MemoryProcess(name, this.#processes);
    peers.beforeCall = ({ shard }) => {
      if (this.unreachable.has(shard)) throw new Error('it is unreachable');
    };
    const done = () => Promise.resolve(null);
    const users: SharedUsers = {
      copy: new Users(),
      revocations: new Revocations(),
      areKnown: true,
      adopt: done,
      refresh: done,
      parameters: {
        copy: new LoggedParameters(),
        isEnabled: true,
        keepsPasswords: true,
        change: done,
      },
      isFollowing: false,
      subscribedBytes: 0,
      failingMs: 0,
      spreadChange: done,
      refreshEverywhere: () => Promise.resolve(),
    };
    const timeoutMs = () => this.requestTimeoutMs;
    const busyClientsMin = () => this.busyClientsMin;
    let table = SlotTable.founding(this.count, this.#pinned);
    const network: ShardNetwork = {
      index,
      machine,
      isServing: machine === 1,
      isStarting: false,
      siblings: null,
      get busyClientsMin() {
        return busyClientsMin();
      },
      users,
      pinnedDatabases: this.#pinned,
      get table() {
        return table;
      },
      get count() {
        return table.count;
      },
      learn: (shard, ownership) => void (table = table.with(shard, ownership)),
      tableAfter: async (known) => {
        for (const shard of allShards(this.count)) {
          table = table.with(shard, this.coordinator(shard).stateMachine.slots.ownership);
        }
        if (table === known) await sleep(2);
      },
      peers,
      keepParameters: () => undefined,
      map: { clusterId: '', replicas: 1, machines: [], shards: [] },
      get requestTimeoutMs() {
        return timeoutMs();
      },
      open: (shard) => {
        if (this.unreachable.has(shard)) return null;
        const [stream, far] = StreamEnd.pair();
        this.#routings[shard]?.admit(far);
        this.streams[shard] = stream;
        return { stream, isRemote: this.areRemote };
      },
      spreadDefinitions: () => this.#copyDefinitions(),
      isNear: () => !this.areRemote,
      get routing() {
        return routing;
      },
    };
    const routing = new ShardSessions(network);
    this.#routings.push(routing);
    return network;
  }
}
