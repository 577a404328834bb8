import {
  and,
  call,
  constant,
  doubleConstant,
  doublesDiffer,
  drop,
  finish,
  get,
  isBelow,
  isEqual,
  load,
  loadDouble,
  set,
  store,
  storeDouble,
  tee,
  when,
} from '@kiwi/wasm';
import type { Insertion } from '../wasm/insert-code.ts';
import { luaType } from './lua-api.ts';
import { luaFunctions, mailbox, numberFormatAddress, stateOffsets, typeAt } from './lua-layout.ts';
import { oneNan } from './one-nan.ts';

/** The arguments with which the module's `exit` asks the host. The answer is an integer. */
export const question = {
  /** Which integer stands for the number in the mailbox, which needs more than 32 bits? */
  wideInteger: -3,
  /** `unpack` wants room for 2^31 values, which overflows its count (CVE-2025-46817). */
  hugeUnpack: -4,
  /** Has the host pushed the text of `cjson.null` for `tostring`? */
  nullText: -5,
  /** Does {@link oneNan} replace other NaNs in this run? This question comes without a state. */
  oneNan: -6,
} as const;

const state = get(0);

/** Code that leaves the host's answer on the stack. */
const ask = (which: number): number[] =>
  [
    ...[constant(0), state, store(mailbox.state)],
    ...[constant(which), call(luaFunctions.exit), constant(0), load(mailbox.answer)],
  ].flat();

const numberOfToInteger = get(3);
const base = [...state, ...load(stateOffsets.base)];

const nan = doubleConstant(oneNan(8));

/** Code that runs `replace` if `value` is a NaN that the host wants replaced. */
const whenNan = (value: number[], ...replace: number[][]): number[] =>
  [value, value, doublesDiffer, when(ask(question.oneNan), when(...replace))].flat();

/**
 * No table has the key NaN, but its bits choose the chain in which Lua looks for it, and a script
 * pays for the length of that chain.
 * @param local the variable into which the function loads a key that is a number
 */
const nanAsKey = (into: number, local: number): Insertion => ({
  into,
  at: { after: [...loadDouble(), ...tee(local)] },
  code: whenNan(get(local), nan, set(local)),
});

const format = get(1);
const formatted = get(2);

/** Lets the host decide where this Lua would differ from that of Redis, or between processors. */
export const corrections: readonly Insertion[] = [
  {
    into: luaFunctions.lua_tointeger,
    at: { after: constant(-(2 ** 31)) },
    code: [
      ...[drop, constant(0), numberOfToInteger, storeDouble(mailbox.number)],
      ask(question.wideInteger),
    ].flat(),
  },
  {
    into: luaFunctions.lua_checkstack,
    at: 'start',
    code: [get(1), constant(0), isBelow, when(ask(question.hugeUnpack), finish)].flat(),
  },
  {
    into: luaFunctions.luaB_tostring,
    at: 'start',
    code: [
      ...[base, load(typeAt), constant(luaType.lightUserData), isEqual],
      ...[base, state, load(stateOffsets.top), isBelow, and],
      when(ask(question.nullText), when(constant(1), finish)),
    ].flat(),
  },
  {
    into: luaFunctions.sprintf,
    at: 'start',
    code: [
      ...[format, constant(numberFormatAddress), isEqual],
      when(whenNan([...formatted, ...loadDouble()], formatted, nan, storeDouble())),
    ].flat(),
  },
  nanAsKey(luaFunctions.luaH_get, 2),
  nanAsKey(luaFunctions.lua_next, 8),
];
