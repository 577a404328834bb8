import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaContext } from '../runtime/lua-context.ts';
import { refuse } from './library-arguments.ts';

/** Short pieces are joined into one block at this length, so that they need little memory. */
const blockBytes = 16 * 1024;
const bytesPerUnit = 4;

/** What a script's library functions may hold outside of Lua's memory, all together. */
const heldBytesMax = 128 * 1024 * 1024;

/** The result of a library function, which is paid for and limited while it grows. */
export class TextBuilder {
  readonly #context: LuaContext;
  readonly #state: LuaStatePointer;
  readonly #blocks: Buffer[] = [];
  #blocked = 0;
  #tail = '';

  constructor(context: LuaContext, state: LuaStatePointer) {
    this.#context = context;
    this.#state = state;
  }

  get length(): number {
    return this.#blocked + this.#tail.length;
  }

  add(piece: string, suffix = ''): void {
    const bytes = this.#tail.length + piece.length + suffix.length;
    if (bytes < blockBytes) this.#tail += piece + suffix;
    else this.#endBlock([this.#tail, piece, suffix], bytes);
  }

  /** Adds a text in which each byte that has an entry in `escapes` is replaced by it. */
  addEscaped(text: string, escapes: readonly (string | undefined)[]): void {
    this.#context.surcharge(text.length / 2);
    let from = 0;
    for (let at = 0; at < text.length; at++) {
      const escape = escapes[text.charCodeAt(at)];
      if (escape === undefined) continue;
      this.#context.surcharge(4);
      this.add(text.slice(from, at), escape);
      from = at + 1;
    }
    this.add(text.slice(from));
  }

  /**
   * Runs code of the script, which may build further texts meanwhile.
   * @param otherBytes what the caller holds beside this text
   */
  whileHeld(otherBytes: number, run: () => void): void {
    const context = this.#context;
    const before = context.heldBytes;
    this.#requireRoom(this.length + otherBytes);
    context.heldBytes += this.length + otherBytes;
    try {
      run();
    } finally {
      context.heldBytes = before;
    }
  }

  /** Pushes the text as a string of Lua. */
  push(): void {
    const { machine } = this.#context;
    if (this.#blocked === 0) machine.pushText(this.#state, this.#tail);
    else machine.pushBlocks(this.#state, [...this.#blocks, Buffer.from(this.#tail, 'latin1')]);
  }

  /** Joining the pieces as strings would copy a long one onto the heap. */
  #endBlock(pieces: readonly string[], bytes: number): void {
    this.#context.surcharge(bytes / bytesPerUnit);
    this.#requireRoom(this.#blocked + bytes);
    const block = Buffer.allocUnsafe(bytes);
    let at = 0;
    for (const piece of pieces) at += block.write(piece, at, 'latin1');
    this.#blocks.push(block);
    this.#blocked += bytes;
    this.#tail = '';
  }

  #requireRoom(bytes: number): void {
    const context = this.#context;
    if (context.heldBytes + bytes > heldBytesMax) refuse(context, this.#state, 'not enough memory');
  }
}

/** A table for {@link TextBuilder.addEscaped}. */
export function escapesOf(
  escapeOf: (character: string, code: number) => string | undefined,
): readonly (string | undefined)[] {
  return Array.from({ length: 256 }, (_, code) => escapeOf(String.fromCharCode(code), code));
}
