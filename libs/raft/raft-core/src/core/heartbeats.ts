import { idleIntervalMs, overdueMs } from './config.ts';
import type { CoreState } from './core-state.ts';
import type { LeaderLease } from './leader-lease.ts';
import type { HeartbeatResponse } from './messages.ts';
import type { Progress } from './progress.ts';
import type { Replication } from './replication.ts';
import type { MonotonicMs, NodeId } from './types.ts';

/** A round that was sent to some peers only, and its time. */
interface SmallRound {
  readonly round: number;
  readonly sentAt: MonotonicMs;
}

/**
 * A leader's heartbeats: their rounds, the answers to each, and whether a majority is still
 * reachable (CheckQuorum).
 */
export class Heartbeats {
  readonly #state: CoreState;
  readonly #replication: Replication;
  readonly #lease: LeaderLease;
  /**
   * Never reused, not even in a later term, because a late answer must not confirm a new read
   * (etcd#20418).
   */
  #round: number;
  #nextAt: MonotonicMs = 0;
  /**
   * The round to all peers whose answers show the quickest ones. It stays until its first answer,
   * because rounds may follow each other faster than answers return.
   */
  #fullRound = 0;
  /**
   * The peers that answered `#orderRound`, the last answered round to all, with the quickest first.
   */
  #quickest: NodeId[] = [];
  #orderRound = 0;
  /** The last one since the last round to all peers. */
  #smallRound: SmallRound | null = null;

  constructor(state: CoreState, replication: Replication, lease: LeaderLease) {
    this.#state = state;
    this.#replication = replication;
    this.#lease = lease;
    this.#round = state.countersAtStart.round;
  }

  /**
   * Whether no round awaits its answers, no news is held back, and each peer either answers or has
   * been silent for so long that nobody waits for it any more.
   */
  get isIdle(): boolean {
    const { now, config } = this.#state;
    if (this.#smallRound !== null && !this.isConfirmed(this.#smallRound.round)) return false;
    for (const { held, lastContact, busyAt } of this.#replication.peers()) {
      const isOverdue = now - lastContact >= overdueMs(config);
      const isAway = now - Math.max(lastContact, busyAt) > 2 * config.electionTimeoutMaxMs;
      if (held || (isOverdue && !isAway)) return false;
    }
    return true;
  }

  /** The last round that has begun. */
  get round(): number {
    return this.#round;
  }

  /** @param aheadMs above 0 if the driver idles after this tick */
  tick(aheadMs: number): void {
    const { now, config } = this.#state;
    // A leader that wants to hand over must see that its peers answer without pauses.
    const isIdle = aheadMs > 0 && config.priority === 1;
    const extraMs = isIdle ? idleIntervalMs(config) - config.heartbeatIntervalMs : 0;
    if (now + aheadMs >= this.#nextAt + extraMs || this.#isSmallRoundLate()) this.begin();
  }

  /** Starts a round to all peers. */
  begin(): void {
    const { now, config } = this.#state;
    this.#nextRound();
    if (this.#orderRound === this.#fullRound) this.#fullRound = this.#round;
    this.#smallRound = null;
    this.#nextAt = now + config.heartbeatIntervalMs;
    for (const progress of this.#replication.peers()) this.#send(progress);
  }

  /**
   * Starts a round with just enough peers for a majority, those that answered the quickest, and
   * returns its number. If they do not answer soon, `tick` asks all: an answer to a later round
   * also confirms this one.
   */
  beginSmall(): number {
    const { id, quorum, now } = this.#state;
    const asked: Progress[] = [];
    for (const peer of this.#quickest) {
      const progress = this.#replication.progress(peer);
      if (progress === undefined || !quorum.isVoter(peer)) continue;
      asked.push(progress);
      if (!quorum.reached((voter) => voter === id || asked.some((p) => p.id === voter))) continue;
      this.#nextRound();
      this.#smallRound = { round: this.#round, sentAt: now };
      for (const chosen of asked) this.#send(chosen, chosen.mode !== 'replicate');
      return this.#round;
    }
    this.begin();
    return this.#round;
  }

  answered(from: NodeId, { round, priority = 1, followerCommit }: HeartbeatResponse): void {
    const progress = this.#replication.progress(from);
    if (progress === undefined) return;
    progress.priority = priority;
    progress.followerCommit = followerCommit === true;
    if (round > progress.ackedRound) progress.ackedRound = round;
    this.#noteOrder(from, round);
    this.#lease.roundAnswered(progress, round);
    const toldRound = progress.parting?.toldRound ?? Infinity;
    if (round >= toldRound) this.#replication.forget(from);
    else this.#replication.heartbeatAnswered(progress);
  }

  /** Whether a majority answered this round or a later one. */
  isConfirmed(round: number): boolean {
    const { quorum, id } = this.#state;
    return quorum.reached(
      (voter) => voter === id || (this.#replication.progress(voter)?.ackedRound ?? 0) >= round,
    );
  }

  #nextRound(): void {
    this.#round++;
    this.#lease.roundSent(this.#round);
  }

  /** @param isChecked false saves the frequent rounds for reads a few bytes */
  #send(progress: Progress, isChecked = true): void {
    const { log, term } = this.#state;
    const round = this.#round;
    const commitIndex = Math.min(log.commitIndex, progress.matchIndex);
    const { parting } = progress;
    if (parting !== null && commitIndex >= parting.index) parting.toldRound ??= round;
    const heartbeat = { type: 'heartbeat', term, commitIndex, round } as const;
    const expects = isChecked ? this.#replication.expectationOf(progress.id) : undefined;
    this.#state.send(progress.id, expects ? { expects, ...heartbeat } : heartbeat, null);
  }

  #noteOrder(from: NodeId, round: number): void {
    if (round < this.#fullRound) return;
    if (this.#orderRound !== this.#fullRound) {
      this.#orderRound = this.#fullRound;
      this.#quickest = [];
    }
    if (!this.#quickest.includes(from)) this.#quickest.push(from);
  }

  /** Whether a fifth of the interval has passed without enough answers. */
  #isSmallRoundLate(): boolean {
    const { now, config } = this.#state;
    if (this.#smallRound === null) return false;
    const { round, sentAt } = this.#smallRound;
    return now - sentAt >= config.heartbeatIntervalMs / 5 && !this.isConfirmed(round);
  }

  /** A follower is alive and busy, for example with the entry that this leader has just applied. */
  followerBusy(peer: NodeId): void {
    const { now, config, quorum } = this.#state;
    const progress = this.#replication.progress(peer);
    if (progress === undefined || !quorum.isVoter(peer)) return;
    if (now - progress.lastContact >= (config.busyTimeoutMs ?? 0)) return;
    progress.busyAt = now;
    this.#state.notify({ type: 'peerBusy', peer });
  }

  /** Whether a majority has sent messages or signals within an election time-out. */
  hasQuorumContact(): boolean {
    const { quorum, id, now, config } = this.#state;
    const since = now - config.electionTimeoutMinMs;
    return quorum.reached((voter) => {
      if (voter === id) return true;
      const progress = this.#replication.progress(voter);
      return progress !== undefined && Math.max(progress.lastContact, progress.busyAt) > since;
    });
  }
}
