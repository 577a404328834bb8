import { byteString } from '@kiwi/resp-protocol';
import type { WasmMemory } from '@kiwi/wasm';

/** Buffer's own methods, which its types do not mention. */
type Latin1Buffer = Buffer & {
  latin1Slice(start: number, end: number): string;
  latin1Write(text: string, offset: number, length: number): number;
};

/** Below this length, a loop is faster than a call of Buffer's method. */
const longTextBytes = 32;
const pageBytes = 65_536;

/** The memory of a WebAssembly instance as bytes and numbers, and the byte strings in it. */
export class LuaMemory {
  readonly #memory: WasmMemory;
  #bytes: Latin1Buffer = noBytes;
  #words = new Int32Array();
  #doubles = new Float64Array();
  #data = new DataView<ArrayBufferLike>(noBytes.buffer);

  constructor(memory: WasmMemory) {
    this.#memory = memory;
  }

  // Views are empty after the memory has grown.

  /** Valid until Lua allocates again. */
  get bytes(): Latin1Buffer {
    if (this.#bytes.length === 0) this.#view();
    return this.#bytes;
  }

  /** The memory in units of 4 bytes. Valid until Lua allocates again. */
  get words(): Int32Array {
    if (this.#words.length === 0) this.#view();
    return this.#words;
  }

  /** The memory in units of 8 bytes. Valid until Lua allocates again. */
  get doubles(): Float64Array {
    if (this.#doubles.length === 0) this.#view();
    return this.#doubles;
  }

  /** Valid until Lua allocates again. */
  get data(): DataView {
    if (this.#words.length === 0) this.#view();
    return this.#data;
  }

  #view(): void {
    const { buffer } = this.#memory;
    this.#bytes = Buffer.from(buffer) as Latin1Buffer;
    this.#words = new Int32Array(buffer);
    this.#doubles = new Float64Array(buffer);
    this.#data = new DataView(buffer);
  }

  growTo(end: number): void {
    const missing = end - this.bytes.length;
    if (missing > 0) this.#memory.grow(Math.ceil(missing / pageBytes));
  }

  writeText(address: number, text: string): void {
    const { bytes } = this;
    const { length } = text;
    if (length >= longTextBytes) bytes.latin1Write(text, address, length);
    else for (let i = 0; i < length; i++) bytes[address + i] = text.charCodeAt(i);
  }

  textAt(address: number, length: number): string {
    return byteString(this.bytes, address, address + length);
  }

  /** The text of a C string. */
  cString(address: number): string {
    const { bytes } = this;
    return bytes.latin1Slice(address, bytes.indexOf(0, address));
  }
}

const noBytes = Buffer.alloc(0) as Latin1Buffer;

/**
 * The memory of a Lua machine at one moment: its credit, its static variables, and its heap up to
 * the last byte in use. The C stack in between is empty whenever an image is taken.
 */
export interface MemoryImage {
  readonly credit: number;
  readonly staticData: Uint8Array;
  readonly heap: Uint8Array;
}

export function imageBytes({ staticData, heap }: MemoryImage): number {
  return staticData.length + heap.length;
}
