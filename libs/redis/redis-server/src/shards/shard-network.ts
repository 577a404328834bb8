import type { ClusterMap, PinnedList, Shard, ShardStream } from '@kiwi/sharding';
import type { ClusterUsers } from '../access/configured-users.ts';
import type { ProcessName } from './totals/process-name.ts';
import type { Answer, Question } from './totals/question.ts';

/** The shard of this process, and its way to the others. The application implements it. */
export interface ShardNetwork extends Shard {
  readonly machine: number;
  /** The process serves no client unless the logs of the shards have the same list. */
  readonly pinnedDatabases: PinnedList;
  readonly map: ClusterMap;
  /** Whether this process is a voter of its shard and has the data. Otherwise it only forwards. */
  readonly isServing: boolean;
  /** How long a command waits for a shard that cannot be reached. */
  readonly requestTimeoutMs: number;
  /**
   * Opens a stream to the nearest voter of a shard. Later attempts try the other voters in turn.
   * Null when none is known.
   */
  open(shard: number, attempt: number): { stream: ShardStream; isRemote: boolean } | null;
  /** Whether a healthy voter of a shard runs on this machine. */
  isNear(shard: number): boolean;
  readonly users: SharedUsers;
  /** All processes of all machines, with or without data, except this one. */
  readonly otherProcesses: readonly ProcessName[];
  /** Resolves with what `answerQuestion` gives there. Rejects with the reason, in a few seconds. */
  ask(process: ProcessName, question: Question): Promise<Answer>;
  /** Repeats a successful CONFIG SET in all processes. Resolves with an error line or null. */
  spreadParameters(args: readonly string[]): Promise<string | null>;
}

/** The users of the cluster are in the log of shard 0. Every process has a copy. */
export interface SharedUsers extends ClusterUsers {
  /** Fetches every change up to now. Resolves with an error line or null. */
  refresh(): Promise<string | null>;
  /** Makes all processes that can be reached fetch them. */
  refreshEverywhere(): Promise<void>;
}
