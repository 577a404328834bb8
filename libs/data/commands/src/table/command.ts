import type { Database, HugeValue, Keyspace, Prefetch, Revision, ValueType } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { CommandContext } from './command-context.ts';
import type { CommandInfo } from './command-info.ts';
import type { LogFeature } from './log-features.ts';
import type { Want } from './want.ts';

/** The condition for running a waiting command again after one of its keys has changed. */
interface WaitsFor {
  /** The key must hold a value of this type. */
  readonly type: ValueType;
  /** Default: any element. It gets the arguments with which the command waits. */
  readonly wantOf?: (args: readonly string[]) => Want;
}

/**
 * Runs a command whose name and arity have been checked. `args[0]` is the name as the client wrote
 * it. Writes exactly one reply, or calls `context.blocking.block`. An invalid argument is either
 * thrown as a `CommandError` before anything is changed or written, or written as
 * `reply.error(...)`. The client sees no difference.
 */
export type CommandHandler = (
  context: CommandContext,
  args: readonly string[],
  reply: ReplySink,
) => void;

/** What a call needs at most. It follows from the arguments and the data alone. */
export interface Demand {
  /** The memory that the call reserves. */
  readonly bytes: number;
  /** Its work, in units of about one Lua instruction. */
  readonly steps: number;
}

/**
 * What a script pays for a call beyond its arguments and its reply, in units of about one Lua
 * instruction. It depends only on the content of values, so it is the same on every node.
 */
export type Work = (
  context: CommandContext,
  args: readonly string[],
  command: DataCommand,
) => number;

/** A way to learn whether the value of a key is huge. */
export type HugeValueAt = (db: Database, key: string) => HugeValue | undefined;

/** Judges a call by the sizes of its values. Returns an error line or null. */
export type SizeCheck = (
  db: Database,
  args: readonly string[],
  hugeValueAt: HugeValueAt,
  command: DataCommand,
) => string | null;

/** The memory of the node that receives a call. */
export interface FreeMemory {
  /** An error line if this much does not fit, else null. */
  refusalOf(bytes: number): string | null;
}

/**
 * A command that works on the keyspace. A command with the flag `write` goes through the log; any
 * other runs at the read index.
 */
export interface DataCommand extends CommandInfo {
  readonly handler: CommandHandler;
  /**
   * See `limits/work.ts`. It is `constant` if the arguments and the reply pay for all that a call
   * does. Old logs replay with these costs, so a change needs a new revision.
   */
  readonly work: Work | 'constant';
  /**
   * What a node with data on disk reads before a call. By default, it reads the keys with their
   * values. A command that replaces or removes them, or only asks about them, needs no values.
   * One that visits all elements needs more than what opens a value.
   */
  readonly prefetch?:
    | 'withoutValues'
    | 'wholeValues'
    | ((db: Database, args: readonly string[]) => Prefetch);
  /** Refuses a call that needs too much memory. Default: the check of `grownKeysOf`. */
  readonly sizeCheck?: SizeCheck;
  /** The keys whose values a call may grow. Default: with the flag `denyoom`, its `RW` keys. */
  readonly grownKeysOf?: (args: readonly string[]) => readonly string[];
  /** Whether its reply lists keys that the call does not name; see `permittedPatternsOf`. */
  readonly listsKeys?: boolean;
  /** Whether its reply differs from node to node, so that a replicated script cannot use it. */
  readonly isNodeSpecific?: boolean;
  /** For a command that gives the value of its first key to its last key, whatever the type is. */
  readonly transfer?: 'move' | 'copy';
  /** Whether it changes the deadline of a key of any type, and never the value. */
  readonly changesOnlyDeadline?: boolean;
  /** For a command with the options XX and KEEPTTL of SET, the position where options begin. */
  readonly setOptionsAt?: (args: readonly string[]) => number;
  /**
   * Whether the command is logged even without the flag `write`, such as a script that may write.
   */
  readonly isLogged?: boolean;
  /**
   * Returns the command that answers this call of a logged command as a read, because it changes
   * nothing. Null if the call must be logged.
   */
  readonly readingForm?: (args: readonly string[]) => DataCommand | null;
  /**
   * The arguments to log instead of the client's, so that all releases of Kiwi apply them alike;
   * null if the client's can stay.
   */
  readonly portableArgs?: (args: readonly string[]) => string[] | null;
  /** Whether the command runs a script, so that only a run shows if it needs memory or time. */
  readonly runsScript?: boolean;
  /** The log feature that every member must support before the command may be logged. */
  readonly logFeature?: LogFeature;
  /**
   * The revision that brings the options of this call, so that a client learns why it cannot use
   * them yet. Under an earlier revision, they must count as unknown; see `former/`.
   */
  readonly revisionOf?: (args: readonly string[]) => Revision;
  /**
   * Decides whether this call of a command with the flag `blocking` may wait. Default: every call
   * may.
   */
  readonly mayBlock?: (args: readonly string[]) => boolean;
  /** Whether a call that may wait will find its data, so that it can run as a read instead. */
  readonly needsNoWait?: (keyspace: Keyspace, args: readonly string[]) => boolean;
  /**
   * For a command whose short calls can need much memory or work. A node refuses a call whose
   * memory does not fit, and with `work: byDemand` a script pays for both.
   */
  readonly demandOf?: (db: Database, args: readonly string[]) => Demand;
  /**
   * For a command whose arguments can take far more memory once they are unpacked or parsed. A node
   * asks it before the other functions here, and it returns an error line or null. No logged result
   * depends on it, unlike on `sizeCheck`, `grownKeysOf` and `demandOf`.
   *
   * @param runsHere false if the node only forwards the call to another shard
   */
  readonly checkOnArrival?: (
    args: readonly string[],
    memory: FreeMemory,
    runsHere: boolean,
  ) => string | null;
  /** The position of the time-out of a blocking command. Default: it is the last argument. */
  readonly timeoutAt?: number;
  /** States what wakes the command when it waits. Default: any change of one of its keys. */
  readonly waitsFor?: WaitsFor;
  /** Only a container has subcommands; `containerOf` creates one. */
  readonly subcommands?: readonly DataCommand[];
}
