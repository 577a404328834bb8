/** A member as reported to clients. */
export interface MemberView {
  /** Kiwi's node id. */
  readonly id: string;
  /** The address for clients. */
  readonly host: string;
  readonly port: number;
  /** Where it acts as a replica. It is 0 without such a port, and null or missing while unknown. */
  readonly replicaPort?: number | null;
  readonly role: 'voter' | 'learner';
  readonly isStandby?: boolean;
  /** It is false after a long time without messages from it. */
  readonly reachable: boolean;
  /**
   * Time of its last message in Unix ms. Null for this node itself, and before the first message.
   */
  readonly contactMs: number | null;
  /** Since when it is reachable or unreachable, in Unix ms. Undefined if unknown. */
  readonly reachableSinceMs?: number;
  /** Another member has everything on disk up to this log index. Only the leader knows it. */
  readonly ackedIndex: number | null;
  /** Bytes queued for it in this process. */
  readonly unsentBytes: number;
}

/**
 * Changes the cluster, from any node. Rejects with an error whose `reason` is the cause and whose
 * `message` describes it.
 */
export interface ClusterControl {
  /**
   * With `nodeId` null, uses the id of the node at this address. The node becomes a voter once it
   * has caught up.
   */
  addNode(
    nodeId: number | null,
    address: string,
  ): Promise<{ readonly nodeId: number; readonly address: string }>;
  removeNode(nodeId: number): Promise<void>;
  /** With `target` null, chooses the voter with the longest log. */
  transferLeader(target: number | null): Promise<void>;
  /** Creates a new cluster with this node, which is not a member yet, as its first member. */
  initialize(): Promise<void>;
  /**
   * Makes this node, which is not a member yet, ask the nodes at these addresses in turn to add it.
   */
  join(addresses: readonly string[]): Promise<void>;
}

/**
 * What the Redis commands report about this node and its cluster. The package that assembles the
 * server implements it.
 */
export interface NodeView {
  readonly nodeId: string;
  /** 40 hexadecimal digits that change at every start. */
  readonly runId: string;
  /** It is false before this node joins a cluster and after its removal. It serves no data then. */
  readonly isMember: boolean;
  /** Whether a quorum has found its data wrong. It serves none until it has been rebuilt. */
  readonly isDiverged?: boolean;
  /** Whether there are several members. */
  readonly clustered: boolean;
  readonly role: string;
  readonly term: number;
  readonly leader: string | null;
  /**
   * The leader's address for clients. It must be cheap, because followers in mode `redirect` read
   * it for every command.
   */
  readonly leaderAddress: { readonly host: string; readonly port: number } | null;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly members: readonly MemberView[];
  readonly kiwiVersion: string;
  readonly cluster: ClusterControl;
  /**
   * The values of CONFIG GET raft.*, by name without the prefix. They do not change while the node
   * runs.
   */
  readonly raftParameters: Readonly<Record<string, string>>;
}

/** The members to which this node may send its clients. Only a standby names standbys. */
export function listedMembers({ members, nodeId }: Pick<NodeView, 'members' | 'nodeId'>) {
  const isAtStandby = members.some(({ id, isStandby }) => id === nodeId && isStandby);
  return members.filter(({ isStandby }) => isAtStandby || !isStandby);
}
