import type { Coordinator } from '@kiwi/coordinator';
import type { Logger, StoppableClock } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import type { Processes } from '@kiwi/rpc';
import type { AccessControl } from '../access/access-control.ts';
import type { ClusterParameters } from '../cluster-parameters.ts';
import type { ServerEnvironment } from '../environment/server-environment.ts';
import type { Extension } from '../extension.ts';
import type { PendingConnections } from '../listener/pending-connections.ts';
import type { ServerMemory } from '../memory/server-memory.ts';
import type { NodeView } from '../node-view.ts';
import type { KeyspaceNotifications } from '../notifications/keyspace-notifications.ts';
import type { PersistenceView } from '../persistence-view.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { DownstreamReplicas } from '../replication/downstream-replicas.ts';
import type { SentinelMaster } from '../sentinel/sentinel-master.ts';
import type { ServerShutdown } from '../server-shutdown.ts';
import type { ConfigFile, ServerSettings } from '../settings.ts';
import type { CommandObserver } from '../statistics/command-observer.ts';
import type { ServerStatistics } from '../statistics/server-statistics.ts';
import type { TrackingTable } from '../tracking/tracking-table.ts';
import type { Audit } from './audit.ts';
import type { ClientEviction } from './client-eviction.ts';
import type { CommandRegistry } from './command-registry.ts';
import type { SessionRegistry } from './session-registry.ts';
import type { Shards } from './shards.ts';

interface RuntimeServices extends ServerEnvironment {
  /** Its timers end when the server stops. */
  readonly clock: StoppableClock;
  readonly shutdown: ServerShutdown;
}

interface DataServices {
  readonly coordinator: Coordinator;
  readonly keyspace: Keyspace;
  readonly memory: ServerMemory;
  readonly persistence: PersistenceView;
  /** It is null on a server without search. */
  readonly extension: Extension | null;
}

interface ClusterServices {
  readonly node: NodeView;
  /** The way to the other members of this node's Raft group. */
  readonly members: Processes;
  /** It is null in a cluster with one shard. */
  readonly shards: Shards | null;
  readonly sentinelMaster: SentinelMaster;
  readonly downstreamReplicas: DownstreamReplicas;
}

interface ClientServices {
  readonly commands: CommandRegistry;
  readonly sessions: SessionRegistry;
  readonly access: AccessControl;
  /** Connections that may become clients. */
  readonly pendingConnections: PendingConnections;
  readonly clientEviction: ClientEviction;
}

/** What sends clients something other than replies. */
interface PushServices {
  readonly pubsub: PubSub;
  readonly notifications: KeyspaceNotifications;
  readonly tracking: TrackingTable;
}

interface ConfigServices {
  readonly settings: ServerSettings;
  readonly parameters: ClusterParameters;
  /** Parameters changed by CONFIG SET and not yet written by CONFIG REWRITE. */
  readonly setParameters: Set<string>;
  /** It is null when the server has no configuration file or may not change it. */
  readonly configFile: ConfigFile | null;
}

interface MonitoringServices {
  readonly statistics: ServerStatistics;
  readonly observer: CommandObserver;
  readonly logger: Logger;
  readonly audit: Audit;
  /** What the server listens to in objects that outlast it. */
  readonly subscriptions: DisposableStack;
}

/** What all sessions of a server share. Other code names what it uses, with `Services`. */
export interface ServerContext
  extends
    RuntimeServices,
    DataServices,
    ClusterServices,
    ClientServices,
    PushServices,
    ConfigServices,
    MonitoringServices {}

export type ServiceName = keyof ServerContext;

/** The services that a command or a part of a session uses. */
export type Services<Name extends ServiceName> = Pick<ServerContext, Name>;
