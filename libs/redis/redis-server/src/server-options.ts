import type { Coordinator, MemoryCapacity } from '@kiwi/coordinator';
import type { Logger } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import type { UserFile } from './access/user-file.ts';
import type { ServerEnvironment } from './environment/server-environment.ts';
import type { Extension } from './extension.ts';
import type { DiskSettingsOf } from './memory/server-memory.ts';
import type { NodeView } from './node-view.ts';
import type { PersistenceView } from './persistence-view.ts';
import type { MemberLinks } from './processes/member-processes.ts';
import type { PubSubPeers } from './pubsub/member.ts';
import type { SavedBacklog } from './replication/backlog.ts';
import type { FullSyncSource } from './replication/downstream-replica.ts';
import type { ShutdownOptions } from './server-shutdown.ts';
import type { CallWatches } from './session/call-watches.ts';
import type { ServerContext } from './session/server-context.ts';
import type { Audit } from './session/audit.ts';
import type { SessionCommand } from './session/session-command.ts';
import type { Shards } from './session/shards.ts';
import type { ConfigFile, ServerSettings } from './settings.ts';

/** Takes the data of the Redis that REPLICAOF names into the log; see `@kiwi/redis-following`. */
export interface Follower {
  start(): void;
  stop(): void;
}

/** Each part of the environment is the real one by default. */
export interface RedisServerOptions extends Partial<ServerEnvironment> {
  readonly coordinator: Coordinator;
  readonly keyspace: Keyspace;
  readonly node: NodeView;
  /** Only a cluster with several shards has this. */
  readonly shards?: Shards | null;
  /**
   * The server of this process whose shard has moved away. This one shares everything about
   * clients with it, and gets them by its `handOver`. Both must have the same `settings`. This
   * one also goes on with its timers.
   */
  readonly predecessor?: ServerContext | null;
  /** Without it there are no checkpoints, and SAVE is rejected. */
  readonly persistence?: PersistenceView;
  /** The other nodes, for pub/sub. Default: none. */
  readonly pubSubPeers?: PubSubPeers;
  /** The way to the other members. Default: there are none. */
  readonly memberLinks?: MemberLinks;
  /** Whether the ids of clients name their node. By default, they count from 1 without shards. */
  readonly hasClusterWideIds?: boolean;
  /** CONFIG SET changes them. */
  readonly settings: ServerSettings;
  /** How much data this node can hold. Default: only `maxmemory` is a limit. */
  readonly memoryCapacity?: MemoryCapacity;
  /** Default: the keyspace keeps the settings that it has. */
  readonly diskSettingsOf?: DiskSettingsOf;
  readonly logger: Logger;
  /** CONFIG REWRITE writes to it, and is rejected without it. */
  readonly configFile?: ConfigFile;
  /** Creates the files for Redis replicas, which cannot begin to follow without it. */
  readonly fullSync?: FullSyncSource;
  /** What `saveBacklog` returned when this node stopped. */
  readonly savedBacklog?: SavedBacklog | null;
  /** The server reads its users from it at the start. ACL LOAD and ACL SAVE need it. */
  readonly userFile?: UserFile;
  /** Tells the next start whether the configured users have changed. */
  readonly usersRecord?: UserFile;
  /** The same for the configured values of cluster-wide parameters. */
  readonly parametersRecord?: UserFile;
  /** The same for `requirepass`. */
  readonly passwordRecord?: UserFile;
  /** Whether the node is in a cluster whose members have no secret. It then sets no password. */
  readonly lacksSecret?: boolean;
  readonly audit?: Audit;
  readonly watches?: CallWatches | null;
  /** Without it, this node brings no data from a followed Redis. */
  readonly followerFor?: (context: ServerContext) => Follower;
  /** Without it, this node has no search. */
  readonly extension?: {
    readonly commands: readonly SessionCommand[];
    readonly create: (context: ServerContext, predecessor: Extension | null) => Extension;
  };
  /**
   * It is called at most once, for SHUTDOWN. The process should then stop as for a signal. Without
   * it, SHUTDOWN is rejected.
   */
  readonly onShutdown?: (options: ShutdownOptions) => void;
}
