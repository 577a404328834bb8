import type { MemberAddress } from './member-address.ts';
import type { Values } from './schema/settings.ts';
import type { EffectiveSetting } from './sources/findings.ts';

// The schema declares and explains every setting. Here are only the fields that `parseConfig`
// turns into something other than the declared value.

/** A further port for one kind of Redis client. With shards, it is the first of a range. */
export interface ExtraPort {
  /** 0 = none. */
  readonly port: number;
  /** Whether it follows from the main port, because nobody has set it. */
  readonly isAutomatic: boolean;
}

export interface ServerConfiguration extends Omit<
  Values['server'],
  'clusterPort' | 'replicaPort' | 'users' | 'renamedCommands'
> {
  readonly clusterPort: ExtraPort;
  readonly replicaPort: ExtraPort;
  /** For each user its name, then its rules. */
  readonly users: readonly (readonly string[])[];
  /** Commands with their new names. An empty name removes a command. */
  readonly renamedCommands: readonly (readonly [string, string])[];
}

export interface TlsConfiguration extends Omit<Values['tls'], 'protocols'> {
  /** The allowed versions of TLS, the oldest first. There is at least one. */
  readonly protocols: readonly ('TLSv1.2' | 'TLSv1.3')[];
}

/** With more than one shard, `nodeId`, `members` and `joinsAs` describe machines. */
export interface ClusterConfiguration extends Omit<
  Values['cluster'],
  'members' | 'pinnedDatabases' | 'preferredLeaders' | 'zones'
> {
  /**
   * The initial members, ascending by id. Empty when standalone, and when the node joins a running
   * cluster.
   */
  readonly members: readonly MemberAddress[];
  /** The address of a node that joins a cluster; null for an initial member. */
  readonly joinsAs: MemberAddress | null;
  /** The databases whose keys are all in shard 0, in ascending order. */
  readonly pinnedDatabases: readonly number[];
  /** The ids of the nodes that should lead. Empty when standalone. */
  readonly preferredLeaders: readonly number[];
  /** The machines that have a zone. */
  readonly zones: readonly { readonly id: number; readonly zone: string }[];
}

export type CheckpointConfiguration = Values['checkpoint'];
export type BackupConfiguration = Values['backup'];
export type LogConfiguration = Values['log'];

/** The complete configuration of a node, checked and immutable. Created by `parseConfig`. */
export interface Configuration extends Omit<Values, 'server' | 'tls' | 'cluster'> {
  readonly server: ServerConfiguration;
  readonly tls: TlsConfiguration;
  readonly cluster: ClusterConfiguration;
  /**
   * `<data_dir>/node-<id>` in cluster mode, `data_dir` when standalone. Relative to the working
   * directory unless absolute.
   */
  readonly dataDirectory: string;
  /** The same, but the processes of all shards share it. */
  readonly machineDirectory: string;
  /** The value of `KIWI_DEFAULT_DATA_DIR`, if the file takes its place. */
  readonly overriddenDataDir?: string;
  /** Parameters of CONFIG SET that have no setting in the configuration, by name. */
  readonly parameters: Readonly<Record<string, string>>;
  /** The name of the configuration file as the user wrote it; null without a file. */
  readonly file: string | null;
  /**
   * All settings in the order of the schema, then the parameters, each with its value and its
   * origin.
   */
  readonly settings: readonly EffectiveSetting[];
  /** Remarks for the user, one line each, such as directives of Redis without effect. */
  readonly notices: readonly string[];
}
