import { ClusterError } from '@kiwi/admin-api';
import type { AdminPort, BackupAnswer, Condition, MemberStatus, NodeStatus } from '@kiwi/admin-api';
import type { Backup } from '@kiwi/backup';
import type { Coordinator, Difference } from '@kiwi/coordinator';
import type { PeerHealthMonitor } from '@kiwi/discovery';
import { KiwiError, release } from '@kiwi/kernel';
import type { NameResolver } from '@kiwi/kernel/names';
import { silenceMs } from '@kiwi/membership';
import type { ClusterUpgrade, LeaderPreference, OwnRebuild } from '@kiwi/membership';
import type { IndexSample, KiwiMetrics } from '@kiwi/observability';
import type { DiskWatch } from './disk-watch.ts';
import { OwnReport } from './own-report.ts';
import { Readiness } from './readiness.ts';
import type { ReadinessOptions } from './readiness.ts';

interface AdminViewOptions extends ReadinessOptions {
  readonly nodeId: number;
  readonly clustered: boolean;
  readonly cluster: AdminPort['cluster'];
  readonly health: PeerHealthMonitor;
  readonly diskWatch?: DiskWatch;
  readonly rebuild: Pick<OwnRebuild, 'status' | 'isReplaced'>;
  readonly preference: Pick<LeaderPreference, 'status'>;
  readonly upgrade: Pick<ClusterUpgrade, 'status'>;
  readonly names: Pick<NameResolver, 'troubles'>;
  /** Null without a backup. */
  readonly backup: Backup | null;
  readonly metrics: KiwiMetrics;
  readonly standbys: Coordinator['standbys'];
  readonly memory: { readonly shortage: string | null };
  readonly differences: () => readonly Difference[];
  readonly indexes?: () => readonly IndexSample[];
}

/** The status that the admin API returns, read from Raft and the peers' health on request. */
export class AdminView implements AdminPort {
  readonly cluster: AdminPort['cluster'];
  readonly report: OwnReport;
  readonly #options: AdminViewOptions;
  readonly #readiness: Readiness;
  readonly #startedMs: number;
  #onReadiness: (isReady: boolean) => void = () => undefined;

  constructor(options: AdminViewOptions) {
    this.#options = options;
    this.cluster = options.cluster;
    const { metrics, clock } = options;
    this.#readiness = new Readiness(options);
    this.report = new OwnReport({ admin: this, readiness: this.#readiness, metrics, clock });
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
    // The cause may quote data of users, and anybody may ask.
    if (failed !== null) return { ok: false, reason: 'the node failed; its log says why' };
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

  /** Why the disk refuses writes, or null. */
  get suspended(): string | null {
    return this.#options.raft.status.suspended?.message ?? null;
  }

  /** With shards, the first port of a machine also answers for its other processes. */
  async ready(scope: 'machine' | 'process' = 'machine'): Promise<Condition> {
    if (scope === 'process') return this.#readiness.probe();
    const [own, obstacle] = await Promise.all([
      this.#readiness.probe(),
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

  async metrics(showsNames = false): ReturnType<AdminPort['metrics']> {
    const { metrics } = this.#options;
    return { contentType: metrics.contentType, text: await metrics.scrape({ showsNames }) };
  }
}
