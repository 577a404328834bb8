import type { Logger, StoppableClock } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import type { Coordinator } from '@kiwi/coordinator';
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
import type { ClientEviction } from './client-eviction.ts';

/** The part of `ServerContext` that knows nothing of sessions. */
export interface ServerServices extends ServerEnvironment {
  /** Its timers end when the server stops. */
  readonly clock: StoppableClock;
  readonly coordinator: Coordinator;
  readonly keyspace: Keyspace;
  readonly settings: ServerSettings;
  readonly parameters: ClusterParameters;
  /** Parameters changed by CONFIG SET and not yet written by CONFIG REWRITE. */
  readonly setParameters: Set<string>;
  /** It is null when the server has no configuration file or may not change it. */
  readonly configFile: ConfigFile | null;
  readonly access: AccessControl;
  /** Connections that may become clients. */
  readonly pendingConnections: PendingConnections;
  readonly pubsub: PubSub;
  readonly sentinelMaster: SentinelMaster;
  readonly notifications: KeyspaceNotifications;
  readonly tracking: TrackingTable;
  readonly downstreamReplicas: DownstreamReplicas;
  readonly statistics: ServerStatistics;
  readonly observer: CommandObserver;
  readonly memory: ServerMemory;
  readonly clientEviction: ClientEviction;
  /** It is null on a server without search. */
  readonly extension: Extension | null;
  readonly node: NodeView;
  /** The way to the other members of this node's Raft group. */
  readonly members: Processes;
  readonly persistence: PersistenceView;
  readonly shutdown: ServerShutdown;
  readonly logger: Logger;
  readonly audit: Audit;
}

/** What the audit log must hear of. */
export interface Audit {
  /** The user is null if no user has that name. */
  authenticationFailed(address: string, user: string | null): void;
  /** It is called for each parameter of a CONFIG SET. Secrets are `***`. */
  parameterSet(address: string, name: string, value: string): void;
  /** A client was allowed to change users, parameters or functions, or to delete all data. */
  commandSent(call: Readonly<Record<'client' | 'user' | 'command' | 'subject', string>>): void;
  /** It is called for each client that CLIENT KILL ends. */
  clientKilled(address: string, byAddress: string): void;
}

/** The services that one part of a session uses. */
export type Services<Name extends keyof ServerServices> = Pick<ServerServices, Name>;
