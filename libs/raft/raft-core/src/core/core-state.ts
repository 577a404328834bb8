import { invariant } from '../errors.ts';
import type { RaftConfig } from './config.ts';
import { isUncounted } from './membership/directory-records.ts';
import type { RaftEffect, RaftNotification, RaftResponse } from './events.ts';
import { isSupport } from './messages.ts';
import type { RaftMessage } from './messages.ts';
import { decodeMembership, encodeMembership } from './membership/membership-codec.ts';
import { MembershipHistory } from './membership/membership-history.ts';
import { Quorum } from './quorum.ts';
import { RaftLog } from './raft-log.ts';
import { decodeVote, encodeVote } from './rebuild-point.ts';
import type { RebuildPoint } from './rebuild-point.ts';
import { repairedState } from './repaired-state.ts';
import type { ProcessCounters, StoredState } from './stored-state.ts';
import type {
  Directories,
  DirectoryId,
  Entry,
  Leadership,
  LogIndex,
  Membership,
  MonotonicMs,
  NodeId,
  Random,
  RequestId,
  Role,
  SnapshotMeta,
  Term,
  WriteTicket,
} from './types.ts';
import { WriteLedger } from './write-ledger.ts';

/**
 * The state that the parts of the core share: that of the Raft paper's figure 2, and the effects of
 * the current step. The parts (election, replication, reads) change it. Only `RaftCore` changes
 * roles.
 */
export class CoreState {
  readonly id: NodeId;
  readonly config: RaftConfig;
  readonly random: Random;
  readonly log: RaftLog;
  readonly writes: WriteLedger;
  readonly countersAtStart: ProcessCounters;
  role: Role;
  /**
   * Milliseconds that this node has been awake: the ticks' clock without the periods in which no
   * ticks came. A stalled process (a long pause of the event loop, SIGSTOP) resumes with unread
   * messages. If the stall counted as silence of the others, it would cause an unnecessary
   * election.
   */
  now: MonotonicMs;
  /** The clock at the last tick, including stalls. */
  clockAtTick: MonotonicMs = 0;
  writeFailed = false;
  /** A peer has shown that the storage is an old copy. */
  isOldCopy = false;
  /** The last one of this process, if it has `ownDirectory`. */
  leadership: Leadership | null = null;
  /** See `DiskPace`. */
  isDiskSlow = false;
  /** Index of this node's newest durable snapshot, or 0 when there is none. */
  snapshotIndex: LogIndex;

  // Only this class changes these six. A step reads them dozens of times, so they have no getters.
  term: Term;
  /** The leader of the current term, if known. */
  leader: NodeId | null = null;
  /** The members in force. */
  membership: Membership;
  /** Index of the entry that put them in force; 0 for the initial members. */
  membershipIndex: LogIndex;
  quorum: Quorum;
  /** All members except this one: voters and learners, of both halves of a joint configuration. */
  peers: readonly NodeId[];

  #votedFor: NodeId | null;
  /** The point that the log of this rebuilt member has yet to reach. */
  #rebuild: RebuildPoint | null;
  #knowsMembers: boolean;
  #leaderTerm: Term = 0;
  readonly #memberships: MembershipHistory;
  #mayCampaign: boolean;
  #effects: RaftEffect[] = [];

  constructor(config: RaftConfig, found: StoredState, random: Random) {
    const { stored, reset } = repairedState(found);
    this.id = config.id;
    this.config = config;
    this.random = random;
    this.log = new RaftLog(stored, config.limits.memoryBytesMax);
    this.countersAtStart = found.counters ?? { awakeMs: 0, round: 0, ticket: 0, transfer: 0 };
    this.now = this.countersAtStart.awakeMs;
    this.writes = new WriteLedger(stored.hardState.commitIndex, this.countersAtStart.ticket);
    this.#memberships = new MembershipHistory(stored);
    this.membership = this.#memberships.current.membership;
    this.membershipIndex = this.#memberships.current.index;
    this.term = stored.hardState.term;
    const vote = decodeVote(stored.hardState);
    this.#votedFor = vote.votedFor;
    this.#rebuild = vote.rebuild;
    this.#knowsMembers = found.memberships.length > 0 || found.membership.members.length > 0;
    this.snapshotIndex = stored.snapshot?.index ?? 0;
    if (reset !== null) {
      // The last entry of the snapshot may have a term that this node has not written yet. It has
      // not voted in that term.
      if (reset.term > this.term) this.setTermAndVote(reset.term, null);
      this.writes.reset(reset);
    }
    invariant(
      this.#memberships.current.index <= this.log.lastIndex,
      'a stored membership lies beyond the stored log',
    );
    this.#memberships.committed(this.log.commitIndex);
    this.#memberships.applied(this.log.appliedIndex);
    this.quorum = new Quorum(this.membership);
    this.peers = this.#peersOf(this.membership);
    this.#settleRebuild();
    this.#mayCampaign = this.#findMayCampaign();
    invariant(this.log.lastTerm <= this.term, 'the stored log holds a term above the stored term');
    this.role = this.passiveRole;
  }

  get votedFor(): NodeId | null {
    return this.#votedFor;
  }

  /** Whether the members in force are committed, and not joint. */
  get isMembershipSettled(): boolean {
    return this.quorum.outgoing.length === 0 && this.log.commitIndex >= this.membershipIndex;
  }
  /** They have the origin that this node is bound to. An uncommitted one may yet be replaced. */
  get committedDirectories(): Directories | undefined {
    return this.#memberships.committedVersion.membership.directories;
  }
  /** Whether the members in force have this node's id, but not with its directory. */
  get isUncounted(): boolean {
    return isUncounted(this.membership, this.id, this.config.ownDirectory?.id);
  }
  /** Whether this node waits for a log that it knows to exist. */
  get isCatchingUp(): boolean {
    return this.#rebuild !== null;
  }

  /**
   * Peers of an earlier membership that may come into force again, and that are not peers in the
   * current one.
   */
  get formerPeers(): readonly NodeId[] {
    const { versions } = this.#memberships;
    const ids = new Set(versions.flatMap(({ membership }) => this.#peersOf(membership)));
    for (const id of this.peers) ids.delete(id);
    return [...ids];
  }

  /**
   * Whether this node is a voter, or was one and does not know yet that the membership without it
   * is committed. Until then, its log may be the only one that allows an election (Raft thesis,
   * section 4.2.2). The memberships that a rebuilt member passes through do not count.
   */
  get mayCampaign(): boolean {
    return this.#mayCampaign;
  }

  /** The configured priority, or the lowest while the disk is slow. */
  get priority(): number {
    return this.isDiskSlow ? 0 : this.config.priority;
  }

  /**
   * The write that a message to the leader waits for if it holds neither a vote nor an
   * acknowledgement. Such a message only shows that this node has entered no later term, which is
   * true even if a crash undoes the present one. So a slow disk need not delay it.
   */
  get termWrite(): WriteTicket | null {
    return this.isDiskSlow ? null : this.writes.termAndVote;
  }

  /** The role of a node that neither leads nor campaigns. */
  get passiveRole(): Role {
    return this.#mayCampaign ? 'follower' : 'learner';
  }

  /**
   * Whether a candidate's log may lack what this rebuilt member has forgotten. Any other candidate
   * can have its vote, because a leader may promote it before it has caught up.
   */
  predatesRebuild(lastIndex: LogIndex, lastTerm: Term): boolean {
    if (this.#rebuild === null) return false;
    const { term, commitIndex } = this.#rebuild;
    return lastTerm < term || lastIndex < commitIndex;
  }

  /**
   * This empty node has learned of a log that reaches `index`. Until it has that much, it neither
   * begins a new cluster nor takes an old membership for the present one. Returns whether that is
   * news.
   */
  awaitLog(index: LogIndex): boolean {
    if (index <= (this.#rebuild?.commitIndex ?? 0)) return false;
    this.#rebuild = { term: this.#rebuild?.term ?? 0, commitIndex: index };
    this.writes.repeatHardState();
    this.#settleRole();
    return true;
  }

  /**
   * Enters a higher term, or votes in the current one. Term and vote are always written together.
   */
  setTermAndVote(term: Term, votedFor: NodeId | null): WriteTicket {
    invariant(Number.isSafeInteger(term), 'the term overflowed');
    invariant(
      term > this.term || (term === this.term && this.#votedFor === null),
      'the term must not fall, nor a vote be changed',
    );
    this.term = term;
    this.#votedFor = votedFor;
    return this.writes.changeHardState();
  }

  setLeader(leader: NodeId | null): void {
    // The same leader in a later term is a change, because messages sent to it before may be lost.
    if (this.leader === leader && (leader === null || this.#leaderTerm === this.term)) return;
    this.leader = leader;
    this.#leaderTerm = this.term;
    this.notify({ type: 'leader', leader, term: this.term });
  }

  setRole(role: Role): void {
    if (this.role === role) return;
    this.role = role;
    this.notify({ type: 'role', role, term: this.term });
  }

  /**
   * Appends to the log and to the step's write. A membership among the entries takes effect
   * immediately.
   */
  append(entries: readonly Entry[]): void {
    this.log.append(entries);
    this.writes.append(entries);
    let changed = false;
    for (const { kind, index, data } of entries) {
      if (kind !== 'membership') continue;
      this.#memberships.append(index, decodeMembership(data));
      changed = true;
    }
    if (changed) this.#membershipChanged();
    else if (this.#rebuild !== null) this.#settleRole();
  }

  /**
   * Deletes entries from `index` on. If they include a membership, the previous one is in force
   * again.
   */
  truncate(index: LogIndex): void {
    this.log.truncate(index);
    this.writes.truncate(index);
    this.notify({ type: 'truncated', from: index });
    if (this.#memberships.truncate(index)) this.#membershipChanged();
  }

  /**
   * Deletes an uncommitted history that began apart from the leader's. Terms may not tell the two
   * apart, because a member that has lost its disk can lead the same term again.
   */
  dropOtherOrigin(origin: DirectoryId): void {
    const { versions } = this.#memberships;
    const first = versions.find(
      ({ membership }) => (membership.directories?.origin ?? origin) !== origin,
    );
    if (first !== undefined && first.index > this.log.commitIndex) this.truncate(first.index);
  }

  /** Raises the commit index. Returns whether it has changed. */
  commitTo(index: LogIndex): boolean {
    if (!this.log.commitTo(index)) return false;
    const origin = this.committedDirectories?.origin;
    if (this.#memberships.committed(index)) this.#settleRole();
    // The origin must bind this node after a restart too, so its commit is written at once.
    if (this.committedDirectories?.origin !== origin) this.writes.repeatHardState();
    this.emit({ type: 'commit', index });
    return true;
  }

  /** The state machine has applied everything up to `index`. */
  applied(index: LogIndex): void {
    this.log.markApplied(index);
    this.#memberships.applied(index);
  }

  /**
   * The metadata for a snapshot of the state machine's current state. Null before anything was
   * applied. Also null on a node that was added later and has only applied entries from before its
   * addition, because it does not know the members of that time.
   */
  snapshotMeta(): SnapshotMeta | null {
    const { appliedIndex } = this.log;
    if (appliedIndex === 0) return null;
    const term = this.log.termAt(appliedIndex);
    invariant(term !== null, 'the log reaches back to the applied index');
    const { index, membership } = this.#memberships.at(appliedIndex);
    if (membership.members.length === 0) return null;
    return { index: appliedIndex, term, membership: { index, data: encodeMembership(membership) } };
  }

  /** A snapshot is durable on this node, and the state machine has its state. */
  install(snapshot: SnapshotMeta): void {
    const { log } = this;
    invariant(snapshot.index > log.appliedIndex, 'a snapshot must not take the state machine back');
    this.snapshotIndex = snapshot.index;
    if (!log.meets(snapshot)) {
      invariant(this.role !== 'leader', 'a snapshot disagrees with the log of the leader');
      log.reset(snapshot);
      this.writes.reset(snapshot);
      this.#memberships.reset(snapshot);
      this.#membershipChanged();
    }
    this.commitTo(snapshot.index);
    this.applied(snapshot.index);
  }

  notifyMembership(): void {
    const { membership, membershipIndex: index } = this;
    this.notify({ type: 'membership', membership, index });
  }

  send(to: NodeId, message: RaftMessage, after: WriteTicket | null): void {
    const directory = this.config.ownDirectory?.id;
    // A new field goes before the spread. After it, V8 would make a hidden class for each message,
    // which takes ten times as long and slows down all code that reads messages.
    const named =
      directory !== undefined && isSupport(message) ? { directory, ...message } : message;
    this.#effects.push({ type: 'send', to, message: named, after });
  }

  respond(id: RequestId, result: RaftResponse): void {
    this.#effects.push({ type: 'respond', id, result });
  }

  notify(notification: RaftNotification): void {
    this.#effects.push({ type: 'notify', notification });
  }

  emit(effect: RaftEffect): void {
    this.#effects.push(effect);
  }

  #membershipChanged(): void {
    this.membership = this.#memberships.current.membership;
    this.membershipIndex = this.#memberships.current.index;
    this.quorum = new Quorum(this.membership);
    this.peers = this.#peersOf(this.membership);
    this.notifyMembership();
    this.#settleRole();
  }

  #settleRole(): void {
    this.#settleRebuild();
    this.#mayCampaign = this.#findMayCampaign();
    if (this.role === 'follower' || this.role === 'learner') this.setRole(this.passiveRole);
  }

  #settleRebuild(): void {
    const before = this.#rebuild;
    if (this.quorum.isOnly(this.id)) {
      // A new node becomes the only voter only after it has stored a joint membership. So this one
      // sees its own past: it is being rebuilt, even if nobody has prepared its log.
      if (!this.#knowsMembers) this.#rebuild ??= { term: 0, commitIndex: 0 };
    } else if (before !== null && this.log.lastIndex >= before.commitIndex) this.#rebuild = null;
    this.#knowsMembers = this.membership.members.length > 0;
    if (this.#rebuild !== before) this.writes.repeatHardState();
  }

  #findMayCampaign(): boolean {
    if (this.#rebuild !== null || this.isUncounted) return false;
    const { versions } = this.#memberships;
    const own = versions.filter(
      ({ membership }) => !isUncounted(membership, this.id, this.config.ownDirectory?.id),
    );
    return own.some(({ membership }) => new Quorum(membership).isVoter(this.id));
  }

  #peersOf(membership: Membership): readonly NodeId[] {
    const ids = new Set([...membership.members.map((m) => m.id), ...membership.outgoing]);
    ids.delete(this.id);
    return [...ids];
  }

  /** The effects of the step, beginning with its write, because later ones depend on it. */
  takeEffects(): readonly RaftEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    const { term } = this;
    const votedFor = encodeVote(this.#votedFor, this.#rebuild);
    const { commitIndex, lastIndex } = this.log;
    const write = this.writes.close({ term, votedFor, commitIndex }, lastIndex);
    if (write !== null) effects.unshift(write);
    return effects;
  }
}
