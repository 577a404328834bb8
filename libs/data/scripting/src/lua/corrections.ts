import type { Insertion } from '../wasm/insert-code.ts';
import {
  and,
  call,
  constant,
  drop,
  finish,
  get,
  isBelow,
  isEqual,
  load,
  store,
  storeDouble,
  when,
} from '../wasm/instructions.ts';
import { luaType } from './lua-api.ts';
import { luaFunctions, mailbox, stateOffsets, typeAt } from './lua-layout.ts';

/** The arguments with which the module's `exit` asks the host. The answer is an integer. */
export const question = {
  /** Which integer stands for the number in the mailbox, which needs more than 32 bits? */
  wideInteger: -3,
  /** `unpack` wants room for 2^31 values, which overflows its count (CVE-2025-46817). */
  hugeUnpack: -4,
  /** Has the host pushed the text of `cjson.null` for `tostring`? */
  nullText: -5,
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

/** Lets the host decide where this 32-bit Lua would differ from the one in Redis. */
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
];
