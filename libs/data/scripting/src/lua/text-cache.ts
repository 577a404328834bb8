import { hasFreedAddress } from '../wasm/allocator.ts';
import { textBytesAt, textLengthAt } from './lua-layout.ts';
import type { LuaMemory } from './lua-memory.ts';

const slotCount = 1024;
/** Longer texts are not kept, because they would stay in memory. */
const keptBytesMax = 1024;
/** Below this length, a comparison is faster than a copy. */
const comparedBytesMax = 32;

/**
 * The texts of Lua's strings by their address, so that a key or a reply is not copied out of Lua
 * again for each command that gets it. It only affects speed.
 *
 * Lua never changes or moves a string. An entry is therefore valid until a block is freed or the
 * memory is restored. Either begins a new generation.
 */
export class TextCache {
  readonly #memory: LuaMemory;
  readonly #texts = new Array<string>(slotCount).fill('');
  readonly #addresses = new Int32Array(slotCount);
  readonly #generations = new Float64Array(slotCount);
  #generation = 1;

  constructor(memory: LuaMemory) {
    this.#memory = memory;
  }

  /** Other strings may be at all addresses from now on. */
  invalidate(): void {
    this.#generation++;
  }

  /** Call it before other methods whenever Lua has run since. */
  refresh(words: Int32Array): void {
    if (words[hasFreedAddress >> 2] === 0) return;
    words[hasFreedAddress >> 2] = 0;
    this.#generation++;
  }

  /** @param string the address of a string of Lua */
  textOf(string: number): string {
    const slot = slotOf(string);
    const isKnown =
      this.#addresses[slot] === string && this.#generations[slot] === this.#generation;
    return isKnown ? (this.#texts[slot] as string) : this.#read(string);
  }

  remember(string: number, text: string): void {
    if (text.length > keptBytesMax) return;
    const slot = slotOf(string);
    this.#texts[slot] = text;
    this.#addresses[slot] = string;
    this.#generations[slot] = this.#generation;
  }

  /** A script's constants are at the same addresses in each run, and V8 knows their hashes. */
  #read(string: number): string {
    const memory = this.#memory;
    const length = memory.words[(string + textLengthAt) >> 2] as number;
    const start = string + textBytesAt;
    const earlier = this.#texts[slotOf(string)] as string;
    const isSame =
      earlier.length === length && length < comparedBytesMax && isAt(memory.bytes, start, earlier);
    const text = isSame ? earlier : memory.textAt(start, length);
    this.remember(string, text);
    return text;
  }
}

function slotOf(address: number): number {
  return (address >>> 3) & (slotCount - 1);
}

function isAt(bytes: Uint8Array, address: number, text: string): boolean {
  for (let i = 0; i < text.length; i++) {
    if (bytes[address + i] !== text.charCodeAt(i)) return false;
  }
  return true;
}
