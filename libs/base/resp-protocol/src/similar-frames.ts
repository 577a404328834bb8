const dollar = 0x24;
const carriageReturn = 0x0d;
const lineFeed = 0x0a;
const zero = 0x30;

/** What the commands after a model command must have in common with it, besides name and count. */
export interface Similarity {
  /** A longer frame is not similar. */
  readonly bytesMax: number;
  /** The arguments from this index on must be the same as the model's. */
  readonly optionsFrom: number;
}

/**
 * Finds the ends and the first arguments of commands that are similar to a model, without decoding
 * them. It accepts only frames that `RequestParser` would read in the same way.
 */
export class SimilarFrames {
  /** The first argument of the frame that `endOfNext` has accepted last. */
  keyStart = 0;
  keyEnd = 0;
  private bytes: Buffer = Buffer.alloc(0);
  private modelStart = 0;
  private headBytes = 0;
  private variableArgs = 0;
  private optionsStart = 0;
  private optionBytes = 0;
  private bytesMax = 0;

  /** The model is a valid frame with `argCount` arguments, at least two. */
  begin(bytes: Buffer, start: number, end: number, argCount: number, likeness: Similarity): void {
    this.bytes = bytes;
    this.modelStart = start;
    this.bytesMax = likeness.bytesMax;
    this.variableArgs = Math.min(argCount, likeness.optionsFrom) - 1;
    let at = start;
    while (bytes[at] !== carriageReturn) at++;
    at = bytes[at + 1] === lineFeed ? this.skipArgument(at + 2, end) : -1;
    this.headBytes = at - start;
    for (let i = 0; i < this.variableArgs && at >= 0; i++) at = this.skipArgument(at, end);
    this.optionsStart = at;
    this.optionBytes = end - at;
    if (at < 0) this.bytesMax = 0;
  }

  /** The end of the frame at `start`, or -1 if it is not similar or not complete before `end`. */
  endOfNext(start: number, end: number): number {
    const limit = Math.min(end, start + this.bytesMax);
    if (this.bytesMax === 0 || !this.repeats(this.modelStart, start, this.headBytes, limit))
      return -1;
    let at = this.skipArgument(start + this.headBytes, limit);
    const { keyStart } = this;
    this.keyEnd = at - 2;
    for (let i = 1; i < this.variableArgs && at >= 0; i++) at = this.skipArgument(at, limit);
    this.keyStart = keyStart;
    if (at < 0 || !this.repeats(this.optionsStart, at, this.optionBytes, limit)) return -1;
    return at + this.optionBytes;
  }

  private repeats(model: number, at: number, length: number, end: number): boolean {
    const { bytes } = this;
    if (at + length > end) return false;
    for (let i = 0; i < length; i++) if (bytes[at + i] !== bytes[model + i]) return false;
    return true;
  }

  /** Returns the position after the argument, or -1. Leaves its start in `keyStart`. */
  private skipArgument(start: number, end: number): number {
    const { bytes } = this;
    if (start + 4 > end || bytes[start] !== dollar || bytes[start + 1] === zero) return -1;
    let length = 0;
    let at = start + 1;
    for (; at < end && length < end; at++) {
      const digit = (bytes[at] as number) - zero;
      if (digit < 0 || digit > 9) break;
      length = length * 10 + digit;
    }
    if (length === 0 || bytes[at] !== carriageReturn || at + length + 4 > end) return -1;
    this.keyStart = at + 2;
    return at + length + 4;
  }
}
