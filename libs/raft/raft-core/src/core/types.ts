/** Identifies a member for its whole life. Never reused for another machine. */
export type NodeId = string;

/**
 * Names the storage of a member: a whole number from 1 to 2^53 - 1, drawn at random when the
 * storage is created, and lost together with it.
 */
export type DirectoryId = number;

/** Raft term: a safe integer, starting at 0 before the first election. */
export type Term = number;

/** Position in the log: a safe integer; the first entry has index 1, 0 means "before the log". */
export type LogIndex = number;

/** Milliseconds on a monotonic clock with an arbitrary origin. */
export type MonotonicMs = number;

/** Chosen by the caller of `propose`, `readIndex` and the like, unique per node and run. */
export type RequestId = number;

/**
 * Connects an effect to a disk write: a message with `send.after = ticket` must not leave before
 * this write is durable.
 */
export type WriteTicket = number;

/**
 * - `command`: opaque bytes for the state machine.
 * - `noop`: appended by a new leader so that it can commit entries of earlier terms (Raft paper,
 *   section 8).
 * - `membership`: an encoded {@link Membership}, which takes effect when it is appended.
 */
export type EntryKind = 'command' | 'noop' | 'membership';

export interface Entry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: EntryKind;
  readonly data: Uint8Array;
}

/**
 * The state that must survive a crash besides the entries (Raft paper, figure 2), plus the commit
 * index.
 */
export interface HardState {
  readonly term: Term;
  /** A storage keeps this text as it is. During a rebuild, it holds more than an id. */
  readonly votedFor: NodeId | null;
  readonly commitIndex: LogIndex;
}

/** A member with its address for peers, which is opaque to the core. */
export interface Member {
  readonly id: NodeId;
  readonly address: string;
  readonly role: 'voter' | 'learner';
  /** The current leader makes such a learner a voter once it has nearly the whole log. */
  readonly promote?: boolean;
}

/**
 * The members of the cluster. While `outgoing` is not empty the cluster is in joint consensus
 * (Raft paper, section 6) and decisions need a majority of the voters of both halves.
 */
export interface Membership {
  readonly members: readonly Member[];
  /** Ids of the voters of the configuration being left; empty outside joint consensus. */
  readonly outgoing: readonly NodeId[];
  /**
   * In joint consensus: the outgoing voters that will be removed from the members, with their
   * addresses.
   */
  readonly leaving?: readonly Pick<Member, 'id' | 'address'>[];
  /**
   * Ids of former members, the oldest first. They are never reused. The list is limited, so very
   * old ones are forgotten.
   */
  readonly removed?: readonly NodeId[];
  /** Missing until a leader has recorded them; see `RaftConfig.ownDirectory`. */
  readonly directories?: Directories;
}

/** The directories of the members. A vote or an acknowledgment counts only from one of these. */
export interface Directories {
  /** Names the history of the cluster. It is the directory of the leader that began the records. */
  readonly origin: DirectoryId;
  /** Whether each node still takes the addresses from its initial members. */
  readonly hasInitialAddresses: boolean;
  /** A member that no leader has met yet has none. */
  readonly records: readonly DirectoryRecord[];
  /** The last leaders of this log, the oldest first. Missing until one has listed itself. */
  readonly leaderships?: readonly Leadership[];
}

/**
 * Where a leader's entries begin. It outlives their compaction, so members can still tell whether
 * their logs have forked.
 */
export interface Leadership {
  readonly term: Term;
  /** The first entry of that term. */
  readonly index: LogIndex;
  /** A random number, because old copies can elect a leader in a term that has had one before. */
  readonly id: number;
}

/** What a member knows to be committed. */
export interface History {
  readonly commitIndex: LogIndex;
  readonly commitTerm: Term;
  readonly leaderships: readonly Leadership[];
  /** The `id` of its own leadership, which may not be listed yet. It is 0 unless it leads. */
  readonly leadershipId: number;
}

export interface DirectoryRecord {
  readonly member: NodeId;
  readonly directory: DirectoryId;
  /** A committed entry that the directory has acknowledged, or 0. An old copy may lack it. */
  readonly heldIndex: LogIndex;
  /** The term of that entry, or 0 if it is not known. */
  readonly heldTerm: Term;
  /** The member had another directory, and has not been promoted since. */
  readonly isReplacement?: boolean;
}

/** A member to be added, with its address for peers. */
export interface NewMember {
  readonly id: NodeId;
  readonly address: string;
  /** Where directories are recorded, this lets a new voter count before a leader has met it. */
  readonly directoryId?: DirectoryId;
}

/**
 * A change of the members. It takes effect in one joint step (Raft paper, section 6). The ids and
 * addresses in `addVoters` and `addLearners` must be new, and the ids must never have been used
 * before. All other members must exist.
 */
export interface MembershipChange {
  readonly addVoters?: readonly NewMember[];
  readonly addLearners?: readonly (NewMember & { readonly promoteWhenCaughtUp?: boolean })[];
  /** Learners that become voters. */
  readonly promote?: readonly NodeId[];
  /** Voters that become learners, and learners whose promotion is cancelled. */
  readonly demote?: readonly NodeId[];
  /**
   * Members that lost their data and will start without it. They become learners, their old
   * acknowledgements no longer count, and those that were voters are promoted once they have
   * caught up. The change must be committed (`done`) before they start, because until then their
   * empty logs would count in elections. Call `prepareRebuild` for each of them in between. Only
   * a cluster that records no directories needs this.
   */
  readonly rebuild?: readonly NodeId[];
  /** Voters or learners to be removed. */
  readonly remove?: readonly NodeId[];
  /**
   * Members with a new address for peers. The node at this address must be the same member with its
   * data. Its present address is allowed too: that logs the initial addresses of this node.
   */
  readonly readdress?: readonly NewMember[];
}

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader' | 'learner';

/** How the leader sends to a peer. etcd-raft has terms of the same names. */
export type PeerMode = 'probe' | 'replicate' | 'snapshot';

/** A stored entry of kind `membership`. */
export interface StoredMembership {
  readonly index: LogIndex;
  /** The data of the entry. */
  readonly data: Uint8Array;
}

/** Identifies the state in a snapshot: the result of applying everything up to `index`. */
export interface SnapshotMeta {
  readonly index: LogIndex;
  /** Term of the entry at `index`. */
  readonly term: Term;
  /** The members in force at `index`. Its own index is 0 for the initial members. */
  readonly membership: StoredMembership;
}

/** A source of randomness: uniform in [0, 1). */
export interface Random {
  next(): number;
}
