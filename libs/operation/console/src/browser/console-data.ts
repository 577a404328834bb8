/** The load of one node during one second. */
export interface LoadPoint {
  /** End of the second in Unix ms. */
  readonly atMs: number;
  /** Commands per second. */
  readonly reads: number;
  readonly writes: number;
  /** Commands that need neither data nor the log, such as PING. */
  readonly others: number;
  /** Null in a second without such commands. */
  readonly readMs: Percentiles | null;
  readonly writeMs: Percentiles | null;
  /** 99th percentile of synced writes to the log. */
  readonly diskMs: number | null;
  /** Bytes per second from and to clients. */
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly keys: number;
  readonly memoryBytes: number;
}

export interface Percentiles {
  readonly p50: number;
  readonly p99: number;
}

/** What a node says about itself. */
export interface NodeState {
  readonly version: string;
  readonly uptimeMs: number;
  /** Whether it still loads its data. */
  readonly loading: boolean;
  /** Why its disk refuses writes, or null. */
  readonly suspended: string | null;
  /** Problems that need attention although the node works. */
  readonly warnings: readonly string[];
  /** The most serious come first. A node that is no member has none. */
  readonly findings: readonly Finding[] | null;
  readonly clients: number;
  readonly blockedClients: number;
  readonly memoryBytes: number;
  /** Null without a limit. */
  readonly memoryBytesMax: number | null;
  readonly diskUsedBytes: number | null;
  readonly diskBytes: number | null;
  /** It is missing if the node keeps all data in memory. */
  readonly storage?: StorageState;
  /** Only a leader tells them, and only if there are any. */
  readonly feeds?: readonly FeedState[];
  readonly hits: number;
  readonly misses: number;
  readonly evicted: number;
  /** Number of the latest entry in the slow log; -1 if there is none. */
  readonly slowCallId: number;
  /** Entries that each other member lacks. Only a leader knows. */
  readonly lagEntries: Readonly<Record<string, number>>;
  /** The same in time, for standbys. */
  readonly standbyLagMs: Readonly<Record<string, number>>;
}

/** A finding of the rules of health, which `kiwi doctor` applies too. */
export type Finding = Readonly<Record<'code' | 'what' | 'why' | 'advice', string>> & {
  readonly severity: 'critical' | 'warning';
};

/** A node's data on disk. Counts are since its start. */
export interface StorageState {
  /** It is false while the budget waits for older members. */
  readonly isOnDisk: boolean;
  readonly budgetBytes: number;
  readonly dataBytes: number;
  readonly storedBytes: number;
  readonly mergeBacklogBytes: number;
  readonly hits: number;
  readonly misses: number;
  readonly reads: number;
}

/** A change feed, or its part in one shard. */
export interface FeedState {
  readonly name: string;
  readonly records: number;
  readonly bytes: number;
  /** The few that are furthest behind. */
  readonly groups: readonly {
    readonly name: string;
    readonly lag: number;
    readonly isTrimmed: boolean;
  }[];
}

export interface ConsoleMember {
  readonly id: number;
  readonly address: string;
  readonly role: 'voter' | 'learner' | 'standby';
  /** As the node that serves the page sees it. */
  readonly health: 'healthy' | 'suspected' | 'failed' | 'unknown';
  readonly isLeader: boolean;
  readonly isSelf: boolean;
  readonly roundTripMs: number | null;
  /** Null if it has not answered lately. */
  readonly state: NodeState | null;
}

/** Something that happened to the cluster, as one node saw it. */
export interface ClusterEvent {
  readonly atMs: number;
  /** The node that reports it. */
  readonly node: number;
  /** Name of an audited event, such as `leader_changed`. */
  readonly name: string;
  readonly fields: Readonly<Record<string, string | number | null>>;
}

/** What every message of the live stream has. */
export interface StreamUpdate {
  readonly atMs: number;
  /** Whether the page must forget what it has: the first message of a connection. */
  readonly isFirst: boolean;
  /** What is wrong with the cluster. The most serious come first. */
  readonly findings: readonly Finding[];
  /** How many more voters may fail before any shard loses its quorum. */
  readonly spareVoters: number;
  /** New points by node id. */
  readonly points: Readonly<Record<string, readonly LoadPoint[]>>;
  readonly events: readonly ClusterEvent[];
}

/** One message of the live stream of a cluster without shards. */
export interface ConsoleUpdate extends StreamUpdate {
  readonly term: number;
  readonly leaderId: number | null;
  readonly mode: 'standalone' | 'cluster';
  readonly members: readonly ConsoleMember[];
}

/** The user of the page. */
export interface ConsoleSession {
  readonly user: string;
  /** Those of `consoleCommands` that the user may run, at least on some keys. */
  readonly commands: readonly string[];
  readonly databases: number;
  /** Whether the live stream sends `ShardsUpdate`. */
  readonly hasShards: boolean;
}

/** Lets a write run only once, even if the browser or a load balancer repeats its request. */
export interface Ticket {
  readonly id: string;
  /** Only this process runs the write, because no other knows whether it has run. */
  readonly process: string;
}

/** A reply to a command. Texts are byte strings: one character for each byte. */
export type CommandReply = string | number | null | CommandError | readonly CommandReply[];

export interface CommandError {
  readonly error: string;
}

/** The name of the console's connections, as CLIENT LIST and the slow log show it. */
export const consoleClientName = 'kiwi-console';
/** Maximum size of a request with commands. Long enough for a value that people edit. */
export const requestBytesMax = 4 * 1024 * 1024;
/** Maximum number of commands in a request. */
export const commandsMax = 1_000;
/** How long a request waits for its replies. Blocking commands end with the connection. */
export const replyTimeoutMs = 10_000;

/** The commands that the page uses. */
export const consoleCommands = [
  'bf.add',
  'bf.exists',
  'bf.info',
  'del',
  'eval',
  'exec',
  'expire',
  'ft._list',
  'ft.info',
  'ft.search',
  'getrange',
  'hdel',
  'hget',
  'hlen',
  'hpttl',
  'hscan',
  'hset',
  'hsetex',
  'hsetnx',
  'json.get',
  'json.set',
  'llen',
  'lrange',
  'lrem',
  'lset',
  'memory|usage',
  'multi',
  'persist',
  'pttl',
  'rpush',
  'rpushx',
  'sadd',
  'scan',
  'scard',
  'set',
  'slowlog|get',
  'srem',
  'sscan',
  'type',
  'watch',
  'xadd',
  'xdel',
  'xinfo|consumers',
  'xinfo|groups',
  'xlen',
  'xpending',
  'xrevrange',
  'zadd',
  'zcard',
  'zrange',
  'zrem',
  'zscore',
] as const;

export type ConsoleCommand = (typeof consoleCommands)[number];
