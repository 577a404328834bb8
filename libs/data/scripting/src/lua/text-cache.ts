import { textBytesAt, textHashAt, textLengthAt } from './lua-layout.ts';
import type { LuaMemory } from './lua-memory.ts';

const slotCount = 1024;
/** A slot has the length of its text in the first word, and then the bytes. */
const slotWords = 32;
const keptBytesMax = 4 * (slotWords - 1);

/**
 * The texts of Lua's short strings. Most names of commands, keys and fields recur from run to run,
 * and V8 already knows the hashes of their texts. It only affects speed: a hit compares all bytes,
 * so it does not matter what Lua has freed or which script ran before.
 */
export class TextCache {
  readonly #memory: LuaMemory;
  readonly #texts = new Array<string>(slotCount).fill('');
  readonly #slots = new Int32Array(slotCount * slotWords);

  constructor(memory: LuaMemory) {
    this.#memory = memory;
  }

  /** @param string the address of a string of Lua */
  textOf(words: Int32Array, string: number): string {
    const length = words[(string + textLengthAt) >> 2] as number;
    if (length > keptBytesMax) return this.#memory.textAt(string + textBytesAt, length);
    const slot = (words[(string + textHashAt) >> 2] as number) & (slotCount - 1);
    const slots = this.#slots;
    let at = slot * slotWords;
    let difference = (slots[at] as number) ^ length;
    slots[at] = length;
    for (let from = (string + textBytesAt) >> 2, left = length; left > 0; left -= 4) {
      // The bytes after the end of a string are arbitrary.
      const word = (words[from++] as number) << (left < 4 ? 32 - 8 * left : 0);
      difference |= (slots[++at] as number) ^ word;
      slots[at] = word;
    }
    if (difference !== 0) this.#texts[slot] = this.#memory.textAt(string + textBytesAt, length);
    return this.#texts[slot] as string;
  }
}
