import { invariant } from '../errors.ts';
import { Compaction } from './compaction.ts';
import { idleIntervalMs } from './config.ts';
import type { RaftConfig } from './config.ts';
import { CoreState } from './core-state.ts';
import { CommitRecord } from './histories/commit-record.ts';
import { DirectoryTracker } from './directories/directory-tracker.ts';
import { Forks } from './histories/forks.ts';
import { Greetings } from './histories/greetings.ts';
import { DiskPace } from './disk-pace.ts';
import { Election } from './election.ts';
import { timeOf } from './events.ts';
import type { RaftEffect, RaftEvent } from './events.ts';
import { LogReceiver } from './log-receiver.ts';
import { ForwardedReads } from './forwarded-reads.ts';
import { Heartbeats } from './heartbeats.ts';
import { LeaderLease } from './leader-lease.ts';
import { LeaderReads } from './leader-reads.ts';
import { LeadershipTransfer } from './leadership-transfer.ts';
import { encodeMembership } from './membership/membership-codec.ts';
import { MessageRouter } from './message-router.ts';
import { PriorityHandover } from './priority-handover.ts';
import { Proposals } from './proposals.ts';
import { Reconfiguration } from './reconfiguration.ts';
import { Replication } from './replication.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { statusOf } from './status.ts';
import type { RaftStatus } from './status.ts';
import type { StoredState } from './stored-state.ts';
import type {
  Entry,
  LogIndex,
  Membership,
  MembershipChange,
  MonotonicMs,
  NodeId,
  Random,
  RequestId,
  Role,
  SnapshotMeta,
  Term,
  WriteTicket,
} from './types.ts';

const noData = new Uint8Array(0);

/**
 * The Raft algorithm as a pure state machine, without its own clock, randomness, I/O or promises.
 * `step` processes one event and returns all its consequences as effects, which must be executed in
 * order.
 *
 * Duties of the driver:
 * - send a `tick` at the start and then at least once per heartbeat interval;
 * - execute `persist` effects in order, each atomically and synced, and report `persisted`;
 * - hold a `send` back until the write given in `after` is durable;
 * - answer every `loadEntries` with `entriesLoaded`, without entries if the read failed;
 * - after `commit`, apply the entries in order and report `applied`;
 * - answer `loadSnapshot` and `storeSnapshot` as described there, and report the node's own
 *   snapshots, if any, with `snapshotSaved`.
 *
 * Follows the Raft paper (Ongaro and Ousterhout, 2014) and thesis, with PreVote, CheckQuorum,
 * leader stickiness, ReadIndex, leadership transfer and snapshots.
 */
export class RaftCore {
  readonly #state: CoreState;
  readonly #election: Election;
  readonly #logReceiver: LogReceiver;
  readonly #snapshotReceiver: SnapshotReceiver;
  readonly #replication: Replication;
  readonly #compaction: Compaction;
  readonly #heartbeats: Heartbeats;
  readonly #proposals: Proposals;
  readonly #lease: LeaderLease;
  readonly #leaderReads: LeaderReads;
  readonly #forwardedReads: ForwardedReads;
  readonly #transfer: LeadershipTransfer;
  readonly #priorityHandover: PriorityHandover;
  readonly #reconfiguration: Reconfiguration;
  readonly #directoryTracker: DirectoryTracker;
  readonly #forks: Forks;
  readonly #commitRecord: CommitRecord;
  readonly #greetings: Greetings;
  readonly #diskPace: DiskPace;
  readonly #messages: MessageRouter;
  #lastTick: MonotonicMs | null = null;

  private constructor(state: CoreState) {
    this.#state = state;
    this.#election = new Election(state, {
      becomeFollower: (term, leader) => this.#becomeFollower(term, leader),
      becomeLeader: () => this.#becomeLeader(),
    });
    this.#logReceiver = new LogReceiver(state);
    this.#snapshotReceiver = new SnapshotReceiver(state, this.#logReceiver);
    this.#replication = new Replication(state);
    this.#compaction = new Compaction(state, this.#replication);
    this.#lease = new LeaderLease(state, this.#replication);
    this.#heartbeats = new Heartbeats(state, this.#replication, this.#lease);
    this.#proposals = new Proposals(state);
    this.#leaderReads = new LeaderReads(state, this.#replication, this.#heartbeats, this.#lease);
    this.#forwardedReads = new ForwardedReads(state);
    this.#transfer = new LeadershipTransfer(state, this.#replication, this.#lease);
    this.#priorityHandover = new PriorityHandover(state, this.#replication, this.#transfer);
    this.#directoryTracker = new DirectoryTracker(state, this.#replication);
    this.#forks = new Forks(state);
    this.#commitRecord = new CommitRecord(state);
    this.#greetings = new Greetings(state);
    this.#reconfiguration = new Reconfiguration(
      state,
      this.#replication,
      this.#proposals,
      this.#directoryTracker,
    );
    this.#diskPace = new DiskPace(state);
    this.#messages = new MessageRouter(state, {
      election: this.#election,
      directoryTracker: this.#directoryTracker,
      forks: this.#forks,
      greetings: this.#greetings,
      logReceiver: this.#logReceiver,
      snapshotReceiver: this.#snapshotReceiver,
      replication: this.#replication,
      heartbeats: this.#heartbeats,
      leaderReads: this.#leaderReads,
      forwardedReads: this.#forwardedReads,
      becomeFollower: (term, leader) => this.#becomeFollower(term, leader),
    });
  }

  /**
   * Creates a core from the stored state.
   *
   * @throws InvariantViolation when the stored state contradicts itself
   */
  static restore(config: RaftConfig, stored: StoredState, random: Random): RaftCore {
    return new RaftCore(new CoreState(config, stored, random));
  }

  get role(): Role {
    return this.#state.role;
  }
  get term(): Term {
    return this.#state.term;
  }
  get leader(): NodeId | null {
    return this.#state.leader;
  }
  get lastIndex(): LogIndex {
    return this.#state.log.lastIndex;
  }
  get commitIndex(): LogIndex {
    return this.#state.log.commitIndex;
  }
  /** The last entry that is durable here. */
  get persistedIndex(): LogIndex {
    return this.#state.log.persistedIndex;
  }
  get appliedIndex(): LogIndex {
    return this.#state.log.appliedIndex;
  }
  /** False for a learner, and for a voter that is being rebuilt. */
  get mayCampaign(): boolean {
    return this.#state.mayCampaign;
  }
  get isDiskSlow(): boolean {
    return this.#state.isDiskSlow;
  }
  /** Memory used by the log entries that are kept in memory, in bytes. */
  get logMemoryBytes(): number {
    return this.#state.log.memoryBytes;
  }

  /**
   * Whether nothing but heartbeats depends on the time for the next heartbeat interval. Then one
   * tick per interval is enough, if the driver also sends one before each other event.
   */
  get isIdle(): boolean {
    const { role, config } = this.#state;
    // With a shorter time-out, one late heartbeat would bring it within the next interval.
    if (config.electionTimeoutMinMs < idleIntervalMs(config) + 2 * config.heartbeatIntervalMs)
      return false;
    if (role === 'leader') {
      const isChanging = this.#transfer.underWay || this.#reconfiguration.isCheckingLearner;
      return !isChanging && this.#heartbeats.isIdle;
    }
    return this.#election.isIdle && this.#forwardedReads.isIdle;
  }

  /** The members in force. */
  get membership(): Membership {
    return this.#state.membership;
  }
  /** Index of the entry that put them in force; 0 for the initial members. */
  get membershipIndex(): LogIndex {
    return this.#state.membershipIndex;
  }

  /**
   * A summary of the state. It creates new objects, so do not call it for every step of a busy
   * node.
   */
  get status(): RaftStatus {
    return statusOf(this.#state, this.#replication, {
      uncounted: this.#directoryTracker.uncounted,
      forks: this.#forks.all,
      peerAhead: this.#election.peerAhead,
    });
  }

  /**
   * Whether this node leads and holds a lease at `now` (the ticks' clock). Never true without
   * `leaseReads`.
   */
  holdsLeaseAt(now: MonotonicMs): boolean {
    return this.#lease.isHeldAt(now);
  }

  /**
   * The metadata for a snapshot of the state machine at the applied index. Null before the first
   * entry.
   */
  snapshotMeta(): SnapshotMeta | null {
    return this.#state.snapshotMeta();
  }

  /** The term at `index`, or null when the log does not contain it. */
  termAt(index: LogIndex): Term | null {
    return this.#state.log.termAt(index);
  }

  /**
   * Entries from `from` to `to` (both inclusive). Stops when `bytesMax` of data is exceeded, but
   * always returns the first entry. Null when they are no longer in memory and must be read from
   * storage.
   */
  entries(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] | null {
    return this.#state.log.entries(from, to, bytesMax);
  }

  /**
   * Processes one event and returns its effects in the order in which they must be executed.
   *
   * @throws InvariantViolation when an invariant of the algorithm is violated; the node must then
   *   stop
   */
  step(event: RaftEvent): readonly RaftEffect[] {
    if (this.#state.writeFailed || this.#state.isOldCopy) this.#refuse(event);
    else this.#handle(event);
    return this.#state.takeEffects();
  }

  #handle(event: RaftEvent): void {
    switch (event.type) {
      case 'tick':
        this.#reconfiguration.holdBack(event.unfit);
        this.#directoryTracker.isHeld = event.holdsDirectories === true;
        this.#election.holdsBootstrap = event.holdsBootstrap === true;
        this.#tick(event.now, event.aheadMs ?? 0);
        break;
      case 'message':
        this.#messages.receive(event.from, event.message);
        break;
      case 'propose':
        this.#propose(event.id, event.data);
        break;
      case 'readIndex':
        if (this.#state.role === 'leader') this.#leaderReads.addLocal(event.id);
        else this.#forwardedReads.add(event.id);
        break;
      case 'persisted':
        this.#persisted(event.ticket);
        break;
      case 'writeFailed':
        this.#writeFailed();
        return;
      case 'entriesLoaded':
        this.#replication.entriesLoaded(event.peer, event.entries);
        break;
      case 'applied':
        this.#state.applied(event.index);
        this.#state.log.settle(this.#replication.firstAwaited);
        return;
      case 'snapshotSaved':
        this.#compaction.saved(event.index, event.compactTo);
        break;
      case 'snapshotLoaded':
        this.#replication.snapshotLoaded(event);
        break;
      case 'snapshotStored':
        this.#snapshotReceiver.stored(event);
        break;
      case 'snapshotInstalled':
        this.#snapshotReceiver.installed(event);
        break;
      case 'peerUnreachable':
        this.#directoryTracker.connectionLost(event.peer);
        this.#replication.connectionLost(event.peer);
        break;
      case 'peerClosed':
        this.#directoryTracker.connectionLost(event.peer);
        this.#replication.connectionLost(event.peer);
        if (event.peer === this.#state.leader) this.#election.leaderClosed();
        break;
      case 'peerBusy':
        if (this.#state.role === 'leader') this.#heartbeats.followerBusy(event.peer);
        else if (event.peer === this.#state.leader) this.#election.leaderBusy(event.peer);
        return;
      case 'peerAwaits':
        this.#replication.peerWrites(event.peer);
        return;
      case 'transferLeadership':
        this.#transferLeadership(event.id, event.target);
        break;
      case 'changeMembership':
        this.#changeMembership(event.id, event.change);
        break;
    }
    this.#advance(timeOf(event));
  }

  /** Continues everything that the event has made possible. */
  #advance(now: MonotonicMs | null): void {
    this.#compaction.advance();
    this.#diskPace.advance();
    if (this.#state.role === 'leader') {
      this.#proposals.committed();
      this.#leaderReads.advance(now);
      if (this.#reconfiguration.advance()) this.#leave();
      else this.#transfer.advance();
    } else {
      this.#forwardedReads.advance(now);
    }
  }

  #tick(now: MonotonicMs, aheadMs: number): void {
    const state = this.#state;
    if (this.#lastTick === null) {
      state.notifyMembership();
      const { commitIndex, appliedIndex } = state.log;
      if (commitIndex > appliedIndex) state.emit({ type: 'commit', index: commitIndex });
    } else {
      invariant(now >= this.#lastTick, 'the clock went back');
      state.now += Math.min(now - this.#lastTick, state.config.heartbeatIntervalMs);
    }
    this.#lastTick = now;
    state.clockAtTick = now;
    this.#diskPace.tick();
    this.#forks.tick();
    this.#commitRecord.tick();
    if (state.role === 'leader') {
      if (this.#heartbeats.hasQuorumContact()) this.#tickLeader(aheadMs);
      else this.#becomeFollower(state.term, null);
    } else {
      this.#forwardedReads.tick();
      if (state.leader === null || this.#election.isLeaderSilent) this.#greetings.tick();
      else this.#greetings.postpone();
      this.#election.tick();
    }
  }

  #tickLeader(aheadMs: number): void {
    this.#replication.tick();
    this.#heartbeats.tick(aheadMs);
    this.#priorityHandover.tick();
    if (!this.#transfer.underWay) this.#reconfiguration.tick();
  }

  #propose(id: RequestId, data: readonly Uint8Array[]): void {
    const { role, leader } = this.#state;
    if (role !== 'leader') this.#state.respond(id, { type: 'notLeader', leader });
    // Another node will lead soon.
    else if (this.#transfer.underWay || this.#reconfiguration.isOnItsWayOut) {
      this.#state.respond(id, { type: 'notLeader', leader: null });
    } else if (this.#proposals.propose(id, data)) this.#replication.sendToAll();
  }

  #transferLeadership(id: RequestId, target: NodeId | null): void {
    const { role, leader } = this.#state;
    if (role === 'leader') this.#transfer.begin(id, target);
    else this.#state.respond(id, { type: 'notLeader', leader });
  }

  #changeMembership(id: RequestId, change: MembershipChange): void {
    const { role, leader } = this.#state;
    if (role !== 'leader') this.#state.respond(id, { type: 'notLeader', leader });
    else if (this.#transfer.underWay) this.#state.respond(id, { type: 'notLeader', leader: null });
    else this.#reconfiguration.begin(id, change);
  }

  /** The configuration without this leader is committed (Raft thesis, section 4.2.2). */
  #leave(): void {
    this.#transfer.handOver();
    this.#becomeFollower(this.#state.term, null);
  }

  #persisted(ticket: WriteTicket): void {
    const { writes, log, role } = this.#state;
    log.markPersisted(writes.acknowledge(ticket));
    if (role === 'leader') return this.#replication.advanceCommit();
    this.#logReceiver.commitOffered();
    this.#election.persisted();
  }

  /** Nothing can be promised any more: resign, and neither vote nor acknowledge from now on. */
  #writeFailed(): void {
    if (this.#state.role === 'leader') this.#transfer.handOver();
    this.#becomeFollower(this.#state.term, null);
    this.#forwardedReads.fail();
    this.#state.writeFailed = true;
  }

  /** Handles events on a node whose disk write has failed, or that is an old copy. */
  #refuse(event: RaftEvent): void {
    const { type } = event;
    if (
      type === 'propose' ||
      type === 'readIndex' ||
      type === 'transferLeadership' ||
      type === 'changeMembership'
    ) {
      this.#state.respond(event.id, { type: 'notLeader', leader: null });
    } else if (type === 'applied') {
      this.#state.applied(event.index);
    }
  }

  #becomeFollower(term: Term, leader: NodeId | null): void {
    const state = this.#state;
    const { role, passiveRole } = state;
    if (term > state.term) state.setTermAndVote(term, null);
    state.setRole(passiveRole);
    state.setLeader(leader);
    if (role !== passiveRole) this.#election.restartTimer();
    if (role !== 'leader') return;
    this.#leaderReads.fail();
    this.#transfer.leadershipLost();
    this.#reconfiguration.leadershipLost();
    this.#replication.stop();
    this.#proposals.reset();
  }

  #becomeLeader(): void {
    const state = this.#state;
    invariant(state.role === 'candidate', 'only a candidate becomes leader');
    this.#forwardedReads.fail();
    state.setRole('leader');
    state.setLeader(state.id);
    this.#replication.start();
    this.#proposals.reset();
    // This draws the id of the leadership, which the first heartbeats carry already.
    const founders = this.#directoryTracker.begin();
    this.#heartbeats.begin();
    this.#priorityHandover.begin();
    // Committing this entry commits everything before it (Raft paper, section 8).
    if (founders === null) this.#proposals.append('noop', [noData]);
    else this.#proposals.append('membership', [encodeMembership(founders)]);
    this.#replication.sendToAll();
  }
}
