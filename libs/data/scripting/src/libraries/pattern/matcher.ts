import type { LuaMemory } from '../../lua/lua-memory.ts';
import { PatternError } from './compile-pattern.ts';
import type { CompiledPattern, PatternItem } from './compile-pattern.ts';

const capturesMax = 32;
/** Work to try one item of a pattern at one place. */
const unitsPerStep = 3;
/** Quantifiers and captures in one pattern. Each is a level of recursion. */
const depthMax = 200;

const openCapture = -1;
const positionCapture = -2;

export interface Capture {
  start: number;
  /** Its length, or {@link positionCapture}. */
  length: number;
}

/**
 * Matches a compiled pattern against bytes in memory. Every step costs work, because a pattern with
 * several quantifiers can take exponential time.
 */
export class Matcher {
  readonly captures: Capture[] = [];
  readonly #memory: LuaMemory;
  #bytes: Uint8Array;
  readonly #start: number;
  readonly #end: number;
  readonly #items: readonly PatternItem[];
  readonly #charge: (units: number) => void;

  constructor(
    memory: LuaMemory,
    start: number,
    end: number,
    pattern: CompiledPattern,
    charge: (units: number) => void,
  ) {
    this.#memory = memory;
    this.#bytes = memory.bytes;
    this.#start = start;
    this.#end = end;
    this.#items = pattern.items;
    this.#charge = charge;
  }

  /** The end of a match that begins at `at`; -1 without one. */
  matchAt(at: number): number {
    // The memory may have grown since the last match, which leaves an empty view.
    if (this.#bytes.length === 0) this.#bytes = this.#memory.bytes;
    if (this.captures.length > 0) this.captures.length = 0;
    return this.#match(at, 0, 0);
  }

  #match(from: number, firstItem: number, depth: number): number {
    if (depth > depthMax) throw new PatternError('pattern too complex');
    let at = from;
    for (let index = firstItem; index < this.#items.length; index++) {
      const item = this.#items[index] as PatternItem;
      this.#charge(unitsPerStep);
      switch (item.kind) {
        case 'bytes': {
          if (item.repeat !== '') return this.#repeat(item, at, index + 1, depth + 1);
          if (!this.#holds(item.set, at)) return -1;
          at++;
          break;
        }
        case 'open': {
          if (this.captures.length >= capturesMax) throw new PatternError('too many captures');
          const length = item.isPosition ? positionCapture : openCapture;
          this.captures.push({ start: at, length });
          const end = this.#match(at, index + 1, depth + 1);
          if (end === -1) this.captures.pop();
          return end;
        }
        case 'close': {
          const capture = this.captures.findLast(({ length }) => length === openCapture);
          if (capture === undefined) throw new PatternError('invalid pattern capture');
          capture.length = at - capture.start;
          const end = this.#match(at, index + 1, depth + 1);
          if (end === -1) capture.length = openCapture;
          return end;
        }
        case 'back': {
          at = this.#matchCapture(item.capture, at);
          if (at === -1) return -1;
          break;
        }
        case 'balance': {
          at = this.#matchBalance(item.open, item.close, at);
          if (at === -1) return -1;
          break;
        }
        case 'frontier': {
          const before = at === this.#start ? 0 : (this.#bytes[at - 1] as number);
          const after = at === this.#end ? 0 : (this.#bytes[at] as number);
          if (item.set[before] === 1 || item.set[after] === 0) return -1;
          break;
        }
        case 'end':
          if (at !== this.#end) return -1;
          break;
        case 'fault':
          throw new PatternError(item.text);
      }
    }
    return at;
  }

  #holds(set: Uint8Array, at: number): boolean {
    return at < this.#end && set[this.#bytes[at] as number] === 1;
  }

  #repeat(
    { set, repeat }: Extract<PatternItem, { kind: 'bytes' }>,
    from: number,
    next: number,
    depth: number,
  ): number {
    if (repeat === '-') {
      for (let at = from; ; at++) {
        const end = this.#match(at, next, depth);
        if (end !== -1) return end;
        if (!this.#holds(set, at)) return -1;
      }
    }
    const least = repeat === '+' ? from + 1 : from;
    const most = repeat === '?' ? from + 1 : Infinity;
    let at = from;
    while (at < most && this.#holds(set, at)) at++;
    this.#charge((at - from) / 8);
    for (; at >= least; at--) {
      const end = this.#match(at, next, depth);
      if (end !== -1) return end;
    }
    return -1;
  }

  #matchCapture(number: number, at: number): number {
    const capture = this.captures[number - 1];
    if (capture === undefined || capture.length === openCapture) {
      throw new PatternError('invalid capture index');
    }
    if (isPosition(capture)) return -1;
    const { length } = capture;
    this.#charge(length / 8);
    if (at + length > this.#end) return -1;
    for (let i = 0; i < length; i++) {
      if (this.#bytes[capture.start + i] !== this.#bytes[at + i]) return -1;
    }
    return at + length;
  }

  #matchBalance(open: number, close: number, from: number): number {
    if (from >= this.#end || this.#bytes[from] !== open) return -1;
    let level = 1;
    for (let at = from + 1; at < this.#end; at++) {
      const byte = this.#bytes[at];
      if (byte === close) {
        if (--level === 0) {
          this.#charge((at - from) / 8);
          return at + 1;
        }
      } else if (byte === open) level++;
    }
    this.#charge((this.#end - from) / 8);
    return -1;
  }
}

/** Whether a capture is a position, as `()` makes it. */
export function isPosition({ length }: Capture): boolean {
  return length === positionCapture;
}

export function isUnfinished({ length }: Capture): boolean {
  return length === openCapture;
}
