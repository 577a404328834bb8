import type { Condition } from '@kiwi/admin-api';
import type { Clocks } from '@kiwi/coordinator';
import { withTimeout } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { hasDiverged } from '@kiwi/membership';
import type { Announcements, Bootstrap, ClusterView, MemberLifecycle } from '@kiwi/membership';
import type { RaftNode } from '@kiwi/raft-core';
import type { ShardNode } from '@kiwi/shard-node';
import type { PersistenceReport } from './persistence-report.ts';

/** A probe waits for a second. It counts looks, so that a slow command here does not use it up. */
const lookMs = 100;
const looks = 10;
/** A busy member signals several times within this time. */
const recentMs = 500;

export interface ReadinessOptions {
  readonly raft: RaftNode;
  readonly view: ClusterView;
  /** Null in a cluster with one shard. */
  readonly shard: ShardNode | null;
  readonly persistence: PersistenceReport;
  readonly bootstrap: Pick<Bootstrap, 'status'>;
  readonly lifecycle: Pick<MemberLifecycle, 'state'>;
  readonly announcements: Pick<Announcements, 'objections'>;
  readonly clock: Clock;
  readonly clocks: Clocks;
  /** Says what else keeps a node that has caught up from being ready. */
  readonly obstacle?: () => string | null;
  /** Counts the signals of members that a slow command blocks. */
  readonly busySignals: () => number;
  readonly areWritesStuck: () => boolean;
  /** Why the last attempt of this node to join a cluster was rejected, or null. */
  readonly joinRefusal: () => string | null;
}

/** Decides whether this process should get clients, for `/readyz`. */
export class Readiness {
  readonly #options: ReadinessOptions;
  /** When Raft last went on waiting for a busy member. */
  #waitedMs = -Infinity;

  constructor(options: ReadinessOptions) {
    this.#options = options;
    options.raft.on('peerBusy', () => (this.#waitedMs = options.clock.now()));
  }

  /** Confirms that the process can serve a linearizable read. */
  async probe(): Promise<Condition> {
    const decided = this.#decidedLocally();
    if (decided !== null) return decided;
    const reason = (await this.#readObstacle()) ?? this.#options.obstacle?.() ?? null;
    return reason === null ? this.#ready() : { ok: false, reason };
  }

  /** The same without asking the quorum. */
  estimate(): Condition {
    return this.#decidedLocally() ?? this.#ready();
  }

  /** A node with a wrong clock still answers correctly, so clients need not be sent elsewhere. */
  #ready(): Condition {
    const warnings = [...this.#objections, ...this.#options.clocks.warnings];
    return { ok: true, reason: null, warnings };
  }

  get #objections(): string[] {
    const { announcements, view } = this.#options;
    return [...announcements.objections].flatMap(([id, reason]) =>
      view.find(id) ? [`member ${id} ${reason}`] : [],
    );
  }

  /** Null if the answer depends on the quorum. */
  #decidedLocally(): Condition | null {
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
    return null;
  }

  /** Why the node cannot read, or null. A busy member delays the reads of all nodes alike. */
  async #readObstacle(): Promise<string | null> {
    const { raft, busySignals, clock } = this.#options;
    // This node is about to apply that member's slow write too. A probe that waited for another
    // signal would then get no answer in time.
    if (clock.now() - this.#waitedMs < recentMs && raft.status.leader !== null) return null;
    const signalsBefore = busySignals();
    const asked = raft.readIndex().then(
      () => null,
      (error: Error) => error.message,
    );
    for (let look = 0; look < looks; look++) {
      const answer = await withTimeout(clock, lookMs, asked).catch(() => undefined);
      if (answer !== undefined) return answer;
      if (busySignals() !== signalsBefore && raft.status.leader !== null) return null;
    }
    return 'no read index was confirmed in time';
  }
}
