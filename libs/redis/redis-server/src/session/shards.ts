/** What sessions need in a cluster with several shards. `@kiwi/redis-shards` implements it. */
import type { Processes } from '@kiwi/rpc';
import type { ClusterMap, PinnedList, Shard, SlotTable } from '@kiwi/sharding';
import type { ClusterUsers } from '../access/configured-users.ts';
import type { ParameterLog } from '../cluster-parameters.ts';
import type { Destination } from './destination.ts';
import type { Session } from './session.ts';

/** The shard of this process, and what it knows of the others. */
export interface Shards extends Shard {
  readonly peers: Processes;
  readonly machine: number;
  /** The newest table that this process knows. `count` is the number of shards in use there. */
  readonly table: SlotTable;
  /** The process serves no client unless the logs of the shards have the same list. */
  readonly pinnedDatabases: PinnedList;
  readonly map: ClusterMap;
  /** Whether this process is a voter of its shard and has the data. Otherwise it only forwards. */
  readonly isServing: boolean;
  readonly users: SharedUsers;
  readonly routing: Routing;
  /** Lets a restart of this process keep these names and values of CONFIG SET. */
  keepParameters(parameters: readonly string[]): void;
}

/** The users of the cluster are in the log of shard 0. Every process has a copy. */
export interface SharedUsers extends ClusterUsers {
  /** The cluster-wide parameters are in the same log, and each refresh brings them too. */
  readonly parameters: ParameterLog;
  /** Each refresh also says whether shard 0 follows a Redis, for a process without data. */
  readonly isFollowing: boolean;
  /** `Census.loggedBytes` of shard 0 comes in the same way. */
  readonly subscribedBytes: number;
  /** For how long every attempt to fetch them has failed. It is 0 after a success. */
  readonly failingMs: number;
  /** Fetches every change up to now. Resolves with an error line or null. */
  refresh(): Promise<string | null>;
  /** Makes all processes that can be reached fetch them. */
  refreshEverywhere(): Promise<void>;
  /** Puts a change of users in force in all shards. Resolves with an error line or null. */
  spreadChange(): Promise<string | null>;
}

export interface Routing {
  /** The sessions that it runs itself. A server that stops waits for them too. */
  readonly sessions: readonly Session[];
  /** Whether the client of one of these is connected to another machine. */
  isRemote(session: Session): boolean;
  readonly destinationOf: (session: Session) => Destination;
  /** The process stops, so its sessions must go on elsewhere. */
  close(): void;
}
