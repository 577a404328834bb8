import { ClusterError, statusJson } from '@kiwi/admin-api';
import type { AdminPort, BackupAnswer, Condition, MemberStatus, NodeStatus } from '@kiwi/admin-api';
import { examineMember, metricsOf } from '@kiwi/admin-api/health';
import type { Finding } from '@kiwi/admin-api/health';
import type { Backup } from '@kiwi/backup';
import type { PeerHealthMonitor } from '@kiwi/discovery';
import type { NameResolver } from '@kiwi/kernel/names';
import { KiwiError, release, withTimeout } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { silenceMs } from '@kiwi/membership';
import { hasDiverged } from '@kiwi/membership';
import type {
  Announcements,
  Bootstrap,
  ClusterUpgrade,
  ClusterView,
  LeaderPreference,
  MemberLifecycle,
  OwnRebuild,
} from '@kiwi/membership';
import type { IndexSample, KiwiMetrics } from '@kiwi/observability';
import type { RaftNode } from '@kiwi/raft-core';
import type { Clocks, Coordinator, Difference } from '@kiwi/coordinator';
import type { ShardNode } from '@kiwi/shard-node';
import type { DiskWatch } from './disk-watch.ts';
import type { PersistenceReport } from './persistence-report.ts';

/** A probe waits for a second. It counts looks, so that a slow command here does not use it up. */
const readinessLookMs = 100;
const readinessLooks = 10;

interface AdminViewOptions {
  readonly nodeId: number;
  readonly clustered: boolean;
  readonly raft: RaftNode;
  readonly view: ClusterView;
  readonly cluster: AdminPort['cluster'];
  /** Null in a cluster with one shard. */
  readonly shard: ShardNode | null;
  readonly health: PeerHealthMonitor;
  readonly persistence: PersistenceReport;
  readonly diskWatch?: DiskWatch;
  readonly bootstrap: Pick<Bootstrap, 'status'>;
  readonly rebuild: Pick<OwnRebuild, 'status' | 'isReplaced'>;
  readonly lifecycle: Pick<MemberLifecycle, 'state'>;
  readonly preference: Pick<LeaderPreference, 'status'>;
  readonly upgrade: Pick<ClusterUpgrade, 'status'>;
  readonly announcements: Pick<Announcements, 'objections'>;
  readonly names: Pick<NameResolver, 'troubles'>;
  /** Null without a backup. */
  readonly backup: Backup | null;
  readonly metrics: KiwiMetrics;
  readonly clock: Clock;
  readonly clocks: Clocks;
  readonly standbys: Coordinator['standbys'];
  readonly memory: { readonly shortage: string | null };
  /** Says what else keeps a node that has caught up from being ready. */
  readonly obstacle?: () => string | null;
  /** Counts the signals of members that a slow command blocks. */
  readonly busySignals: () => number;
  readonly areWritesStuck: () => boolean;
  readonly differences: () => readonly Difference[];
  readonly indexes?: () => readonly IndexSample[];
  /** Why the last attempt of this node to join a cluster was rejected, or null. */
  readonly joinRefusal: () => string | null;
}

/** The status that the admin API returns, read from Raft and the peers' health on request. */
export class AdminView implements AdminPort {
  readonly cluster: AdminPort['cluster'];
  readonly #options: AdminViewOptions;
  readonly #startedMs: number;
  #onReadiness: (isReady: boolean) => void = () => undefined;

  constructor(options: AdminViewOptions) {
    this.#options = options;
    this.cluster = options.cluster;
    this.#startedMs = options.clock.wallClock();
  }

  async backup(): Promise<BackupAnswer> {
    if (this.#options.backup === null) {
      throw new ClusterError('refused', 'there is no backup; backup.target says where to keep one');
    }
    try {
      return await this.#options.backup.now();
    } catch (error) {
      if (!(error instanceof KiwiError)) throw error;
      const reason = error.code === 'KIWI_BACKUP_NOT_LEADER' ? 'no_leader' : 'refused';
      throw new ClusterError(reason, error.message, { cause: error });
    }
  }

  status(): NodeStatus {
    const { nodeId, view, shard, clustered, clock, diskWatch, names } = this.#options;
    const lookups = names.troubles;
    const { shortage } = this.#options.memory;
    const indexes = this.#options.indexes?.() ?? [];
    const raft = this.#options.raft.status;
    const commitTerm = this.#options.raft.termAt(raft.commitIndex);
    const differences = this.#options.differences().map(({ member, ...rest }) => ({
      nodeId: Number(member),
      ...rest,
    }));
    const forks = raft.forks?.map(({ peer, index }) => ({ nodeId: Number(peer), index }));
    return {
      nodeId,
      address: view.self.address,
      version: release,
      ...(shard !== null && { shard: shard }),
      mode: clustered || view.members.length > 1 ? 'cluster' : 'standalone',
      role: raft.role,
      term: raft.term,
      leaderId: raft.leader === null ? null : Number(raft.leader),
      leaderAddress: raft.leader === null ? null : (view.find(raft.leader)?.address ?? null),
      commitIndex: raft.commitIndex,
      ...(commitTerm !== null && { commitTerm }),
      lastApplied: raft.appliedIndex,
      lastIndex: raft.lastIndex,
      removedIds: raft.membership.removed?.map(Number) ?? [],
      lastTerm: this.#options.raft.termAt(raft.lastIndex) ?? 0,
      uptimeMs: clock.wallClock() - this.#startedMs,
      ...(differences.length > 0 && { differences }),
      ...(forks !== undefined && { forks }),
      ...diskWatch?.status,
      ...(shortage !== null && { memoryShortage: shortage }),
      ...this.#options.bootstrap.status,
      ...this.#options.rebuild.status,
      ...this.#options.preference.status,
      ...this.#options.upgrade.status,
      ...(lookups.length > 0 && { lookups }),
      ...(indexes.length > 0 && { indexes }),
    };
  }

  members(): readonly MemberStatus[] {
    const { view, nodeId, clock, standbys } = this.#options;
    const raft = this.#options.raft.status;
    return view.members.map((member) => {
      const id = String(member.id);
      const isSelf = member.id === nodeId;
      const health = isSelf ? null : this.#options.health.health(id);
      const peer = raft.peers.find((one) => one.id === id);
      return {
        nodeId: member.id,
        address: member.address,
        role: member.role,
        health: isSelf ? 'healthy' : (health?.state ?? 'unknown'),
        lastContactMs: isSelf ? 0 : silenceMs(this.#options.health, id, clock.now()),
        matchIndex: isSelf ? raft.lastIndex : (peer?.matchIndex ?? null),
        roundTripMs: health?.roundTripMs ?? null,
        isLeader: raft.leader === id,
        isSelf,
        ...(this.#options.rebuild.isReplaced(id) && { isRebuilding: true }),
        ...(standbys.has(id) && { standby: { lagMs: standbys.lagMsOf(id) } }),
      };
    });
  }

  health(): Condition {
    const { raft, shard, persistence } = this.#options;
    const { failed } = raft.status;
    if (failed !== null) return { ok: false, reason: `the node failed: ${failed.message}` };
    // With shards, the first port of a machine also answers for its other processes.
    const [hanging] = shard?.index === 0 ? shard.hangs.hanging : [];
    if (hanging !== undefined) {
      return { ok: false, reason: `the process of shard ${hanging} on this machine hangs` };
    }
    const { loading } = persistence;
    return { ok: true, reason: null, ...(loading !== null && { loading }) };
  }

  /** Problems that need attention although the node works. */
  get warnings(): readonly string[] {
    const { differences, nodeId, clocks } = this.#options;
    const own = differences().filter(({ member }) => Number(member) === nodeId);
    if (own.length === 0) return clocks.warnings;
    const areas = own.map(({ area }) => area).join(', ');
    return [`its data differs from another member's in ${areas}`, ...clocks.warnings];
  }

  /** What `kiwi doctor` would find about this member. It is null if the node is no member. */
  findings(): readonly Finding[] | null {
    const { persistence, clock } = this.#options;
    const status = statusJson(this.status(), this.members());
    const member = status.members.find(({ is_self }) => is_self);
    if (member === undefined) return null;
    const reason = persistence.loading === null ? this.suspended : 'it is loading its data';
    const warnings = this.#readinessWarnings;
    const readiness =
      reason === null ? { status: 'ready', warnings } : { status: 'not_ready', reason, warnings };
    const metrics = metricsOf(this.#options.metrics.figures());
    return examineMember({ member, status, readiness, metrics, refusal: null }, clock.wallClock());
  }

  /** Why the disk refuses writes, or null. */
  get suspended(): string | null {
    return this.#options.raft.status.suspended?.message ?? null;
  }

  /** With shards, the first port of a machine also answers for its other processes. */
  async ready(scope: 'machine' | 'process' = 'machine'): Promise<Condition> {
    if (scope === 'process') return this.#ownReadiness();
    const [own, obstacle] = await Promise.all([
      this.#ownReadiness(),
      this.#options.shard?.machineReadiness.obstacle(),
    ]);
    const condition = own.ok ? (obstacle ?? own) : own;
    this.#onReadiness(condition.ok);
    return condition;
  }

  /** Sets the listener for every result of `ready` that covers the machine. */
  onReadiness(listener: (isReady: boolean) => void): void {
    this.#onReadiness = listener;
  }

  get #objections(): string[] {
    const { announcements, view } = this.#options;
    return [...announcements.objections].flatMap(([id, reason]) =>
      view.find(id) ? [`member ${id} ${reason}`] : [],
    );
  }

  get #readinessWarnings(): string[] {
    return [...this.#objections, ...this.#options.clocks.warnings];
  }

  async #ownReadiness(): Promise<Condition> {
    const [objection] = this.#objections;
    const hasLeader = this.#options.raft.status.leader !== null;
    if (objection !== undefined && !hasLeader) return { ok: false, reason: objection };
    const { persistence, shard, view, joinRefusal, raft, areWritesStuck } = this.#options;
    const { loading } = persistence;
    if (loading !== null) return { ok: false, reason: 'the data is being loaded', loading };
    const { state } = this.#options.lifecycle;
    if (hasDiverged(state)) return { ok: false, reason: 'its data have diverged' };
    if (state.data === 'forked') return { ok: false, reason: 'the leader has another history' };
    const { waiting } = this.#options.bootstrap.status;
    if (waiting !== undefined && view.isMember) return { ok: false, reason: waiting };
    const ofShard = shard?.readiness() ?? null;
    if (ofShard?.ok === false) return ofShard;
    // An orchestrator must not stop another member before this one votes again.
    if (view.isMember && state.data === 'rebuilding')
      return { ok: false, reason: 'it is being rebuilt' };
    if (ofShard !== null) return ofShard;
    if (!view.isMember) {
      const refusal = joinRefusal();
      const { absence } = view;
      return { ok: false, reason: refusal === null ? absence : `${absence}: ${refusal}` };
    }
    const { suspended } = raft.status;
    if (suspended !== null) return { ok: false, reason: suspended.message };
    if (areWritesStuck()) return { ok: false, reason: 'its writes do not get into the log' };
    const reason = (await this.#readObstacle()) ?? this.#options.obstacle?.() ?? null;
    // A node with a wrong clock still answers correctly, so clients need not be sent elsewhere.
    return reason === null
      ? { ok: true, reason, warnings: this.#readinessWarnings }
      : { ok: false, reason };
  }

  /** Why the node cannot read, or null. A busy member delays the reads of all nodes alike. */
  async #readObstacle(): Promise<string | null> {
    const { raft, busySignals, clock } = this.#options;
    const signalsBefore = busySignals();
    const asked = raft.readIndex().then(
      () => null,
      (error: Error) => error.message,
    );
    for (let look = 0; look < readinessLooks; look++) {
      const answer = await withTimeout(clock, readinessLookMs, asked).catch(() => undefined);
      if (answer !== undefined) return answer;
      if (busySignals() !== signalsBefore && raft.status.leader !== null) return null;
    }
    return 'no read point was confirmed in time';
  }

  async metrics(): ReturnType<AdminPort['metrics']> {
    const { metrics } = this.#options;
    return { contentType: metrics.contentType, text: await metrics.scrape() };
  }
}
