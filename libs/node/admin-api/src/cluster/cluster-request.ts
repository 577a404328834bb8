/** A new member: its id and its address for peers. */
export interface NewMember {
  readonly nodeId: number;
  readonly address: string;
  /** Only an answer has it. It is true if the node has been added as a standby. */
  readonly isStandby?: boolean;
}

/**
 * A cluster request. It may be sent to any node, and the leader executes it. Only `initialize`
 * applies to the node that receives it.
 */
export type ClusterRequest =
  /** Makes a node that is not a member of any cluster the first member of a new one. */
  | { readonly type: 'initialize' }
  /** With `target` null, chooses the voter with the longest log. */
  | { readonly type: 'transferLeader'; readonly target: number | null }
  /**
   * With `nodeId` null, uses the id of the node at this address. With `promote`, the node becomes a
   * voter once it has caught up, unless it is configured as a standby.
   */
  | {
      readonly type: 'addMember';
      readonly nodeId: number | null;
      readonly address: string;
      readonly promote: boolean;
    }
  | { readonly type: 'removeMember'; readonly nodeId: number }
  /**
   * For a member that has lost its data and will start without it; see `MembershipChange.rebuild`
   * of raft-core. With `onlyIfSpare`, the member still works, and goes only if it is not needed.
   */
  | { readonly type: 'rebuildMember'; readonly nodeId: number; readonly onlyIfSpare?: boolean }
  /** Makes these members the voters, and all others standbys. It can be repeated. */
  | { readonly type: 'switchover'; readonly voters: readonly number[]; readonly dryRun: boolean }
  | {
      readonly type: 'changeMembership';
      readonly addVoters: readonly NewMember[];
      readonly addLearners: readonly NewMember[];
      readonly promote: readonly number[];
      readonly demote: readonly number[];
      readonly remove: readonly number[];
    };

/** The new member for `addMember`, otherwise null. */
export type ClusterAnswer = NewMember | null;

export type Switchover = Extract<ClusterRequest, { type: 'switchover' }>;
