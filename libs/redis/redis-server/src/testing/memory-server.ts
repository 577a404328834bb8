import { createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Coordinator, noPeers, noServer } from '@kiwi/coordinator';
import type { CoordinatorOptions } from '@kiwi/coordinator';
import { silentLogger } from '@kiwi/kernel';
import { inMemory, Keyspace } from '@kiwi/keyspace';
import { MemoryLogStorage, MemoryNetwork, RaftNode } from '@kiwi/raft-core';
import type { Clock } from '@kiwi/raft-core';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { loadLua } from '@kiwi/scripting/node';
import { logFeatures, ScriptEngine } from '@kiwi/state-machine';
import { environmentOf } from '../environment/server-environment.ts';
import type { ServerEnvironment } from '../environment/server-environment.ts';
import type { ClusterControl, NodeView } from '../node-view.ts';
import { RedisServer } from '../redis-server.ts';
import type { FullSync, FullSyncSource } from '../replication/downstream-replica.ts';
import type { RedisServerOptions } from '../server-options.ts';
import type { PortKind } from '../session/client.ts';
import { defaultSettings } from '../settings.ts';
import type { ServerSettings } from '../settings.ts';
import { memberView } from './member-view.ts';

export interface MemoryServerOptions extends Pick<
  RedisServerOptions,
  | 'persistence'
  | 'onShutdown'
  | 'userFile'
  | 'lacksSecret'
  | 'shards'
  | 'followerFor'
  | 'memoryCapacity'
  | 'watches'
  | 'extension'
  | 'pubSubPeers'
  | 'memberLinks'
  | 'hasClusterWideIds'
> {
  /** Its place among `MemoryNodes`. Default: it is alone. */
  readonly member?: {
    readonly id: string;
    readonly ids: readonly string[];
    readonly network: MemoryNetwork;
    readonly raftClock: Clock;
    readonly peers: CoordinatorOptions['peers'];
  };
  /** Replaces parts of the real environment, for the server and for its replica. */
  readonly environment?: Partial<ServerEnvironment>;
  readonly settings?: Partial<ServerSettings>;
  readonly limits?: CoordinatorOptions['limits'];
  /** Overrides for what the server reports about itself and its cluster. */
  readonly view?: Partial<NodeView>;
  /** The kind of port on which it listens. */
  readonly portKind?: PortKind;
  /** Stands for the time that writing `dump` takes. */
  readonly writeDump?: (isUrgent: () => boolean) => Promise<void>;
  /** Without `dump`, this makes the files. */
  readonly fullSync?: FullSyncSource;
  /** Stands for the data that a Redis replica gets first. Default: replicas cannot begin. */
  readonly dump?: string;
}

/** A server on an ephemeral port with its log in memory. */
export class MemoryServer {
  readonly redis: RedisServer;
  readonly port: number;
  readonly settings: ServerSettings;
  readonly #raft: RaftNode;
  readonly #coordinator: Coordinator;
  readonly #listener: Server;

  private constructor(
    parts: { redis: RedisServer; raft: RaftNode; coordinator: Coordinator; listener: Server },
    settings: ServerSettings,
  ) {
    this.redis = parts.redis;
    this.#raft = parts.raft;
    this.#coordinator = parts.coordinator;
    this.#listener = parts.listener;
    this.port = (parts.listener.address() as AddressInfo).port;
    this.settings = settings;
  }

  static async start(options: MemoryServerOptions = {}): Promise<MemoryServer> {
    const environment = environmentOf(options.environment);
    const { clock, random } = environment;
    const {
      id = '1',
      ids = [id],
      network = new MemoryNetwork(),
      peers = noPeers,
    } = options.member ?? {};
    const keyspace = new Keyspace();
    const scripts = new ScriptEngine({
      lua: loadLua,
      shard: options.shards ?? null,
      commands: () => redis.context.commands.table,
    });
    let server = noServer;
    const coordinator = new Coordinator({
      limits: options.limits ?? {},
      node: Number(id),
      incarnation: 1,
      keyspace,
      commands: new CommandTable([...dataCommands, ...scripts.commands]),
      scripts,
      peers,
      server: () => server,
      abstains: () => false,
      logFeaturesOf: () => logFeatures,
      clock,
      wallClock: clock.wallClock,
      random: random.next,
      atEndOfTurn: clock.atEndOfTurn,
    });
    const raft = new RaftNode({
      id,
      members: ids.map((one) => ({ id: one, address: '', role: 'voter' })),
      storage: new MemoryLogStorage(),
      // A spec need not start all members.
      ownDirectory: null,
      transport: network.transport(id),
      ...(options.member && { clock: options.member.raftClock }),
      stateMachine: coordinator.applier,
      readStamp: () => coordinator.readStamp(),
    });
    coordinator.start(raft);
    await raft.start();
    const settings: ServerSettings = { ...defaultSettings, ...options.settings };
    const redis = new RedisServer({
      ...options,
      coordinator,
      keyspace,
      settings,
      node: { ...soleNode(raft), ...options.view },
      logger: silentLogger,
      ...environment,
      diskSettingsOf: () => ({ ...inMemory, memoryBytes: settings.storageMemoryBytes }),
      ...(options.dump !== undefined && {
        fullSync: async (isUrgent) => {
          const file = fullSyncOf(coordinator, options.dump ?? '');
          await options.writeDump?.(isUrgent);
          return file;
        },
      }),
    });
    server = redis.facts;
    redis.start();
    const listener = createServer({ allowHalfOpen: true }, (socket) =>
      redis.attach(socket, null, options.portKind),
    );
    await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
    return new MemoryServer({ redis, raft, coordinator, listener }, settings);
  }

  connect(): Promise<RespClient> {
    return RespClient.connect({ port: this.port });
  }

  /** The number of connections with watched keys in the replicated state. */
  readonly watches = (): number => this.#coordinator.stateMachine.watches.list().length;

  async stop(): Promise<void> {
    const closed = new Promise((resolve) => this.#listener.close(resolve));
    await this.redis.stop(100);
    await this.#coordinator.stop(100);
    await this.#raft.stop();
    await closed;
  }
}

function fullSyncOf({ stateMachine }: Coordinator, dump: string): FullSync {
  const { id, offset } = stateMachine.effects;
  return {
    position: { id, offset },
    bytes: dump.length,
    async *read() {
      yield await Promise.resolve(Buffer.from(dump));
    },
    release: () => undefined,
  };
}

const refuse = (): Promise<never> => Promise.reject(new Error('a server in memory stays alone'));
const soleCluster: ClusterControl = {
  addNode: refuse,
  removeNode: refuse,
  transferLeader: refuse,
  initialize: refuse,
  join: refuse,
};

function soleNode(raft: RaftNode): NodeView {
  const { status } = raft;
  return {
    nodeId: '1',
    runId: '0'.repeat(40),
    isMember: true,
    clustered: false,
    role: status.role,
    term: status.term,
    leader: '1',
    leaderAddress: { host: '127.0.0.1', port: 7379 },
    commitIndex: status.commitIndex,
    appliedIndex: status.appliedIndex,
    lastIndex: status.lastIndex,
    members: [memberView('1', { host: '127.0.0.1', port: 7379 })],
    kiwiVersion: '0.0.0',
    cluster: soleCluster,
    raftParameters: {},
  };
}
