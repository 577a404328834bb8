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
  savedInstruction: 24,
  nativeCalls: 52,
  /** Instructions until the next call of the hook. */
  hookIn: 64,
  errorHandler: 116,
} as const;

/** A value on the stack: a number or an address, and the type. */
export const valueBytes = 16;
export const typeAt = 8;

/** A string: its length, and its first byte. */
export const textLengthAt = 12;
export const textBytesAt = 16;

/** The byte of a table or another object in which the garbage collector marks it. */
export const markedAt = 5;

/** The module leaves the first kilobyte unused. It has room for a message. */
export const readOnlyErrorAddress = 16;

/** Functions of the module by their index. Their names are those of Lua's source. */
export const luaFunctions = {
  exit: 0,
  lua_next: 90,
  luaG_runerror: 228,
  luaD_precall: 236,
  luaD_poscall: 237,
  luaO_str2d: 347,
  luaS_newlstr: 389,
  luaH_set: 418,
  luaH_setnum: 419,
  luaH_getn: 421,
  tconcat: 423,
  luaV_tostring: 441,
  luaV_gettable: 442,
  luaV_settable: 443,
  strcmp: 503,
  strlen: 507,
} as const;
export const importedFunctions = 27;
