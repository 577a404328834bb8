import { copyBytes } from '@kiwi/resp-protocol';
import { webAssembly } from '@kiwi/wasm';
import type { WasmModule } from '@kiwi/wasm';
import { arenaHeaderBytes, encodeAllocator, limitAt } from '../wasm/allocator.ts';
import { creditAddress, loopCreditAddress } from '../wasm/credit.ts';
import { wrapHostFunctions } from '../wasm/host-functions.ts';
import type { HostFunction } from '../wasm/host-functions.ts';
import { countMask, garbage, luaType } from './lua-api.ts';
import type { LuaApi, LuaStatePointer } from './lua-api.ts';
import {
  calledValueAt,
  mailbox,
  markedAt,
  nativeFunctionAt,
  readOnlyErrorAddress,
  stateOffsets,
} from './lua-layout.ts';
import { LuaMemory } from './lua-memory.ts';
import type { MemoryImage } from './lua-memory.ts';
import { firstVariable } from './lua-module.ts';
import { LuaStack } from './lua-stack.ts';
import { creditUsed, loopCreditUsed } from './metering.ts';
import type { WorkMeter } from './metering.ts';
import { readOnlyError, readOnlyMark } from './read-only-tables.ts';
import { runtimeImports } from './runtime-imports.ts';

/** Memory for a script, in bytes, unless {@link LuaMachine.allow} grants more. */
export const heapBytesMax = 64 * 1024 * 1024;

/** Bytes between two calls of `WorkMeter.onBytes`. */
const creditBytes = 16 * 1024;

/** Strings up to this length pass through a fixed buffer. */
export const scratchBytes = 1024 * 1024;

/** Shorter texts are copied out of Lua for the price of the call. */
const longTextBytes = 256;

/** The status of a state that waits for `lua_resume`. */
const yielded = 1;
const instructionBytes = 4;

/**
 * Lua 5.1 in one WebAssembly instance, with host functions and exact limits of memory and work.
 *
 * Its memory can be saved and restored. A run that starts from a saved image depends on nothing
 * that ran before.
 */
export class LuaMachine {
  readonly api: LuaApi;
  readonly state: LuaStatePointer;
  readonly #functions: readonly HostFunction[];
  readonly #firstFunction: number;
  readonly #stackTop: number;
  readonly #staticEnd: number;
  readonly #heapStart: number;
  readonly #arena: number;
  /** A word for results that C functions return by address. */
  readonly #word: number;
  readonly #scratch: number;
  readonly memory: LuaMemory;
  readonly stack: LuaStack;
  /** The error handler of the paused run. */
  #errorHandler = 0;
  #isPaused = false;
  readonly #onRounds: WorkMeter['onRounds'];

  constructor(module: WasmModule, functions: readonly HostFunction[], meter: WorkMeter) {
    const { interval, onInterval, onHostCall, onError, onBytes, onRounds } = meter;
    this.#onRounds = onRounds;
    const exit = (status: number): void => {
      if (status === creditUsed) onBytes(this.#renew(creditAddress));
      else if (status === loopCreditUsed) onRounds(this.#renew(loopCreditAddress));
      else if (status >= 0) meter.onOutOfMemory();
      else {
        const answer = meter.onQuestion(status, this.wordAt(mailbox.state));
        this.memory.words[mailbox.answer >> 2] = answer;
      }
    };
    const instance = new webAssembly.Instance(
      module,
      runtimeImports(module, () => this.api, onError, exit),
    );
    // V8 keeps the exports in a hash table. The fields of a prototype become constants in its code.
    const api = Object.create({ ...instance.exports }) as LuaApi;
    this.api = api;
    this.#functions = functions;
    this.memory = new LuaMemory(api.memory);
    this.stack = new LuaStack(this.memory);
    this.memory.writeText(readOnlyErrorAddress, readOnlyError);
    api.emscripten_stack_init();
    api.__wasm_call_ctors();
    this.#stackTop = api.stackSave();
    this.#staticEnd = api.emscripten_stack_get_end();
    this.#heapStart = api.emscripten_stack_get_base();
    // The far end of the C stack, which Lua's limited recursion never reaches.
    this.#scratch = this.#staticEnd;
    this.#word = api.malloc(16);
    this.#arena = (this.#word + 1023) & ~7;
    const allocator = new webAssembly.Instance(
      new webAssembly.Module(encodeAllocator(this.#arena)),
      {
        env: { memory: api.memory },
        host: { creditUsed: () => exit(creditUsed), cannotGrow },
      },
    );
    const top = this.#arena + arenaHeaderBytes;
    this.memory.words.set([top, top + heapBytesMax], this.#arena >> 2);
    const table = api.__indirect_function_table;
    const libraries = [api.luaopen_base, api.luaopen_table, api.luaopen_string, api.luaopen_math];
    const wrapped = wrapHostFunctions(
      functions.map((one) => (state: LuaStatePointer) => {
        onHostCall();
        return one(state);
      }),
      onInterval,
    );
    const allocatorIndex = table.grow(functions.length + libraries.length + 2);
    table.set(allocatorIndex, allocator.exports.alloc);
    table.set(allocatorIndex + 1, wrapped.hook);
    this.#firstFunction = allocatorIndex + 2;
    functions.forEach((_, i) => table.set(this.#firstFunction + i, wrapped[String(i)]));
    const firstLibrary = this.#firstFunction + functions.length;
    libraries.forEach((one, i) => table.set(firstLibrary + i, one));
    this.state = api.lua_newstate(allocatorIndex, 0);
    ['', 'table', 'string', 'math'].forEach((name, i) => {
      api.lua_pushcclosure(this.state, firstLibrary + i, 0);
      this.pushText(this.state, name);
      api.lua_call(this.state, 1, 0);
    });
    api.lua_sethook(this.state, allocatorIndex + 1, countMask, interval);
  }

  /** Fills a credit, and returns how much of it was used. */
  #renew(address: number): number {
    const used = creditBytes - this.wordAt(address);
    this.memory.words[address >> 2] = creditBytes;
    return used;
  }

  /** Sets the limit of memory until the next {@link restore}. */
  allow(bytes: number): void {
    this.memory.words[(this.#arena + limitAt) >> 2] = this.#arena + arenaHeaderBytes + bytes;
  }

  /** The index of the running C function in the table of functions. */
  runningFunction(state: LuaStatePointer): number {
    const value = this.wordAt(this.wordAt(state + stateOffsets.call) + calledValueAt);
    return this.wordAt(this.wordAt(value) + nativeFunctionAt);
  }

  /** The memory as bytes. Valid until Lua allocates again. */
  get bytes(): LuaMemory['bytes'] {
    return this.memory.bytes;
  }

  /** The word at an address. */
  wordAt(address: number): number {
    return this.memory.words[address >> 2] as number;
  }

  /** Memory in use by Lua, in bytes. */
  get heapBytes(): number {
    return this.wordAt(this.#arena) - this.#arena;
  }

  /** Collects garbage first, so that short runs need no collection. */
  save(): MemoryImage {
    this.api.lua_gc(this.state, garbage.collect, 0);
    const { bytes } = this;
    return {
      credit: this.wordAt(creditAddress),
      staticData: Uint8Array.prototype.slice.call(bytes, firstVariable, this.#staticEnd),
      heap: Uint8Array.prototype.slice.call(bytes, this.#heapStart, this.wordAt(this.#arena)),
    };
  }

  restore({ credit, staticData, heap }: MemoryImage): void {
    this.#isPaused = false;
    const usedUpTo = this.wordAt(this.#arena);
    const heapEnd = this.#heapStart + heap.length;
    // The image may come from a machine whose memory had grown.
    this.memory.growTo(heapEnd);
    const { bytes, words } = this.memory;
    words[loopCreditAddress >> 2] = creditBytes;
    words[creditAddress >> 2] = credit;
    bytes.set(staticData, firstVariable);
    bytes.set(heap, this.#heapStart);
    // Blocks are multiples of 8 bytes.
    if (usedUpTo > heapEnd) words.fill(0, heapEnd >> 2, usedUpTo >> 2);
    this.api.stackRestore(this.#stackTop);
  }

  /** Whether `lua_pcall` or {@link resume} returned in the middle of the run. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /**
   * Pauses the run, if only Lua functions are on the call stack. Call it in `onInterval`. Then
   * `lua_pcall` returns, as if a hook had called `lua_yield`.
   *
   * @param state the one that `onInterval` got: coroutines cannot pause the run
   */
  pause(state: LuaStatePointer): boolean {
    const { bytes } = this;
    if (state !== this.state || !this.#canPause) return false;
    this.#errorHandler = this.wordAt(state + stateOffsets.errorHandler);
    bytes[state + stateOffsets.status] = yielded;
    this.#isPaused = true;
    return true;
  }

  /** Has `onInterval` called with the next instruction, if the run can pause there. */
  hastenReport(): void {
    if (this.#canPause) this.bytes.writeInt32LE(1, this.state + stateOffsets.hookIn);
  }

  get #canPause(): boolean {
    // The one call is that of the host.
    return this.nativeCalls(this.state) === 1;
  }

  /** The number of nested calls that take room on V8's stack. Lua allows 200. */
  nativeCalls(state: LuaStatePointer): number {
    return this.bytes.readUInt16LE(state + stateOffsets.nativeCalls);
  }

  /** Continues a paused run. Returns the same as its `lua_pcall`. */
  resume(): number {
    const { state } = this;
    this.#isPaused = false;
    // `lua_pcall` has removed it.
    this.bytes.writeInt32LE(this.#errorHandler, state + stateOffsets.errorHandler);
    const status = this.api.lua_resume(state, 0);
    return this.#isPaused ? 0 : status;
  }

  /** Ends a paused run, which leaves its call stack to look at. */
  stop(): void {
    const { state, bytes } = this;
    this.#isPaused = false;
    // Lua finds the line by the next instruction, and a paused run repeats the last one.
    const next = this.wordAt(state + stateOffsets.savedInstruction) + instructionBytes;
    bytes.writeInt32LE(next, state + stateOffsets.savedInstruction);
    this.api.lua_checkstack(state, 20);
  }

  /**
   * Pushes one of the functions given to the constructor, with values from the top of the stack.
   */
  pushFunction(state: LuaStatePointer, host: HostFunction, upvalues = 0): void {
    const index = this.#functions.indexOf(host);
    if (index === -1)
      throw new Error('a host function must be known to the machine from the start');
    this.api.lua_pushcclosure(state, this.#firstFunction + index, upvalues);
  }

  /** Pushes a byte string. */
  pushText(state: LuaStatePointer, text: string): void {
    const address = this.#roomFor(state, text.length);
    this.memory.writeText(address, text);
    this.#pushFrom(state, address, text.length);
  }

  /** Pushes a part of a string of Lua. Old logs need it to cost the same work as `pushText`. */
  pushSubstring(state: LuaStatePointer, address: number, length: number): void {
    if (length >= longTextBytes) return this.pushText(state, this.textAt(address, length));
    this.pushBytes(state, this.memory.data, address, length);
  }

  /** Works like {@link pushText}, for the same work. */
  pushBytes(state: LuaStatePointer, source: DataView, from: number, length: number): void {
    const address = this.#roomFor(state, length);
    copyBytes(source, from, this.memory.data, address, length);
    this.#pushFrom(state, address, length);
  }

  /** Pushes one string with the bytes of all blocks. */
  pushBlocks(state: LuaStatePointer, blocks: readonly Uint8Array[]): void {
    const length = blocks.reduce((sum, block) => sum + block.length, 0);
    const address = this.#roomFor(state, length);
    let at = address;
    for (const block of blocks) {
      this.bytes.set(block, at);
      at += block.length;
    }
    this.#pushFrom(state, address, length);
  }

  #roomFor(state: LuaStatePointer, length: number): number {
    return length <= scratchBytes ? this.#scratch : this.api.lua_newuserdata(state, length);
  }

  #pushFrom(state: LuaStatePointer, address: number, length: number): void {
    this.api.lua_pushlstring(state, address, length);
    if (address !== this.#scratch) this.api.lua_remove(state, -2);
  }

  /**
   * The byte string of a string or number; null for other types. A number becomes a string in
   * place.
   */
  text(state: LuaStatePointer, index: number): string | null {
    const address = this.api.lua_tolstring(state, index, this.#word);
    if (address === 0) return null;
    return this.textAt(address, this.wordAt(this.#word));
  }

  /** Address and length of a string or number; see {@link lengthOfLast}. 0 for other types. */
  addressOf(state: LuaStatePointer, index: number): number {
    return this.api.lua_tolstring(state, index, this.#word);
  }

  /** The length of the string that {@link addressOf} returned last. */
  get lengthOfLast(): number {
    return this.wordAt(this.#word);
  }

  textAt(address: number, length: number): string {
    if (length >= longTextBytes) this.#onRounds(length / 2);
    return this.memory.textAt(address, length);
  }

  /** Copies a text with a terminating zero into the scratch buffer and returns its address. */
  scratchText(text: string): number {
    if (text.length >= scratchBytes) throw new Error('the text is too long for the scratch buffer');
    this.memory.writeText(this.#scratch, text);
    this.bytes[this.#scratch + text.length] = 0;
    return this.#scratch;
  }

  /**
   * Sets a field of the table at the top of the stack to the value above it, and pops the value.
   */
  setField(state: LuaStatePointer, name: string): void {
    this.pushText(state, name);
    this.api.lua_insert(state, -2);
    this.api.lua_rawset(state, -3);
  }

  /** Pushes a field of the table at `index` without metamethods. */
  getField(state: LuaStatePointer, index: number, name: string): void {
    this.pushText(state, name);
    this.api.lua_rawget(state, index < 0 && index > -1000 ? index - 1 : index);
  }

  /** Raises an error with the position of the Lua code that called the running function. */
  raise(state: LuaStatePointer, message: string): never {
    this.api.luaL_where(state, 1);
    this.pushText(state, message);
    this.api.lua_concat(state, 2);
    this.api.lua_error(state);
    throw new Error('lua_error returned');
  }

  /** Raises an error whose message has no position. */
  raiseWithoutPlace(state: LuaStatePointer, message: string): never {
    this.pushText(state, message);
    this.api.lua_error(state);
    throw new Error('lua_error returned');
  }

  isReadOnly(state: LuaStatePointer, index: number): boolean {
    const marks = this.bytes[this.api.lua_topointer(state, index) + markedAt] as number;
    return (marks & readOnlyMark) !== 0;
  }

  /** Whether each write to the table at `index` raises an error, also one of the host. */
  setReadOnly(state: LuaStatePointer, index: number, isReadOnly: boolean): void {
    const at = this.api.lua_topointer(state, index) + markedAt;
    const others = (this.bytes[at] as number) & ~readOnlyMark;
    this.bytes[at] = isReadOnly ? others | readOnlyMark : others;
  }

  /** Works like {@link setField}, for a table at `index` that is read-only. */
  setProtectedField(state: LuaStatePointer, index: number, name: string): void {
    const { api } = this;
    this.setReadOnly(state, index, false);
    api.lua_pushvalue(state, index);
    api.lua_insert(state, -2);
    this.setField(state, name);
    this.setReadOnly(state, -1, true);
    api.lua_settop(state, -2);
  }

  isString(state: LuaStatePointer, index: number): boolean {
    return this.api.lua_type(state, index) === luaType.string;
  }
}

/** Other nodes have the memory, so this one must not let the script see an error. */
function cannotGrow(): never {
  throw new Error('the system has no memory left for a script');
}
