import { CommandNameCache } from '@kiwi/resp-protocol';
import { EntryFormatError } from './batch-header.ts';

const star = 0x2a;
const dollar = 0x24;
const carriageReturn = 0x0d;
const zero = 0x30;

/** Counts and lengths in log entries have fewer digits than this. */
const digitsMax = 10;
/** How many arguments of a command are read if they are needed, each up to this length. */
export const readArgumentsMax = 5;
export const readBytesMax = 64;

const noBytes = Buffer.alloc(0);
const commandNames = new CommandNameCache();

export interface FrameVisitor {
  /** Whether `command` needs the arguments after this name. */
  needsArguments(name: string): boolean;
  /**
   * A command was found.
   * @param args the name, and the beginnings of the next few arguments if they are needed
   * @param argumentCount with the name
   * @param end where the command ends in the bytes that were fed last
   * @returns the number of raw bytes that follow the command
   */
  command(args: readonly string[], argumentCount: number, end: number): number;
}

/**
 * Finds the commands in RESP frames and skips their arguments. This takes a fraction of the time of
 * parsing them. The frames may arrive in pieces.
 */
export class FrameScanner {
  readonly #visitor: FrameVisitor;
  /** Bytes of the next piece that belong to the current argument. */
  #skipped = 0;
  /** An incomplete line or name at the end of the last piece. */
  #rest: Buffer = noBytes;
  #args: string[] = [];
  #argumentCount = 0;
  #argumentsLeft = 0;
  /** How many arguments of the current command are read. */
  #readCount = 1;

  constructor(visitor: FrameVisitor) {
    this.#visitor = visitor;
  }

  /** Whether the last command has arrived completely. */
  get isBetweenCommands(): boolean {
    return this.#argumentsLeft === 0 && this.#skipped === 0 && this.#rest.length === 0;
  }

  clone(): FrameScanner {
    const copy = new FrameScanner(this.#visitor);
    copy.#skipped = this.#skipped;
    copy.#rest = this.#rest;
    copy.#args = [...this.#args];
    copy.#argumentCount = this.#argumentCount;
    copy.#argumentsLeft = this.#argumentsLeft;
    copy.#readCount = this.#readCount;
    return copy;
  }

  /** @throws EntryFormatError when the bytes are no frames, and what the visitor throws */
  feed(piece: Buffer): void {
    const visitor = this.#visitor;
    const bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece]);
    const { length } = bytes;
    // Local variables, because every command of other nodes passes through this loop.
    let at = this.#skipped;
    let args = this.#args;
    let argumentCount = this.#argumentCount;
    let left = this.#argumentsLeft;
    let readCount = this.#readCount;
    let isComplete = true;
    while (at < length) {
      const first = at + 1;
      let lineEnd = first;
      let value = 0;
      while (lineEnd < length && lineEnd - first < digitsMax) {
        const digit = (bytes[lineEnd] as number) - zero;
        if (digit < 0 || digit > 9) break;
        value = value * 10 + digit;
        lineEnd++;
      }
      const begin = lineEnd + 2;
      if (begin > length && lineEnd - first < digitsMax) {
        isComplete = false;
        break;
      }
      const isCount = left === 0;
      const isLine = lineEnd > first && bytes[lineEnd] === carriageReturn;
      if (!isLine || bytes[at] !== (isCount ? star : dollar) || (isCount && value === 0)) {
        throw new EntryFormatError('log entry holds bytes that are no command');
      }
      if (isCount) {
        left = argumentCount = value;
        args = [];
        readCount = 1;
        at = begin;
        continue;
      }
      if (args.length < readCount) {
        const end = begin + Math.min(value, readBytesMax);
        if (end > length) {
          isComplete = false;
          break;
        }
        const text = commandNames.name(bytes, begin, end);
        if (args.length === 0 && visitor.needsArguments(text)) readCount = readArgumentsMax;
        args.push(text);
      }
      at = begin + value + 2;
      if (--left === 0) at += visitor.command(args, argumentCount, at);
    }
    this.#rest = isComplete ? noBytes : Buffer.from(bytes.subarray(at));
    this.#skipped = isComplete ? at - length : 0;
    this.#args = args;
    this.#argumentCount = argumentCount;
    this.#argumentsLeft = left;
    this.#readCount = readCount;
  }
}
