/**
 * Changes the number of Raft groups. Use it in the leader of shard 0. `found` and `retire` reject
 * with a reason after a few seconds without success, and can be repeated, also by a later leader.
 */
export interface ShardGroups {
  /** Resolves when all groups below `count` have leaders, and have enabled all log features. */
  found(count: number): Promise<void>;
  /** Resolves when no group from `count` on exists. Those must have no slots. */
  retire(count: number): Promise<void>;
  /** What keeps the cluster from having `count` groups. Each text says what to do. */
  obstacles(count: number): Promise<string[]>;
}
