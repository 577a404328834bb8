import { call, constant, get, load, shiftLeft, shiftRight, subtract } from '@kiwi/wasm';
import { loopCreditAddress, takeCredit } from '../wasm/credit.ts';
import type { Insertion } from '../wasm/insert-code.ts';
import type { LuaStatePointer } from './lua-api.ts';
import { functionCount, luaFunctions, stateOffsets } from './lua-layout.ts';

/** The arguments with which the module's `exit` means that a credit is used up. */
export const creditUsed = -1;
export const loopCreditUsed = -2;

const charge = (...cost: readonly (readonly number[])[]): number[] =>
  takeCredit(cost.flat(), [...constant(creditUsed), ...call(luaFunctions.exit)]);

/** A quarter of the bytes between an address on the stack and its top: 4 for each value. */
const valuesFrom = (local: number): number[] => [
  ...[...get(0), ...load(stateOffsets.top), ...get(local), ...subtract],
  ...[...constant(2), ...shiftRight],
];

const allLoops = { loopsFrom: 0 };

/** Makes Lua charge a script for instructions whose time depends on the size of its data. */
const bySize: readonly Insertion[] = [
  // Each string is hashed when it is made, also one that exists already.
  { into: luaFunctions.luaS_newlstr, at: 'start', code: charge(get(2)) },
  // A text that serves as a number is read to its end.
  {
    into: luaFunctions.luaO_str2d,
    at: 'start',
    code: charge(get(0), call(luaFunctions.strlen), constant(2), shiftLeft),
  },
  { into: luaFunctions.strcmp, at: allLoops, code: charge(constant(2)) },
  // The way to the next element leads over all deleted ones.
  { into: luaFunctions.lua_next, at: allLoops, code: charge(constant(24)) },
  // Each metatable on the way to a field is a round.
  { into: luaFunctions.luaV_gettable, at: allLoops, code: charge(constant(16)) },
  { into: luaFunctions.luaV_settable, at: allLoops, code: charge(constant(16)) },
  { into: luaFunctions.tconcat, at: allLoops, code: charge(constant(16)) },
  // The last element is searched for.
  { into: luaFunctions.luaH_getn, at: 'start', code: charge(constant(60)) },
  // A number is written with `sprintf`.
  { into: luaFunctions.luaV_tostring, at: 'start', code: charge(constant(200)) },
  // Parameters and results are copied.
  { into: luaFunctions.luaD_precall, at: 'start', code: charge(valuesFrom(1)) },
  { into: luaFunctions.luaD_poscall, at: 'start', code: charge(valuesFrom(1)) },
];

/** The first loops of these functions are paid otherwise: by the instruction, or by the byte. */
const paidLoops = new Map<number, number>([
  [luaFunctions.luaV_execute, 2],
  [luaFunctions.luaS_newlstr, 1],
  [luaFunctions.lua_next, Infinity],
  [luaFunctions.memcpy, Infinity],
  [luaFunctions.memset, Infinity],
  [luaFunctions.strcmp, Infinity],
  [luaFunctions.strlen, Infinity],
]);

/** A round of these functions handles one byte, and costs as much. Others cost four. */
const byteLoops: readonly number[] = [
  ...[luaFunctions.luaL_addlstring, luaFunctions.memcmp],
  ...[luaFunctions.str_lower, luaFunctions.str_reverse, luaFunctions.str_upper],
];

const chargeRound = (cost: number): number[] =>
  takeCredit(
    constant(cost),
    [...constant(loopCreditUsed), ...call(luaFunctions.exit)],
    loopCreditAddress,
  );
const byteRound = chargeRound(1);
const otherRound = chargeRound(4);

/**
 * Every other loop of the module pays for each round: those of the compiler, the collector, the
 * libraries and the hash tables. So no choice of data makes Lua work without a limit.
 */
const byRound = Array.from({ length: functionCount }, (_, into): Insertion => ({
  into,
  at: { loopsFrom: paidLoops.get(into) ?? 0 },
  code: byteLoops.includes(into) ? byteRound : otherRound,
}));

export const metering: readonly Insertion[] = [...bySize, ...byRound];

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
