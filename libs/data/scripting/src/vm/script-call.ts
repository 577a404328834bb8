import type { ScriptHost } from '../runtime/script-host.ts';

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
   * The rules of the run. Default: 6, the newest. The others repeat runs that a log has recorded
   * by their rules. Revision 1 charges for less work, gives 64 MiB of memory, and does not convert
   * large numbers, fractions and NaN to integers as C does. Revision 2 lacks what Redis 8.8 has
   * added: the mark of arrays in `cjson`, and the read-only metatable of strings. Revision 3 shows
   * the sign of a NaN, which depends on the processor. Revision 4 differs from 5 only in `compile`.
   * Revision 5 writes some exponents wrongly, and converts a few other numbers unlike Redis.
   */
  readonly revision?: LuaRevision;
}

export type LuaRevision = 1 | 2 | 3 | 4 | 5 | 6;

export const newestLuaRevision: LuaRevision = 6;
