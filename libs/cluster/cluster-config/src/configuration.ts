import type { ExtraPort } from './members/extra-ports.ts';
import type { MemberAddress } from './member-address.ts';
import type { EffectiveSetting } from './sources/origin.ts';

/** The addresses of the server, and what its clients can use. */
export interface ServerConfiguration {
  /**
   * TCP port of RESP. Raft and the admin API share it unless they have their own ports. 0 = any
   * free port.
   */
  readonly port: number;
  /** The host name or address to listen on. */
  readonly binding: string;
  /** The node also listens on these addresses. One that begins with `-` may be unavailable. */
  readonly extraBindings: readonly string[];
  /** Whether the node opens `port`. */
  readonly tcp: boolean;
  /** 0 = the shared port. */
  readonly raftPort: number;
  /** The host name or address to listen on for `raftPort`; empty = `binding`. */
  readonly raftBinding: string;
  /** 0 = the shared port. */
  readonly adminPort: number;
  /** The host name or address to listen on for `adminPort`; empty = `binding`. */
  readonly adminBinding: string;
  /** With shards, cluster clients are sent to this port. */
  readonly clusterPort: ExtraPort;
  /** Sentinel clients that ask for a replica are sent to this port. */
  readonly replicaPort: ExtraPort;
  /** Further names by which HTTP clients reach this node. */
  readonly hostNames: readonly string[];
  /** Whether metrics need no password. */
  readonly publicMetrics: boolean;
  readonly grpcReflection: boolean;
  /** Whether a node without a password serves only its own machine. */
  readonly protectedMode: 'auto' | 'yes' | 'no';
  /** Empty = no password. */
  readonly requirepass: string;
  /** The password and user for a Redis that the cluster follows; empty = none. */
  readonly masterauth: string;
  readonly masteruser: string;
  readonly skipUnsupported: boolean;
  /** Empty when there is none. */
  readonly aclFile: string;
  /** Users instead of that file: for each its name, then its rules. */
  readonly users: readonly (readonly string[])[];
  readonly aclPubsubDefault: 'resetchannels' | 'allchannels';
  /** Commands with their new names. An empty name removes a command. */
  readonly renamedCommands: readonly (readonly [string, string])[];
  readonly maxclients: number;
  readonly mode: 'proxy' | 'redirect';
  /** With shards: what happens to MGET, MSET, DEL and their like with keys of several slots. */
  readonly crossSlot: 'divide' | 'divide-multi' | 'refuse';
  /** All nodes must have the same read mode. */
  readonly readMode: 'read_index' | 'lease';
  /** How long a command waits for a leader and its commit. Then the client gets an error. */
  readonly requestTimeoutMs: number;
  /** 0 = off. */
  readonly tcpKeepaliveS: number;
  readonly queryBufferBytesMax: number;
  readonly outputBufferBytesMax: number;
  readonly protoMaxBulkBytes: number;
  /** 0 = no limit. */
  readonly maxmemoryBytes: number;
  readonly maxmemoryPolicy: string;
  readonly maxmemorySamples: number;
  readonly lfuLogFactor: number;
  readonly lfuDecayTimeMinutes: number;
  /** The path of a Unix socket in addition to the port; empty = none. */
  readonly unixSocket: string;
  /** Its permissions: three octal digits. */
  readonly unixSocketPermissions: string;
  /** Maximum age of the data that clients read after READONLY; 0 = always the newest. */
  readonly readonlyMaxAgeMs: number;
  /** The name of the master in SENTINEL MASTERS. */
  readonly sentinelName: string;
  /** Who may use DEBUG. */
  readonly enableDebugCommand: 'no' | 'local' | 'yes';
}

/** The settings for encrypted connections. */
export interface TlsConfiguration {
  /** The file with the certificate; empty = no TLS. */
  readonly certificate: string;
  readonly key: string;
  readonly keyPassword: string;
  /**
   * The certificate for the connections that this node opens. If it is empty, `certificate`
   * applies.
   */
  readonly outgoingCertificate: string;
  readonly outgoingKey: string;
  readonly outgoingKeyPassword: string;
  /** If both are empty, the node trusts the authorities that Node.js knows. */
  readonly ca: string;
  readonly caDir: string;
  /** A port for TLS only, beside `server.port`; 0 = none. */
  readonly port: number;
  readonly clients: 'off' | 'allowed' | 'required';
  readonly clientCertificates: 'off' | 'allowed' | 'required';
  /** Whether this node uses TLS to connect to other members. */
  readonly members: boolean;
  /** Whether this node uses TLS to connect to a Redis that the cluster follows. */
  readonly replication: boolean;
  /** The allowed versions of TLS, the oldest first. There is at least one. */
  readonly protocols: readonly ('TLSv1.2' | 'TLSv1.3')[];
  /** The ciphers for TLS 1.2. If this is empty, those of Node.js apply. */
  readonly ciphers: string;
  /** The cipher suites for TLS 1.3. If this is empty, those of Node.js apply. */
  readonly cipherSuites: string;
  readonly preferServerCiphers: boolean;
  /** A file; empty = none. */
  readonly dhParameters: string;
}

export interface ClusterConfiguration {
  readonly enabled: boolean;
  /** In cluster mode one of `members`, or the id to join with; 1 when standalone. */
  readonly nodeId: number;
  /**
   * The initial members, ascending by id. Empty when standalone, and when the node joins a running
   * cluster.
   */
  readonly members: readonly MemberAddress[];
  /** Members of a running cluster, as `host:port`. A new node asks them to add it. */
  readonly join: readonly string[];
  /** The address of a node that joins a cluster; null for an initial member. */
  readonly joinsAs: MemberAddress | null;
  /** With more than one, `nodeId`, `members` and `joinsAs` describe machines. */
  readonly shards: number;
  /** The databases whose keys are all in shard 0, in ascending order. */
  readonly pinnedDatabases: readonly number[];
  /** How many voters each shard of a new cluster has. */
  readonly replicas: number;
  /** The machines that have a zone. */
  readonly zones: readonly { readonly id: number; readonly zone: string }[];
  /** The configured directory. This node keeps its data in {@link Configuration.dataDirectory}. */
  readonly dataDir: string;
  /** The secrets of the cluster, separated by blanks. Empty means none. */
  readonly secret: string;
  /** The path of a file with the secrets; empty = none. */
  readonly secretFile: string;
  /** Whether nodes without a secret are refused. */
  readonly secretRequired: boolean;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
  /** 0 = a busy member counts as silent. */
  readonly busyTimeoutMs: number;
  /** 0 = this node compares no digests with the other members. */
  readonly digestIntervalMs: number;
  /** The host that clients get; empty = the host of this node's member entry, or the binding. */
  readonly announceHost: string;
  /** The port that clients get; 0 = `server.port`. */
  readonly announcePort: number;
  /**
   * Whether a node with damaged data fetches everything from the other members. False for a
   * standalone node.
   */
  readonly recoverFromPeers: boolean;
  /** The ids of logged commands that must not run. */
  readonly skipCommands: readonly string[];
  /** How a new data directory stores the log. */
  readonly logEngine: 'segments' | 'leveldb';
}

export interface RaftConfiguration {
  readonly entryBytesMax: number;
  readonly inflightBytesMax: number;
  readonly uncommittedBytesMax: number;
  /**
   * Whether a busy leader sends entries in groups to members that it does not need for a majority.
   */
  readonly trailingPeers: boolean;
}

/** How much of the data stays in memory. */
export interface StorageConfiguration {
  /** The budget for all shards of the machine. With null, there is none. */
  readonly memoryBytes: number | null;
}

/** When the node makes checkpoints, and how it sends them to other members. */
export interface CheckpointConfiguration {
  /** Bytes of log before the next checkpoint; more if the last one was large. */
  readonly logBytes: number;
  /** Bytes of log before the newest checkpoint that are kept. */
  readonly trailingBytes: number;
  /** 0 = only by bytes. */
  readonly intervalMs: number;
  /** The limit applies to each member separately. */
  readonly sendBytesPerSecond: number;
}

/** Where the leader copies checkpoints and log. */
export interface BackupConfiguration {
  /** A directory or `s3://bucket/prefix`; empty = no backup. */
  readonly target: string;
  readonly intervalMs: number;
  /** 0 = forever. */
  readonly keepDays: number;
  /** These are for S3-compatible stores; empty = from the environment. */
  readonly endpoint: string;
  readonly region: string;
  readonly accessKey: string;
  readonly secretKey: string;
}

export interface LogConfiguration {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly format: 'text' | 'json';
}

/** The complete configuration of a node, checked and immutable. Created by `parseConfig`. */
export interface Configuration {
  readonly server: ServerConfiguration;
  readonly tls: TlsConfiguration;
  readonly cluster: ClusterConfiguration;
  readonly raft: RaftConfiguration;
  readonly storage: StorageConfiguration;
  readonly checkpoint: CheckpointConfiguration;
  readonly backup: BackupConfiguration;
  readonly log: LogConfiguration;
  /**
   * `<data_dir>/node-<id>` in cluster mode, `data_dir` when standalone. Relative to the working
   * directory unless absolute.
   */
  readonly dataDirectory: string;
  /** The same, but the processes of all shards share it. */
  readonly machineDirectory: string;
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
