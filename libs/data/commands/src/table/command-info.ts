import type { Revision } from '@kiwi/keyspace';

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
