import type { Database, Keyspace } from '@kiwi/keyspace';
import type { Effects } from './effects.ts';
import type { EncodingLimits } from './encoding-limits.ts';
import type { Fieldsets } from './fieldsets.ts';
import type { CommandCapacity } from './capacity.ts';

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
