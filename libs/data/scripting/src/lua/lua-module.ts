import { crc32 } from 'node:zlib';
import { constant, finish, get, getGlobal, isEqual, subtract, webAssembly, when } from '@kiwi/wasm';
import type { WasmModule } from '@kiwi/wasm';
import { insertCode, onlyPositionOf } from '../wasm/insert-code.ts';
import type { Insertion } from '../wasm/insert-code.ts';
import { corrections } from './corrections.ts';
import { importedFunctions, luaFunctions } from './lua-layout.ts';
import { metering } from './metering.ts';
import { readOnlyChecks } from './read-only-tables.ts';

const tableBytes = 40;
const stackPointer = getGlobal(0);
/** The C stack has 4 MiB. Lua uses less than the highest, and the scratch buffer is the lowest. */
const distance = 2 * 1024 * 1024;

/**
 * Each protected call takes a table for `setjmp` from `malloc`, whose heap would grow into Lua's
 * arena when some 20 calls are nested. So the table lies at a fixed distance from the call's frame,
 * in a part of the C stack that nothing else uses, and `free` has nothing to do.
 */
const jumpTables: readonly Insertion[] = [
  {
    into: luaFunctions.dlmalloc,
    at: 'start',
    code: [
      ...[get(0), constant(tableBytes), isEqual],
      when(stackPointer, constant(distance), subtract, finish),
    ].flat(),
  },
  { into: luaFunctions.free, at: 'start', code: finish },
];

/**
 * The compiled Lua 5.1 of `wasmoon-lua5.1`, checked and corrected.
 *
 * Every member of a cluster must run the same file: it decides results and the count of work.
 */

/** CRC-32 of the file that this release works with. */
const expectedChecksum = 0xfd16eb88;

/**
 * The constants of the module end with the error messages of the C library. No code writes below
 * this address, except to the credits of a script and the mailbox.
 */
export const firstVariable = 24_808;

/**
 * `luaS_newlstr` hashes only every (length / 32 + 1)th byte of a string, so that many similar long
 * strings collide. Redis hashes all bytes. A shift by 31 instead of 5 does the same here.
 *
 *     i32.const 5, i32.shr_u, local.tee 5, i32.gt_u
 */
const sampledHash = [0x41, 5, 0x76, 0x22, 5, 0x4b];
const shiftOffset = 1;
const fullHashShift = 31;

/** @throws Error if the file is another one, or was changed. */
export function compileLua(file: Uint8Array): WasmModule {
  const found = crc32(file);
  if (found !== expectedChecksum) {
    throw new Error(
      `liblua5.1.wasm has the checksum ${hex(found)} instead of ${hex(expectedChecksum)}: ` +
        'install wasmoon-lua5.1 in the version that package-lock.json names.',
    );
  }
  const bytes = new Uint8Array(file);
  bytes[onlyPositionOf(sampledHash, bytes) + shiftOffset] = fullHashShift;
  const insertions = [...metering, ...readOnlyChecks, ...corrections, ...jumpTables];
  return new webAssembly.Module(insertCode(bytes, importedFunctions, insertions));
}

function hex(value: number): string {
  return value.toString(16).padStart(8, '0');
}
