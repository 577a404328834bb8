import { textBytesAt, textHashAt, textLengthAt } from './lua-layout.ts';
import type { LuaMemory } from './lua-memory.ts';

const slotCount = 1024;
/** The first word of a slot has the length and up to three last bytes. The others follow. */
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
    const first = slot * slotWords + 1;
    const from = (string + textBytesAt) >> 2;
    const whole = length >> 2;
    // The last word has the terminating zero, after which the bytes are arbitrary.
    const head = ((words[from + whole] as number) & ~(-1 << (8 * (length & 3)))) | (length << 24);
    let same = 0;
    while (same < whole && slots[first + same] === words[from + same]) same++;
    if (same === whole && slots[first - 1] === head) return this.#texts[slot] as string;
    slots[first - 1] = head;
    for (let i = same; i < whole; i++) slots[first + i] = words[from + i] as number;
    return (this.#texts[slot] = this.#memory.textAt(string + textBytesAt, length));
  }
}
