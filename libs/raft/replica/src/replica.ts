export interface CallOptions {
  /**
   * Ends the wait. The call rejects with `REPLICA_ABORTED` if it has no effect, and otherwise with
   * `REPLICA_UNKNOWN_OUTCOME`.
   */
  readonly signal?: AbortSignal | undefined;
}

export interface SubmitOptions extends CallOptions {
  /**
   * Names the request in up to 256 characters. While the cluster remembers it, a repetition on any
   * member gets the first result, and does not run.
   */
  readonly requestId?: string | undefined;
  /**
   * The Unix time in milliseconds of the first attempt with this id. With it, a repetition that
   * comes after the id is forgotten gets `REPLICA_UNKNOWN_OUTCOME`, and does not run either.
   */
  readonly since?: number | undefined;
}

export interface ReadOptions extends CallOptions {
  /** A `local` read asks nobody, and may see an old state. Default: `linearizable`. */
  readonly consistency?: 'linearizable' | 'local' | undefined;
}

export interface ReplicaMember {
  readonly id: string;
  readonly address: string;
  /** A learner is catching up, and becomes a voter by itself. */
  readonly role: 'voter' | 'learner';
}

export type MemberHealth =
  | 'healthy'
  /** Its `openReplica` has not resolved yet. */
  | 'starting'
  | 'leaderless'
  /** A write to its disk has failed. It resumes when the disk works again. */
  | 'suspended'
  /** It differs from a majority, and refuses requests. */
  | 'diverged'
  /** The member that asks has no connection to it. */
  | 'unreachable'
  /** It has not answered within the election time-out. */
  | 'silent';

export interface MemberStatus extends ReplicaMember {
  readonly health: MemberHealth;
  /** The last log entry that it has applied. Null if it has not answered. */
  readonly appliedIndex: number | null;
  /** How many committed entries it has yet to apply, as far as those who answered know. */
  readonly lag: number | null;
}

/** Members have applied the same commands, and differ. */
export interface Divergence {
  /** The log index of the comparison that found it. The cause is before that entry. */
  readonly index: number;
  readonly subject: 'state' | 'results';
  /** The ids of the members that agree with each other, the largest group first. */
  readonly groups: readonly (readonly string[])[];
  /** The members that differ from a majority, and refuse requests. */
  readonly outvoted: readonly string[];
  /** All this in words, with the likely causes. */
  readonly message: string;
}

/** One member of a replicated service. Its calls reject with a `ReplicaError`. */
export interface Replica<State, Command, Result> {
  /**
   * Runs a command once on every member. It resolves when a majority has the command on disk and
   * this member has applied it. The commands of one replica run in the order of their calls.
   */
  submit(command: Command, options?: SubmitOptions): Promise<Result>;
  /** Resolves with a copy of the query's answer. It sees every command acknowledged before. */
  read<Answer>(query: (state: State) => Answer, options?: ReadOptions): Promise<Awaited<Answer>>;
  /**
   * Yields the query's answer now, and again whenever it has changed. A slow consumer gets only the
   * newest answer. It throws as `read` does, and never ends otherwise.
   */
  watch<Answer>(
    query: (state: State) => Answer,
    options?: ReadOptions,
  ): AsyncGenerator<Awaited<Answer>, void>;
  /**
   * Calls `task` whenever this member gains the lead, and now if it leads. The signal aborts when
   * it loses the lead or stops, and a `ReplicaError` then ends only the task. Returns a function
   * that ends this.
   */
  whileLeading(task: (signal: AbortSignal) => unknown): () => void;
  /** The id of the leader, as far as this member knows. */
  readonly leader: string | null;
  readonly members: readonly ReplicaMember[];
  /** The version of the machine that is in force. Within a query, it is that of the state. */
  readonly version: number;
  /** How the members differ, or null if the last comparison has found no difference. */
  readonly divergence: Divergence | null;
  /** Asks all members for their health and lag. It needs no majority. */
  status(options?: CallOptions): Promise<MemberStatus[]>;
  /**
   * Replaces a file atomically by a backup for `restoreCluster`. It has every command acknowledged
   * before this call, and ends at the returned index of the log.
   */
  backup(file: string, options?: CallOptions): Promise<{ index: number }>;
  /** Removes a member from the cluster, such as one whose machine is gone. */
  remove(id: string, options?: CallOptions): Promise<void>;
  /** Removes this member from the cluster, and closes it. */
  leave(options?: CallOptions): Promise<void>;
  /** Stops this member, which stays in the cluster. */
  close(): Promise<void>;
  /**
   * Resolves after `close`, and rejects if the member fails or is removed by another. Unless the
   * program handles that rejection, Node.js ends the process.
   */
  readonly closed: Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}
