import { takeCredit } from '../wasm/credit.ts';
import type { Insertion } from '../wasm/insert-code.ts';
import {
  call,
  constant,
  get,
  load,
  shiftLeft,
  shiftRight,
  subtract,
} from '../wasm/instructions.ts';
import { luaFunctions, stateOffsets } from './lua-layout.ts';

/** The argument with which the module's `exit` means that the credit is used up. */
export const creditUsed = -1;

const charge = (...cost: readonly (readonly number[])[]): number[] =>
  takeCredit(cost.flat(), [...constant(creditUsed), ...call(luaFunctions.exit)]);

/** A quarter of the bytes between an address on the stack and its top: 4 for each value. */
const valuesFrom = (local: number): number[] => [
  ...[...get(0), ...load(stateOffsets.top), ...get(local), ...subtract],
  ...[...constant(2), ...shiftRight],
];

/** Makes Lua charge a script for instructions whose time depends on the size of its data. */
export const metering: ReadonlyMap<number, Insertion> = new Map<number, Insertion>([
  // Each string is hashed when it is made, also one that exists already.
  [luaFunctions.luaS_newlstr, { atStart: charge(get(2)) }],
  // A text that serves as a number is read to its end.
  [
    luaFunctions.luaO_str2d,
    { atStart: charge(get(0), call(luaFunctions.strlen), constant(2), shiftLeft) },
  ],
  [luaFunctions.strcmp, { inLoops: charge(constant(2)), loops: 1 }],
  // The way to the next element leads over all deleted ones.
  [luaFunctions.lua_next, { inLoops: charge(constant(24)), loops: 3 }],
  // Each metatable on the way to a field is a round.
  [luaFunctions.luaV_gettable, { inLoops: charge(constant(16)), loops: 1 }],
  [luaFunctions.luaV_settable, { inLoops: charge(constant(16)), loops: 1 }],
  [luaFunctions.tconcat, { inLoops: charge(constant(16)), loops: 1 }],
  // The last element is searched for.
  [luaFunctions.luaH_getn, { atStart: charge(constant(60)) }],
  // A number is written with `sprintf`.
  [luaFunctions.luaV_tostring, { atStart: charge(constant(200)) }],
  // Parameters and results are copied.
  [luaFunctions.luaD_precall, { atStart: charge(valuesFrom(1)) }],
  [luaFunctions.luaD_poscall, { atStart: charge(valuesFrom(1)) }],
]);
