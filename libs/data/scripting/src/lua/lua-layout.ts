/**
 * Where Lua keeps its data in 32-bit memory (`lobject.h` and `lstate.h`). These offsets are fixed,
 * because the file of the module is: see `lua-module.ts`.
 */

/** Offsets in `lua_State`. */
export const stateOffsets = {
  status: 6,
  /** The end of the stack: where the next value goes. */
  top: 8,
  /** The first argument of the running function. */
  base: 12,
  /** The `global_State`, which begins with the table of strings. */
  global: 16,
  /** The `CallInfo` of the running function. */
  call: 20,
  savedInstruction: 24,
  nativeCalls: 52,
  /** Instructions until the next call of the hook. */
  hookIn: 64,
  errorHandler: 116,
} as const;

/** Where a `CallInfo` has the address of its function's value, and a closure its C function. */
export const calledValueAt = 4;
export const nativeFunctionAt = 16;

/** A value on the stack: a number or an address, and the type. */
export const valueBytes = 16;
export const typeAt = 8;

export const stringTableOffsets = { count: 4 } as const;

/** A string: its hash, its length, and its first byte. */
export const textHashAt = 8;
export const textLengthAt = 12;
export const textBytesAt = 16;

/**
 * A table's array part, and its hash part: the logarithm of its size, and its nodes, which begin
 * with a value.
 */
export const tableOffsets = { array: 12, arraySize: 28, sizeBits: 7, nodes: 16 } as const;

/** The byte of a table or another object in which the garbage collector marks it. */
export const markedAt = 5;

/** The module leaves the first kilobyte unused. It has room for a message. */
export const readOnlyErrorAddress = 16;

/** It also has room for a question to the host, and its answer; see `corrections.ts`. */
export const mailbox = { state: 64, answer: 68, number: 72 } as const;

/** The format `%.14g`, with which Lua turns every number into text. */
export const numberFormatAddress = 3715;

/** `string.byte` and `string.sub` in the table of functions. Redis gives them 64-bit positions. */
export const functionsWithLongArguments: readonly number[] = [145, 158];

/** Functions of the module by their index. Their names are those of Lua's source. */
export const luaFunctions = {
  exit: 0,
  lua_checkstack: 28,
  lua_tointeger: 48,
  lua_next: 90,
  luaL_addlstring: 120,
  luaB_tostring: 161,
  luaG_runerror: 228,
  luaD_precall: 236,
  luaD_poscall: 237,
  luaO_str2d: 347,
  luaS_newlstr: 389,
  str_lower: 405,
  str_reverse: 408,
  str_upper: 410,
  luaH_get: 415,
  luaH_set: 418,
  luaH_setnum: 419,
  luaH_getn: 421,
  tconcat: 423,
  luaV_tostring: 441,
  luaV_gettable: 442,
  luaV_settable: 443,
  luaV_execute: 449,
  memcpy: 460,
  memset: 461,
  memcmp: 491,
  sprintf: 498,
  strcmp: 503,
  strlen: 507,
  dlmalloc: 535,
  free: 538,
} as const;
export const importedFunctions = 27;
/** The index after the last function. */
export const functionCount = 566;
