import type { ScriptHost } from '../libraries/redis-library.ts';

/** One run of a script or a function. */
export interface ScriptCall {
  readonly keys: readonly string[];
  readonly args: readonly string[];
  readonly host: ScriptHost;
  /**
   * The work that the script may do without a pause, in units of about one Lua instruction. Without
   * `pauseAfter`, that is all its work.
   */
  readonly budget: number;
  /**
   * The work after which the script pauses as soon as it can, so that the host can do something
   * else. It cannot pause within a `pcall`, a coroutine, a metamethod or a function that Lua's
   * libraries call. Default: never.
   */
  readonly pauseAfter?: number;
  /** The 32-bit seed of `math.random`. */
  readonly seed: number;
  /** The script's name in error messages. */
  readonly name: string;
  /**
   * The rules of the run. Default: 2, the newest. Revision 1 repeats runs that a log has recorded
   * by its rules: it charges for less work, gives 64 MiB of memory, and does not convert large
   * numbers, fractions and NaN to integers as C does.
   */
  readonly revision?: 1 | 2;
}
