import type { DiskSpace } from '@kiwi/data-directory';
import type { PeerHealthMonitor } from '@kiwi/discovery';
import { sumOf } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { silenceMs } from '@kiwi/membership';
import type { Bootstrap, OwnRebuild } from '@kiwi/membership';
import {
  bytesBounds,
  commandSecondsBounds,
  countBounds,
  FastHistogram,
  fsyncSecondsBounds,
} from '@kiwi/observability';
import type {
  AccessSample,
  BackupSample,
  ClientSample,
  ClockSample,
  CommandSample,
  ComparisonSample,
  DataSample,
  FeedSample,
  FollowingSample,
  IndexSample,
  LogSample,
  MetricsSource,
  PersistenceSample,
  RaftSample,
  ShardsSample,
  StorageSample,
} from '@kiwi/observability';
import type { RaftNode } from '@kiwi/raft-core';
import { clusterDetectingClients, storageFigures } from '@kiwi/redis-server';
import type { RedisServer } from '@kiwi/redis-server';
import type { Clocks, Coordinator, CoordinatorObserver } from '@kiwi/coordinator';
import { pendingMoves } from '@kiwi/shard-node';
import type { ShardNode } from '@kiwi/shard-node';
import { slotCountOf } from '@kiwi/sharding';
import type { DiskWatch } from './disk-watch.ts';
import { FeedFigures } from './feed-figures.ts';
import { indexFigures } from './index-figures.ts';
import { peerLag } from './peer-lag.ts';
import type { PersistenceReport } from './persistence-report.ts';

/** The components that provide figures for a scrape. */
export interface MeasuredComponents {
  readonly raft: RaftNode;
  readonly server: RedisServer;
  readonly health: PeerHealthMonitor;
  readonly persistence: PersistenceReport;
  readonly diskWatch?: DiskWatch;
  readonly bootstrap?: Pick<Bootstrap, 'foreignPeers'>;
  readonly rebuild?: Pick<OwnRebuild, 'status' | 'replacements'>;
  readonly clocks: Clocks;
  readonly standbys?: Coordinator['standbys'];
  readonly exposure: () => AccessSample;
  readonly clock: Clock;
  readonly diskSpace: () => DiskSpace | null;
  /** Null or omitted in a cluster with one shard. */
  readonly shard?: ShardNode | null;
}

/**
 * Collects the figures of the hot path, and returns them with those of the other components for a
 * scrape.
 */
export class ServerMetrics implements MetricsSource, CoordinatorObserver {
  readonly #writeSeconds = new FastHistogram(commandSecondsBounds);
  readonly #readSeconds = new FastHistogram(commandSecondsBounds);
  readonly #localSeconds = new FastHistogram(commandSecondsBounds);
  readonly #commandsPerBatch = new FastHistogram(countBounds);
  readonly #fsyncSeconds = new FastHistogram(fsyncSecondsBounds);
  readonly #entriesPerWrite = new FastHistogram(countBounds);
  readonly #entryBytes = new FastHistogram(bytesBounds);
  #elections = 0;
  #leaderChanges = 0;
  #feeds: FeedFigures | null = null;
  #components: MeasuredComponents | null = null;

  /** Sets the components to read from. */
  attach(components: MeasuredComponents): void {
    this.#components = components;
    components.raft.on('election', () => this.#elections++);
    components.raft.on('leader', ({ leader }) => {
      if (leader !== null) this.#leaderChanges++;
    });
  }

  writeBatch(operations: number, ms: number): void {
    this.#writeSeconds.observe(ms / 1000, operations);
    this.#commandsPerBatch.observe(operations);
  }

  readBatch(operations: number, ms: number): void {
    this.#readSeconds.observe(ms / 1000, operations);
  }

  /** Records one synced write of the log. */
  logWrite(ms: number, entries: number, bytes: number): void {
    this.#fsyncSeconds.observe(ms / 1000);
    this.#entriesPerWrite.observe(entries);
    this.#entryBytes.observe(entries === 0 ? 0 : bytes / entries, entries);
  }

  raft(): RaftSample {
    const { raft, health, shard, bootstrap, rebuild, standbys } = this.#attached();
    const status = raft.status;
    const voters = status.membership.members.filter(({ role }) => role === 'voter');
    const hasLog = status.lastIndex > 0;
    const forked = status.forks?.map(({ peer }) => peer) ?? [];
    return {
      role: status.role,
      term: status.term,
      leader: status.leader,
      commitIndex: status.commitIndex,
      appliedIndex: status.appliedIndex,
      lastIndex: status.lastIndex,
      suspended: status.suspended !== null,
      isDiskSlow: status.isDiskSlow === true,
      ...(shard && {
        hangs: shard.hangs.replacements,
        slots: slotCountOf(shard.table.slotsOf(shard.index)),
        isSpare: shard.index >= shard.count,
      }),
      voters: voters.length,
      // A voter whose directory is empty or not the recorded one does not count for a quorum.
      isVoter: voters.some(({ id }) => id === status.id) && status.role !== 'learner' && hasLog,
      rebuildReason: rebuild?.status.rebuild?.reason,
      rebuilds: rebuild?.replacements ?? 0,
      foreignPeers: [...new Set([...(bootstrap?.foreignPeers ?? []), ...forked])],
      electionsStarted: this.#elections,
      leaderChanges: this.#leaderChanges,
      peers: status.membership.members
        .filter((member) => member.id !== status.id)
        .map((member) => {
          const matchIndex = status.peers.find(({ id }) => id === member.id)?.matchIndex ?? null;
          const isHealthy = health.health(member.id)?.state === 'healthy';
          return {
            id: member.id,
            matchIndex,
            lagEntries: peerLag(status.lastIndex, matchIndex, isHealthy),
            standbyLagMs: standbys?.lagMsOf(member.id) ?? null,
            lastContactMs: silenceMs(health, member.id, this.#attached().clock.now()),
            roundTripMs: health.health(member.id)?.roundTripMs ?? null,
          };
        }),
    };
  }

  /** Arrival to reply, in seconds, by kind of command. */
  get latencySeconds(): CommandSample['latencySeconds'] {
    return { read: this.#readSeconds, write: this.#writeSeconds, local: this.#localSeconds };
  }

  clients(): ClientSample {
    const { context } = this.#attached().server;
    const { statistics, sessions, pendingConnections, settings } = context;
    return {
      connected: sessions.size + pendingConnections.size,
      connectedMax: settings.maxclients,
      clusterDetecting: clusterDetectingClients(context),
      connectionsAccepted: statistics.connectionsReceived,
      connectionsRejected: statistics.connectionsRejected,
      subscribersDisconnected: statistics.subscribersDisconnected,
      loginsFailed: statistics.authenticationFailures,
      bytesIn: statistics.bytesIn,
      bytesOut: statistics.bytesOut,
      commandsPerSecond: statistics.rates.commands,
      ioThreads: statistics.ioThreads.count,
      ioThreadsMissing: statistics.ioThreads.missing,
      utilization: statistics.rates.utilization,
      freeCores: context.process.freeCores(),
      throttledShare: context.process.throttledShare(),
    };
  }

  commands(): CommandSample {
    const { commands, statistics } = this.#attached().server.context;
    return {
      totals: commands.all.flatMap((command) =>
        [command, ...(command.subcommands?.values() ?? [])]
          .filter((one) => one.calls > 0)
          .map((one) => ({
            name: one.info.name,
            calls: one.calls,
            failures: one.rejectedCalls,
          })),
      ),
      latencySeconds: this.latencySeconds,
      errors: statistics.errors,
    };
  }

  log(): LogSample {
    return {
      fsyncSeconds: this.#fsyncSeconds,
      entriesPerWrite: this.#entriesPerWrite,
      entryBytes: this.#entryBytes,
      commandsPerBatch: this.#commandsPerBatch,
    };
  }

  persistence(): PersistenceSample {
    const { persistence, diskWatch } = this.#attached();
    return { ...persistence.sample(), ...(diskWatch && { diskHealth: diskWatch.sample() }) };
  }

  backup(): BackupSample | null {
    return this.#attached().persistence.backup;
  }

  following(): FollowingSample | null {
    const { stateMachine, leader, memory } = this.#attached().server.context.coordinator;
    const { state, following } = stateMachine.followed;
    if (state === null) return null;
    return {
      // A full cluster keeps the connection, but reads nothing from it.
      isLinked: state.isLinked && leader !== null && memory.refusal === null,
      isDataMissing: state.loss !== undefined,
      leftOutKeys: following.leftOut.size,
    };
  }

  clocks(): ClockSample {
    const { offsetMs, logAheadMs } = this.#attached().clocks;
    return { offsetMs, logAheadMs };
  }

  comparison(): ComparisonSample {
    const { comparisons, rounds, differences } =
      this.#attached().server.context.coordinator.comparison;
    const differing = [...new Set(differences.map(({ member }) => member))];
    return { comparisons, rounds, differing };
  }

  access(): AccessSample {
    return this.#attached().exposure();
  }

  data(): DataSample {
    const { server, diskSpace } = this.#attached();
    const { keyspace, coordinator, sessions } = server.context;
    const { ledger } = coordinator.memory;
    // Indexes, scripts and clients take from the room for keys, and feeds give way to them.
    const limitOf = (usedBytes: number, spareBytes: number) =>
      Number.isFinite(spareBytes) ? Math.max(1, usedBytes + spareBytes) : null;
    return {
      keys: sumOf(keyspace.databases, ({ size }) => size),
      expiringKeys: sumOf(keyspace.databases, ({ expiring }) => expiring),
      memoryBytes: keyspace.memoryBytes,
      memoryBytesMax: limitOf(keyspace.memoryBytes, ledger.freeForKeys('memory')),
      heapBytes: keyspace.heapBytes,
      heapBytesMax: limitOf(keyspace.heapBytes, ledger.freeForKeys('heap')),
      isFull: coordinator.memory.isFull,
      tokens: keyspace.tokens,
      hits: keyspace.lookups.hits,
      misses: keyspace.lookups.misses,
      expired: coordinator.statistics.expiredKeys,
      expiryLagMs: coordinator.expiry.lagMs,
      evicted: coordinator.statistics.evictedKeys,
      blockedClients: sumOf(sessions, ({ waitsForClient }) => (waitsForClient ? 1 : 0)),
      disk: diskSpace(),
    };
  }

  storage(): StorageSample | null {
    return storageFigures(this.#attached().server.context.keyspace);
  }

  feeds(): readonly FeedSample[] {
    const { server, clock } = this.#attached();
    const { keyspace, coordinator } = server.context;
    const isPaused = () => coordinator.stateMachine.isPaused;
    return (this.#feeds ??= new FeedFigures({ feeds: keyspace.feeds, isPaused }, clock)).sample();
  }

  indexes(): readonly IndexSample[] {
    return indexFigures(this.#attached().server);
  }

  /** One process of each machine reports them, because planning takes time in a large cluster. */
  shards(): ShardsSample | null {
    const { shard } = this.#attached();
    if (shard?.index !== 0) return null;
    const { count, map } = shard;
    return { count, pendingMoves: pendingMoves(map), resharding: map.shards[0]?.resharding };
  }

  #attached(): MeasuredComponents {
    if (this.#components === null) throw new Error('the metrics are not attached to a server yet');
    return this.#components;
  }
}
