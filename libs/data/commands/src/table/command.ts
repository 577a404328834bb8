import type { Database, HugeValue, Keyspace, Prefetch, Revision, ValueType } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { Effects } from './effects.ts';
import type { EncodingLimits } from './encoding-limits.ts';
import type { Fieldsets } from './fieldsets.ts';
import type { LogFeature } from './log-features.ts';
import type { CommandCapacity } from './capacity.ts';
import type { Want } from './want.ts';

/** Redis's command flags, as COMMAND reports them. */
export type CommandFlag =
  | 'write'
  | 'readonly'
  | 'denyoom'
  | 'admin'
  | 'pubsub'
  | 'noscript'
  | 'random'
  | 'blocking'
  | 'loading'
  | 'stale'
  | 'skip_monitor'
  | 'skip_slowlog'
  | 'asking'
  | 'fast'
  | 'no_auth'
  | 'may_replicate'
  | 'no_mandatory_keys'
  | 'no_async_loading'
  | 'no_multi'
  | 'movablekeys'
  | 'allow_busy';

/** Flags of a key argument, as COMMAND's key specifications report them. */
export type KeyFlag =
  | 'RO'
  | 'RW'
  | 'OW'
  | 'RM'
  | 'access'
  | 'update'
  | 'insert'
  | 'delete'
  | 'not_key'
  | 'incomplete'
  | 'variable_flags';

/**
 * Where a command has its keys (Redis documentation, "Key specifications"), in the forms that
 * Kiwi's commands use.
 * - `range`: every `step`th argument from `first` to `last`. A negative `last` counts from the end;
 *   -1 is the last argument.
 * - `keynum`: the argument at `count` holds the number of keys, which start at argument `first`.
 * - `keyword`: the first key follows a case-insensitive word, searched from argument `startFrom`
 *   on. Without the word there is no key. `last` is relative to the first key. A negative `last`
 *   counts from the end, but only the first of `limit` equal shares of the arguments after the word
 *   is considered (0: all of them).
 * - `unknown`: keys that only the command itself can find, as documented by Redis. `positionOf`
 *   finds some of them.
 */
export type KeySpec =
  | {
      readonly type: 'range';
      readonly first: number;
      readonly last: number;
      readonly step: number;
      readonly flags: readonly KeyFlag[];
      /** The flags of this particular call, for `variable_flags`. */
      readonly flagsOf?: (args: readonly string[]) => readonly KeyFlag[];
      /** A remark that COMMAND INFO shows. */
      readonly notes?: string;
    }
  | {
      readonly type: 'keynum';
      readonly count: number;
      readonly first: number;
      readonly step: number;
      readonly flags: readonly KeyFlag[];
      /** A remark that COMMAND INFO shows. */
      readonly notes?: string;
    }
  | {
      readonly type: 'keyword';
      readonly keyword: string;
      readonly startFrom: number;
      /**
       * Where the options begin, and how many values follow them. A value is never the keyword.
       * Without options, the first occurrence of the keyword counts.
       */
      readonly options?: {
        readonly from: number;
        readonly values: Readonly<Record<string, number>>;
      };
      readonly last: number;
      readonly step: number;
      readonly limit: number;
      readonly flags: readonly KeyFlag[];
      /** A remark that COMMAND INFO shows. */
      readonly notes?: string;
    }
  | {
      readonly type: 'unknown';
      readonly flags: readonly KeyFlag[];
      /** A remark that COMMAND INFO shows. */
      readonly notes?: string;
      /** The position of the key in a call, or null without a key. */
      readonly positionOf?: (args: readonly string[]) => number | null;
    };

export type CommandGroup =
  | 'string'
  | 'generic'
  | 'hash'
  | 'connection'
  | 'server'
  | 'cluster'
  | 'transactions'
  | 'pubsub'
  | 'bitmap'
  | 'list'
  | 'set'
  | 'sorted-set'
  | 'stream'
  | 'hyperloglog'
  | 'geo'
  | 'bf'
  | 'json'
  | 'search'
  | 'suggestion'
  | 'scripting'
  | 'sentinel';

/** How a command that is only a batch of independent keys is divided among shards. */
export interface Divisible {
  /** How many arguments belong to each key, with the key itself. */
  readonly width: number;
  /** How many arguments follow the last key. Every shard gets them. Default: none. */
  readonly trailing?: number;
  /** Its reply: a value for each key, a count of keys, or OK. */
  readonly reply: 'values' | 'count' | 'status';
}

/** A call is an MSET, or it has one key and no condition. */
type TransactionRole = 'mset' | 'expiry' | 'set' | 'deletion' | 'existence';

/** The metadata of a command. COMMAND, arity errors, key extraction and routing use it. */
export interface CommandInfo {
  /** The name is in lower case. The name of a subcommand is `container|sub`. */
  readonly name: string;
  /** Number of arguments including the name. A negative arity is a minimum. */
  readonly arity: number;
  /**
   * An option of Valkey that may follow the arguments, from the seventh revision on. The arity
   * stays that of Redis, so any other word gets the same error as there.
   */
  readonly extraWord?: string;
  readonly flags: readonly CommandFlag[];
  readonly group: CommandGroup;
  /** ACL categories without `@`, in the order Redis reports them. */
  readonly categories: readonly string[];
  readonly keys: readonly KeySpec[];
  /** Where apply finds the keys up to the sixth revision, if that differs; see `keyedIn`. */
  readonly formerKeys?: readonly KeySpec[];
  /** The patterns in a call that stand for further keys, each with a `*`. */
  readonly keyPatternsOf?: (args: readonly string[]) => readonly string[];
  /** The databases that a call names. Unless it uses them whole, it goes to the last one. */
  readonly databasesOf?: (args: readonly string[]) => readonly string[];
  /** For a command that names no key, the databases of which it uses all keys. */
  readonly wholeDatabases?: 'selected' | 'named' | 'all';
  /** Without it, all keys of a call must be in one shard. */
  readonly division?: Divisible;
  /** The division of a call that a followed Redis has executed, if it is another. */
  readonly followedDivision?: Divisible;
  /** What a call is to a transaction that spans shards. Any other call keeps that in one piece. */
  readonly transactionRole?: (args: readonly string[]) => TransactionRole | null;
  /** Whether a cluster client adds up the answers of all masters, so only one may show a key. */
  readonly isAddedUp?: boolean;
  /**
   * The arguments after the name, in the notation of `parseSyntax`. Undefined for a container and
   * for a command without arguments.
   */
  readonly syntax?: string;
  /** The first release of Redis that has the command. */
  readonly since: string;
  /** The revision of Kiwi's rules that brings the command. Default: the first. */
  readonly revision?: Revision;
  /** Later changes, the oldest first: the release, and a sentence in our own words. */
  readonly history?: readonly (readonly [release: string, change: string])[];
  /** The release that deprecated the command, and its replacement. */
  readonly deprecated?: { readonly since: string; readonly replacedBy: string };
  /** Whether the command is meant for Redis itself and its tests. */
  readonly isInternal?: boolean;
  /** One sentence for COMMAND DOCS, in our own words. */
  readonly summary: string;
  /** For COMMAND DOCS, as documented by Redis: `O(1)`. */
  readonly complexity: string;
  /** COMMAND's "tips", such as `nondeterministic_output`. */
  readonly tips?: readonly string[];
  readonly subcommands?: readonly CommandInfo[];
}

/**
 * What a data command may access. Each state machine reuses one object for all calls, so handlers
 * must not keep it. Time and randomness come from the log entry and from nowhere else (see
 * `docs/internals/architecture.md`, Determinism).
 */
export interface CommandContext {
  /** The selected database. */
  db: Database;
  readonly keyspace: Keyspace;
  /**
   * The entry's timestamp for a write, the leader's clock for a read: Unix time in milliseconds, an
   * integer.
   */
  nowMs: number;
  /** Uniform in [0, 1), seeded by the entry. */
  random(): number;
  /** The limits of this node. They may influence replies to reads and nothing else. */
  encodingLimits: Readonly<EncodingLimits>;
  /**
   * Lets a command wait when it finds nothing. It is null when the command must reply at once, for
   * example within a transaction.
   */
  blocking: Blocking | null;
  /**
   * For a write whose repetition on another server could have another result, because it depends on
   * time, chance or the release. Null or missing while nobody follows.
   */
  effects?: Effects | null;
  /** Whether a script has called the command. */
  readonly isInScript?: boolean;
  /** What HIMPORT PREPARE has defined in the running script. */
  fieldsets?: Fieldsets;
  /** Whether every member stores the reply, so that no limit of this node may change it. */
  isReplyKept?: boolean;
  /** Whether the command has already run on another server, which Kiwi follows or imports. */
  isRepeating?: boolean;
  /** In a script, a command adds here the units of work that only its run shows. */
  unpaidWork?: number;
  /**
   * The patterns of the keys whose names the caller may see in a database, or null for all of them.
   * It is missing if the caller may see every key of every database.
   */
  readonly permittedPatternsOf?: ((db: number) => readonly string[] | null) | undefined;
  /** A command that can take far more memory than its arguments asks it first, if it is set. */
  capacity?: CommandCapacity | undefined;
}

/** The condition for running a waiting command again after one of its keys has changed. */
interface WaitsFor {
  /** The key must hold a value of this type. */
  readonly type: ValueType;
  /** Default: any element. It gets the arguments with which the command waits. */
  readonly wantOf?: (args: readonly string[]) => Want;
}

/** Lets a command wait. */
export interface Blocking {
  /**
   * Whether the command has already waited and runs again because a key has changed. Then a key of
   * the wrong type does not cause an error as in the first run; the command keeps waiting.
   */
  readonly isRetry: boolean;
  /**
   * Makes the command wait instead of replying. It runs again when one of `keys` has something
   * for it (see `WaitsFor`), until it replies.
   * @param timeoutMs maximum waiting time since the first call; 0 means forever
   * @param args the arguments for the next run, if the client's would have another meaning then,
   *   such as XREAD's `$`
   */
  block(keys: readonly string[], timeoutMs: number, args?: readonly string[]): void;
  /**
   * How many elements the command may take now, up to `wanted`. With 0 it must treat the key as
   * empty: the elements are reserved for earlier clients, or its own client may be dead.
   * @param group the consumer group that shares the elements, or an empty text
   * @param count counts the elements that are there, and may stop at `countMax`
   * @param isLast whether it takes the last elements of a list or a sorted set, and not the first
   */
  grant(
    key: string,
    group: string,
    wanted: number,
    count: (countMax: number) => number,
    isLast?: boolean,
  ): number;
  /** The command has removed elements. `putBack` is the command that returns them. */
  took(putBack: readonly string[]): void;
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
