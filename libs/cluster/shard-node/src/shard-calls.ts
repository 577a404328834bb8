import type { StoredUser } from '@kiwi/access-control';
import type { ClusterMap, Machine, RebalancingStep } from '@kiwi/sharding';

/** What the processes of a cluster ask each other. Arguments and results travel as JSON. */
export interface ShardCalls {
  /** Each side learns the news of the other. */
  gossip(map: ClusterMap): ClusterMap;
  describe(nothing: null): {
    machine: Machine;
    map: ClusterMap;
    memberId: number;
    isIdle: boolean;
    /** Earlier releases report none. */
    logFeatures?: readonly string[];
  };
  /** A new machine asks to be added. */
  addMachine(address: string): Promise<unknown>;
  /** To the leader of a shard. Rejects with the reason when it has to wait. */
  takeStep(step: RebalancingStep): Promise<ClusterMap>;
  /** To a voter of shard 0. */
  readUsers(knownDigest: string): Promise<UsersAnswer>;
  /** To a voter of shard 0. Resolves with an error line or null. */
  adoptUsers(offer: { users: readonly StoredUser[]; replaces: boolean }): Promise<string | null>;
  refreshUsers(nothing: null): Promise<unknown>;
  /** The arguments of CONFIG SET. */
  setParameters(args: readonly string[]): void;
}

export interface UsersAnswer {
  /** The position in the log of shard 0. */
  readonly index: number;
  readonly digest: string;
  /** Null when the caller has them already. */
  readonly users: readonly StoredUser[] | null;
}
