import type { AdminAccess } from '@kiwi/admin-api';
import type { ProcessReport } from '@kiwi/admin-api/health';
import { consoleCommands } from '@kiwi/console';
import type {
  ClusterKnowledge,
  ConsolePort,
  ConsoleSession,
  LoadCounters,
  LocalClient,
  NodeState,
  ServerLine,
} from '@kiwi/console';
import type { RedisServer } from '@kiwi/redis-server';
import type { ShardNode } from '@kiwi/shard-node';
import type { AdminView } from './admin-view.ts';
import type { ServerMetrics } from './server-metrics.ts';

export interface ConsoleViewOptions {
  readonly nodeId: number;
  readonly admin: AdminView;
  readonly metrics: ServerMetrics;
  readonly redis: RedisServer;
  readonly access: AdminAccess;
  /** Null in a cluster with one shard. */
  readonly shard: ShardNode | null;
}

/** What the web console shows of this node. */
export class ConsoleView implements ConsolePort {
  readonly nodeId: number;
  readonly access: AdminAccess;
  readonly processes: ConsolePort['processes'];
  readonly shards: ShardNode | null;
  readonly #options: ConsoleViewOptions;

  constructor(options: ConsoleViewOptions) {
    this.#options = options;
    this.nodeId = options.nodeId;
    this.access = options.access;
    this.processes = options.redis.context.sessions.processes;
    this.shards = options.shard;
  }

  counters(): LoadCounters {
    const { metrics, redis } = this.#options;
    const { keyspace, statistics } = redis.context;
    const { read, write, local } = metrics.latencySeconds;
    return {
      readSeconds: read,
      writeSeconds: write,
      otherSeconds: local,
      diskSeconds: metrics.log().fsyncSeconds,
      bytesIn: statistics.bytesIn,
      bytesOut: statistics.bytesOut,
      keys: keyspace.databases.reduce((sum, { size }) => sum + size, 0),
      memoryBytes: keyspace.memoryBytes,
    };
  }

  report(): ProcessReport {
    return this.#options.admin.report.take();
  }

  state(): Omit<NodeState, 'findings'> {
    const { admin, metrics, redis } = this.#options;
    const { version, uptimeMs, role } = admin.status();
    const { peers } = metrics.raft();
    const persistence = metrics.persistence();
    const data = metrics.data();
    const storage = metrics.storage();
    const feeds = role === 'leader' ? metrics.feeds() : [];
    const known = peers.flatMap(({ id, lagEntries }) =>
      lagEntries === null ? [] : [[id, lagEntries] as const],
    );
    return {
      version,
      uptimeMs,
      loading: persistence.loading,
      suspended: admin.suspended,
      warnings: admin.warnings,

      clients: metrics.clients().connected,
      blockedClients: data.blockedClients,
      memoryBytes: data.memoryBytes,
      memoryBytesMax: data.memoryBytesMax,
      diskBytes: data.disk?.bytes ?? null,
      diskUsedBytes: data.disk?.usedBytes ?? null,
      ...(storage !== null && { storage }),
      ...(feeds.length > 0 && { feeds }),
      hits: data.hits,
      misses: data.misses,
      evicted: data.evicted,
      standbyLagMs: Object.fromEntries(
        peers.flatMap(({ id, standbyLagMs: ms = null }) => (ms === null ? [] : [[id, ms]])),
      ),
      slowCallId: redis.context.statistics.slowLog.newest(1)[0]?.id ?? -1,
      lagEntries: Object.fromEntries(known),
    };
  }

  cluster(): ClusterKnowledge {
    const { admin } = this.#options;
    const { term, leaderId, mode } = admin.status();
    const members = admin
      .members()
      .map(({ nodeId: id, address, health, isLeader, isSelf, roundTripMs, ...member }) => {
        const role = member.standby ? ('standby' as const) : member.role;
        return { id, address, role, health, isLeader, isSelf, roundTripMs };
      });
    return { term, leaderId, mode, members };
  }

  session(name: string): ConsoleSession {
    const { access, commands, keyspace } = this.#options.redis.context;
    const user = access.find(name) ?? access.defaultUser;
    const isAllowed = (command: string): boolean => {
      const info = commands.table.find(command);
      return info !== undefined && access.check.allowsCommand(user, info);
    };
    return {
      user: name,
      commands: consoleCommands.filter(isAllowed),
      databases: keyspace.databases.length,
      hasShards: this.shards !== null,
    };
  }

  connect(client: LocalClient): ServerLine {
    return this.#options.redis.connectInProcess({ ...client, coversAllShards: true });
  }
}
