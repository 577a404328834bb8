import type { MachineSize } from '@kiwi/memory';
import type { ClusterAnswer, ClusterRequest } from './cluster-request.ts';

interface IdAndAddress {
  readonly id: string;
  readonly address: string;
  readonly directoryId?: number;
}

/**
 * What cluster administration needs from consensus. `RaftNode` of raft-core implements it, with its
 * error codes.
 */
export interface ConsensusNode {
  readonly status: {
    readonly id: string;
    readonly leader: string | null;
    readonly membership: {
      readonly members: readonly (IdAndAddress & {
        readonly role: 'voter' | 'learner';
        readonly promote?: boolean;
      })[];
      readonly outgoing: readonly string[];
      readonly removed?: readonly string[];
    };
    /** Whether the membership is not known to be committed. */
    readonly isMembershipPending?: boolean;
    /** The members that answer from other directories than the recorded ones. */
    readonly uncounted?: readonly string[];
    /** How much of the log each other member is known to have. Only set on the leader. */
    readonly peers?: readonly { readonly id: string; readonly matchIndex: number }[];
  };
  /** The term of an entry. Null when the log does not contain it. */
  termAt?(index: number): number | null;
  addLearner(
    member: IdAndAddress,
    options: { readonly promoteWhenCaughtUp: boolean },
  ): Promise<void>;
  changeMembership(change: {
    readonly addVoters: readonly IdAndAddress[];
    readonly addLearners: readonly IdAndAddress[];
    readonly promote: readonly string[];
    readonly demote: readonly string[];
    readonly rebuild: readonly string[];
    readonly remove: readonly string[];
    readonly readdress?: readonly IdAndAddress[];
  }): Promise<void>;
  promote(id: string): Promise<void>;
  remove(id: string): Promise<void>;
  transferLeadership(target?: string): Promise<void>;
}

/** The answer of a node that is asked for its identity. */
export interface NodeIdentity {
  readonly nodeId: number;
  /** Empty when the node is not a member of any cluster. */
  readonly members: readonly {
    readonly nodeId: number;
    readonly address: string;
    /** It is `voter` or `learner`. */
    readonly role?: string;
    /**
     * The log index up to which the member is known to have the log. A leader reports it for all
     * members, any other node only for itself.
     */
    readonly matchIndex?: number;
    readonly isLeader?: boolean;
    readonly isSelf?: boolean;
  }[];
  /** The last entry that it knows to be committed. */
  readonly committed?: { readonly index: number; readonly term: number } | null;
  /** The log features that its release supports. */
  readonly logFeatures?: readonly string[];
  /** The id of its cluster. New nodes report none. */
  readonly clusterId?: string;
  /** Whether it would send its checkpoint to a damaged member. */
  readonly offersCheckpoint?: boolean;
  /** Whether its disk is nearly full or fails. */
  readonly lacksSpace?: boolean;
  readonly size?: MachineSize | null;
  /** The id of its data directory. */
  readonly directoryId?: number;
  /** Whether its cluster rebuilds a member that starts with an empty directory. */
  readonly recordsDirectories?: boolean;
  /** Whether it has `cluster.standby`. */
  readonly joinsAsStandby?: boolean;
  /** It is always true. A standby of Kiwi 1.4 joins only then. */
  readonly acceptsStandbys?: boolean;
  /** Shows that its `clusterId` comes from a node that knows the cluster's secret. */
  readonly clusterIdProofs?: readonly Uint8Array[];
  /** Whether the addresses in `members` come from its log, and not from its configuration. */
  readonly recordsAddresses?: boolean;
}

/** Asks for the next piece of a node's checkpoint; see `ReadCheckpoint` in `admin.proto`. */
export interface PieceRequest {
  readonly transfer: string;
  readonly sequence: number;
  readonly indexMin: number;
}

export interface CheckpointPiece {
  readonly transfer: string;
  /** It is empty after the last piece. */
  readonly data: Uint8Array;
}

/** A node's checkpoint for members whose own is damaged. */
export interface CheckpointOffer {
  readonly isOpen: boolean;
  read(request: PieceRequest): Promise<CheckpointPiece>;
}

/** Access to other nodes by the address for peers. */
export interface RemoteNodes {
  /** Rejects with a ClusterError `unreachable` when no Kiwi node answers there. */
  identify(address: string): Promise<NodeIdentity>;
  /**
   * Makes that node execute the request itself, without forwarding it. Rejects with the
   * ClusterError of that node, with `no_leader` when it did not receive the request, or with
   * `indeterminate` when it may have.
   */
  execute(address: string, request: ClusterRequest): Promise<ClusterAnswer>;
}
