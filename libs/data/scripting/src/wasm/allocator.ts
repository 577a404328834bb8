import {
  add,
  and,
  call,
  constant,
  copyMemory,
  countLeadingZeros,
  encodeModule,
  finish,
  get,
  growMemory,
  isAbove,
  isAtMost,
  isEqual,
  isZero,
  load,
  memoryPages,
  select,
  set,
  shiftLeft,
  shiftRight,
  store,
  subtract,
  tee,
  when,
} from '@kiwi/wasm';
import { takeCredit } from './credit.ts';

/**
 * The memory allocator of a Lua state (`lua_Alloc`), as WebAssembly.
 *
 * It serves blocks from an arena with an exact limit. Its whole state is in the arena's header, so
 * a saved memory image includes it, and equal scripts get equal addresses on every node.
 *
 *     header: top (4 bytes), limit (4), first free block of each size class (4 each)
 *
 * Each allocation costs its size in credit.
 *
 * Sizes are multiples of 8 with four classes per power of two. A freed block holds the address of
 * the next free one of its class.
 */

const classCount = 128;
/** Where the header has the address at which the arena ends. */
export const limitAt = 4;
const freeListsAt = 8;

/** Bytes at the start of the arena that belong to the allocator. */
export const arenaHeaderBytes = freeListsAt + 4 * classCount;

const pageShift = 16;

const creditUsed = 0;
const cannotGrow = 1;
const sizeClass = 2;
const take = 3;
const release = 4;
const reallocate = 5;

/**
 * The module for an arena that starts at `arena`. It exports `alloc`, and imports `host.creditUsed`
 * and `host.cannotGrow`. The latter must throw, because the script would go on elsewhere.
 */
export function encodeAllocator(arena: number): Uint8Array<ArrayBuffer> {
  const size = 0;
  const bits = 1;
  /** (size) -> class: four times the bit length of the size, and its two bits after the first. */
  const sizeClassCode = [
    ...[get(size), constant(7), add, constant(-8), and, tee(size)],
    ...[constant(16), get(size), constant(16), isAbove, select, constant(1), subtract, set(size)],
    ...[constant(32), get(size), countLeadingZeros, subtract, tee(bits), constant(2), shiftLeft],
    ...[get(size), get(bits), constant(3), subtract, shiftRight, add, constant(4), subtract],
  ];
  const list = 1;
  const block = 2;
  const end = 3;
  const kind = 4;
  /** (size) -> address, 0 at the limit. */
  const takeCode = [
    takeCredit(get(size), call(creditUsed)),
    ...[get(size), call(sizeClass), tee(kind), constant(2), shiftLeft],
    ...[constant(arena + freeListsAt), add, tee(list), load(), tee(block)],
    when(get(list), get(block), load(), store(), get(block), finish),
    ...[constant(arena), load(), tee(block)],
    // The size of the class, from its two parts.
    ...[get(kind), constant(3), and, constant(5), add],
    ...[get(kind), constant(2), shiftRight, constant(3), subtract, shiftLeft, add, tee(end)],
    ...[constant(arena), load(limitAt), isAbove, when(constant(0), finish)],
    ...[get(end), memoryPages, constant(pageShift), shiftLeft, isAbove],
    when(
      ...[get(end), constant(2 ** pageShift - 1), add, constant(pageShift), shiftRight],
      ...[memoryPages, subtract, growMemory, constant(-1), isEqual, when(call(cannotGrow))],
    ),
    ...[constant(arena), get(end), store(), get(block)],
  ];
  /** (address, size) */
  const releaseCode = [
    ...[
      get(1),
      call(sizeClass),
      constant(2),
      shiftLeft,
      constant(arena + freeListsAt),
      add,
      set(2),
    ],
    ...[get(0), get(2), load(), store(), get(2), get(0), store()],
  ];
  const oldBlock = 1;
  const oldSize = 2;
  const newSize = 3;
  const newBlock = 4;
  /** (user data, old address, old size, new size) -> address */
  const reallocateCode = [
    ...[get(newSize), isZero],
    when(get(oldBlock), when(get(oldBlock), get(oldSize), call(release)), constant(0), finish),
    ...[get(oldBlock), isZero, when(get(newSize), call(take), finish)],
    ...[get(oldSize), call(sizeClass), get(newSize), call(sizeClass), isEqual],
    when(get(oldBlock), finish),
    ...[get(newSize), call(take), tee(newBlock), isZero],
    // Lua relies on shrinking to succeed.
    when(constant(0), get(oldBlock), get(newSize), get(oldSize), isAbove, select, finish),
    ...[get(newBlock), get(oldBlock)],
    ...[get(oldSize), get(newSize), get(oldSize), get(newSize), isAtMost, select, copyMemory],
    ...[get(oldBlock), get(oldSize), call(release), get(newBlock)],
  ];
  return encodeModule({
    importsMemory: true,
    imports: ['creditUsed', 'cannotGrow'].map((name) => ({
      module: 'host',
      name,
      signature: { parameters: 0, results: 0 },
    })),
    functions: [
      { signature: { parameters: 1, results: 1 }, locals: 1, code: sizeClassCode.flat() },
      { signature: { parameters: 1, results: 1 }, locals: 4, code: takeCode.flat() },
      { signature: { parameters: 2, results: 0 }, locals: 1, code: releaseCode.flat() },
      { signature: { parameters: 4, results: 1 }, locals: 1, code: reallocateCode.flat() },
    ],
    exports: [['alloc', reallocate]],
  });
}
