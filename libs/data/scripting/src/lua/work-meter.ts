import type { LuaStatePointer } from './lua-api.ts';

/** Receives the machine's reports of work. */
export interface WorkMeter {
  /** Instructions between two reports. */
  readonly interval: number;
  /**
   * Called after each interval. May throw to end the run, which no `pcall` of a script catches. May
   * call `LuaMachine.pause`.
   */
  readonly onInterval: (state: LuaStatePointer) => void;
  /** Called before each host function. May throw likewise. */
  readonly onHostCall: () => void;
  /** Called when an error is raised. May throw likewise. */
  readonly onError: () => void;
  /**
   * Called with the bytes that instructions have allocated, hashed, compared or looked through
   * since the last call. May throw likewise.
   */
  readonly onBytes: (bytes: number) => void;
  /**
   * Called with the cost in bytes of the rounds of Lua's own loops, and before a long text is
   * copied out of Lua. May throw likewise.
   */
  readonly onRounds: (bytes: number) => void;
  /** Answers a question of `corrections.ts`. May throw likewise. */
  readonly onQuestion: (question: number, state: LuaStatePointer) => number;
  /** Called when memory runs out where no `pcall` can catch it. Must throw. */
  readonly onOutOfMemory: () => never;
}
