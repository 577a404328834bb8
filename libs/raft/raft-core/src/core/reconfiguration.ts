import type { CoreState } from './core-state.ts';
import type { DirectoryTracker } from './directories/directory-tracker.ts';
import type { Proposals } from './proposals.ts';
import type { Replication } from './replication.ts';
import type { Member, Membership, MembershipChange, MonotonicMs, RequestId } from './types.ts';
import { encodeMembership } from './membership/membership-codec.ts';
import { leaveJoint, planChange } from './membership/planned-change.ts';
import { temporaryReasons } from './temporary-reasons.ts';

/**
 * Number of consecutive checks, one heartbeat interval apart, in which a learner must be caught up
 * and have sent a message since the check before.
 */
const caughtUpChecks = 2;

/**
 * The leader's part in changing the members by joint consensus (Raft paper, section 6). Changes run
 * one at a time: the joint configuration is appended and, once it is committed, the new one alone.
 * Any leader completes the change in its log, whoever started it.
 */
export class Reconfiguration {
  readonly #state: CoreState;
  readonly #replication: Replication;
  readonly #proposals: Proposals;
  readonly #directoryTracker: DirectoryTracker;
  /** The request that waits for the current change. */
  #request: RequestId | null = null;
  #checkedAt: MonotonicMs = 0;
  /**
   * Learners to be promoted, with the number of consecutive checks in which they were caught up.
   */
  readonly #caughtUp = new Map<string, number>();
  #unfit: readonly string[] | undefined;

  constructor(
    state: CoreState,
    replication: Replication,
    proposals: Proposals,
    directoryTracker: DirectoryTracker,
  ) {
    this.#directoryTracker = directoryTracker;
    this.#state = state;
    this.#replication = replication;
    this.#proposals = proposals;
  }

  /** Whether a learner must answer in each heartbeat interval now, to be promoted. */
  get isCheckingLearner(): boolean {
    const { members } = this.#state.membership;
    return members.some(({ id, promote }) => promote === true && (this.#caughtUp.get(id) ?? 0) > 0);
  }

  /**
   * Whether this leader is not a voter in the configuration in force, and only waits until that is
   * committed.
   */
  get isOnItsWayOut(): boolean {
    return !this.#state.quorum.isVoter(this.#state.id);
  }

  /** Starts a change, or rejects it before anything is appended. */
  begin(id: RequestId, change: MembershipChange): void {
    const refused = this.#notNow() ?? this.#refusesRebuild(change) ?? this.#start(change);
    if (refused === null) this.#request = id;
    else this.#state.respond(id, { type: 'rejected', reason: refused });
  }

  /** These learners stay learners, however far they have caught up. */
  holdBack(unfit: readonly string[] | undefined): void {
    this.#unfit = unfit;
  }

  tick(): void {
    const { now, config } = this.#state;
    if (now - this.#checkedAt < config.heartbeatIntervalMs) return;
    const { members } = this.#state.membership;
    // Otherwise, under high load, it would never be found caught up.
    for (const { id, promote } of members) if (promote === true) this.#replication.peerAwaits(id);
    const ready = members.filter((member) => this.#isReady(member));
    this.#checkedAt = now;
    if (this.#notNow() === null) this.#keepDirectories();
    if (ready.length > 0 && this.#notNow() === null) {
      this.#start({ promote: ready.map(({ id }) => id) });
    }
  }

  /** Continues the change as far as possible. Returns true when this leader must step down. */
  advance(): boolean {
    const { membership, membershipIndex, log } = this.#state;
    if (log.commitIndex < membershipIndex) return false;
    if (membership.outgoing.length > 0) {
      // Includes a change started by an earlier leader.
      if (this.#hasCommittedInOwnTerm()) this.#append(leaveJoint(membership));
      return false;
    }
    if (this.#request !== null) {
      this.#state.respond(this.#request, { type: 'done' });
      this.#request = null;
    }
    return this.isOnItsWayOut;
  }

  /** The node no longer leads. */
  leadershipLost(): void {
    this.#caughtUp.clear();
    if (this.#request === null) return;
    const reason = 'leadership was lost in the middle of the change';
    this.#state.respond(this.#request, { type: 'indeterminate', reason });
    this.#request = null;
  }

  #keepDirectories(): void {
    const upkeep = this.#directoryTracker.next();
    if (upkeep?.type === 'rebuild') this.#start({ rebuild: upkeep.voters });
    else if (upkeep?.type === 'record') this.#append(upkeep.next);
    else if (upkeep?.type === 'noop') {
      this.#proposals.append('noop', [new Uint8Array(0)]);
      this.#replication.sendToAll();
    }
  }

  /** Says why no change can start now, or returns null. */
  #notNow(): string | null {
    const { membership, membershipIndex, log } = this.#state;
    if (membership.outgoing.length > 0 || log.commitIndex < membershipIndex) {
      return temporaryReasons.changing;
    }
    // Without this condition, two leaders could each change the members without knowing the other's
    // change (the bug of 2015).
    return this.#hasCommittedInOwnTerm() ? null : temporaryReasons.newLeader;
  }

  #start(change: MembershipChange): string | null {
    const planned = planChange(this.#state.membership, change);
    if (planned.refused !== null) return planned.refused;
    for (const id of change.rebuild ?? []) this.#replication.beginAnew(id);
    this.#append(planned.next);
    return null;
  }

  #refusesRebuild({ rebuild = [] }: MembershipChange): string | null {
    const { id } = this.#state;
    return rebuild.includes(id) ? `${id} leads, so it has not lost its data` : null;
  }

  #append(membership: Membership): void {
    this.#proposals.append('membership', [encodeMembership(membership)]);
    this.#replication.membershipChanged();
    this.#replication.sendToAll();
  }

  #hasCommittedInOwnTerm(): boolean {
    const { log, term } = this.#state;
    return log.termAt(log.commitIndex) === term;
  }

  #isReady({ id, role, promote }: Member): boolean {
    if (role !== 'learner' || promote !== true) return false;
    const { log } = this.#state;
    const progress = this.#replication.progress(id);
    const caughtUp =
      this.#unfit?.includes(id) !== true &&
      progress?.hasCaughtUp(log.commitIndex) === true &&
      progress.lastContact >= this.#checkedAt;
    const checks = caughtUp ? (this.#caughtUp.get(id) ?? 0) + 1 : 0;
    this.#caughtUp.set(id, checks);
    return checks >= caughtUpChecks;
  }
}
