import { formatDouble } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { luaType } from './lua-api.ts';
import type { LuaStatePointer } from './lua-api.ts';
import {
  stateOffsets,
  tableOffsets,
  textBytesAt,
  textLengthAt,
  typeAt,
  valueBytes,
} from './lua-layout.ts';
import type { LuaMemory } from './lua-memory.ts';
import { TextCache } from './text-cache.ts';

/**
 * Reads and writes values on Lua's stack in place. For the arguments and results of commands,
 * this is several times as fast as a call of Lua's API for each of them.
 *
 * As in the API, a host function has room for 20 values.
 */
export class LuaStack {
  readonly #memory: LuaMemory;
  readonly #cache: TextCache;

  constructor(memory: LuaMemory) {
    this.#memory = memory;
    this.#cache = new TextCache(memory);
  }

  /**
   * All arguments of the running function as Redis converts them; null if one has another type.
   * @param hasOneZero whether -0 becomes `0`, as from the sixth revision on
   */
  texts(state: LuaStatePointer, hasOneZero: boolean): string[] | null {
    const { words, doubles } = this.#memory;
    const start = words[(state + stateOffsets.base) >> 2] as number;
    const count = ((words[(state + stateOffsets.top) >> 2] as number) - start) / valueBytes;
    const texts = new Array<string>(count);
    for (let i = 0; i < count; i++) {
      const at = start + i * valueBytes;
      const type = words[(at + typeAt) >> 2];
      if (type === luaType.string) texts[i] = this.#cache.textOf(words, words[at >> 2] as number);
      else if (type === luaType.number) {
        const number = doubles[at >> 3] as number;
        texts[i] = number === 0 && hasOneZero ? '0' : formatDouble(number);
      } else return null;
    }
    return texts;
  }

  /** The bytes of all strings among the arguments of the running function. */
  textBytes(state: LuaStatePointer): number {
    const { words } = this.#memory;
    const top = words[(state + stateOffsets.top) >> 2] as number;
    let bytes = 0;
    for (let at = words[(state + stateOffsets.base) >> 2] as number; at < top; at += valueBytes) {
      if (words[(at + typeAt) >> 2] === luaType.string) bytes += lengthAt(words, at);
    }
    return bytes;
  }

  /** The length of the last value, which must be a string. */
  lastLength(state: LuaStatePointer): number {
    return lengthAt(this.#memory.words, this.#last(state));
  }

  /** Whether the last value, which must be a table, may have anything beside its array part. */
  lastMayHaveFields(state: LuaStatePointer): boolean {
    const { words, bytes } = this.#memory;
    const table = words[this.#last(state) >> 2] as number;
    const node = words[(table + tableOffsets.nodes) >> 2] as number;
    return (
      bytes[table + tableOffsets.sizeBits] !== 0 || words[(node + typeAt) >> 2] !== luaType.nil
    );
  }

  /** The type of the last value. */
  lastType(state: LuaStatePointer): number {
    const { words } = this.#memory;
    return words[(this.#last(state) + typeAt) >> 2] as number;
  }

  /** The elements before the first nil in the array part of the last value, a table. */
  lastLeadingElements(state: LuaStatePointer): number {
    const { words } = this.#memory;
    const table = words[this.#last(state) >> 2] as number;
    const size = words[(table + tableOffsets.arraySize) >> 2] as number;
    const types = (words[(table + tableOffsets.array) >> 2] as number) + typeAt;
    let count = 0;
    while (count < size && words[(types + count * valueBytes) >> 2] !== luaType.nil) count++;
    return count;
  }

  /** Writes the last value, which must be a string. */
  writeLast(state: LuaStatePointer, reply: ReplySink): void {
    const { words, data } = this.#memory;
    const string = words[this.#last(state) >> 2] as number;
    if (reply.bulkBytes === undefined) return reply.bulk(this.#cache.textOf(words, string));
    const from = string + textBytesAt;
    reply.bulkBytes(data, from, from + this.lastLength(state));
  }

  /** @param value not NaN, whose bytes differ between processors */
  pushNumber(state: LuaStatePointer, value: number): void {
    const { words, doubles } = this.#memory;
    const top = words[(state + stateOffsets.top) >> 2] as number;
    doubles[top >> 3] = value;
    words[(top + typeAt) >> 2] = luaType.number;
    words[(state + stateOffsets.top) >> 2] = top + valueBytes;
  }

  pushBoolean(state: LuaStatePointer, value: boolean): void {
    const { words } = this.#memory;
    const top = words[(state + stateOffsets.top) >> 2] as number;
    words[top >> 2] = Number(value);
    words[(top + typeAt) >> 2] = luaType.boolean;
    words[(state + stateOffsets.top) >> 2] = top + valueBytes;
  }

  #last(state: LuaStatePointer): number {
    return (this.#memory.words[(state + stateOffsets.top) >> 2] as number) - valueBytes;
  }
}

function lengthAt(words: Int32Array, value: number): number {
  return words[((words[value >> 2] as number) + textLengthAt) >> 2] as number;
}
