import { byteString } from './byte-string.ts';
import { CommandNameCache } from './command-name-cache.ts';
import { parseDecimal } from './decimal.ts';
import { splitInlineArguments } from './inline-arguments.ts';
import { ProtocolError } from './protocol-error.ts';
import { defaultRequestLimits } from './request-limits.ts';
import type { RequestLimits } from './request-limits.ts';
import { SimilarFrames } from './similar-frames.ts';
import type { Similarity } from './similar-frames.ts';

const star = 0x2a;
const dollar = 0x24;
const carriageReturn = 0x0d;
const lineFeed = 0x0a;
const zero = 0x30;

/**
 * The line is not complete yet. This cannot be a length, because every negative count becomes -1.
 */
const pending = -2;
/** Numbers of up to nine digits stay far below 2^31 and are read in one simple loop. */
const fastDigitsMax = 9;
/**
 * Up to this number of arguments, the array is allocated at its full length. Above it, announcing
 * many arguments must not cost memory.
 */
const presizedArgsMax = 1024;
/** The rest of a split command is copied from the next chunk in steps of at least this size. */
const joinBytesMin = 256;

/** Shared by all connections, because they use the same few names. */
const commandNames = new CommandNameCache();

const similarFrames = new SimilarFrames();

/** The text of a frame keeps up to this much of its pipeline in memory. */
const textAheadBytes = 2 * 1024;

const noBytes = Buffer.alloc(0);

/**
 * Incremental parser of client requests: RESP arrays of bulk strings, and inline commands, as
 * redis-server 7.0 reads them. The result, including errors, does not depend on how the bytes are
 * split into chunks.
 *
 * Commands are parsed in place in the chunk. Only a command that is split by the end of a chunk is
 * copied to a separate buffer. Its missing bytes are copied from the next chunk, and parsing
 * continues in that chunk:
 *
 *     chunk n    [ command | command | comm ]
 *     join buffer                  [ comm | and ]           `buffer` for the split command
 *     chunk n+1                           [ and | command | ... ]  `rest`, then `buffer`
 *
 * The parser never overwrites bytes that it has returned in `frame`.
 *
 * @example
 * const parser = new RequestParser();
 * socket.on('data', (chunk) => {
 *   parser.feed(chunk);
 *   for (let args = parser.next(); args !== null; args = parser.next()) run(args);
 * });
 */
export class RequestParser {
  /** While false, the limits for unauthenticated clients apply. */
  authenticated = true;
  /**
   * Holds the raw bytes of the last command from `frameStart` to `frameEnd`. Valid until the next
   * `feed()`. Empty after null.
   */
  frame: Buffer = noBytes;
  frameStart = 0;
  frameEnd = 0;
  /** Whether the last command was inline. Its frame is then a text line instead of RESP. */
  inline = false;

  // Plain private fields: this is the hottest code of the server, and they are as fast as public
  // ones everywhere.
  private readonly limits: RequestLimits;
  private fault: ProtocolError | null = null;
  /**
   * A chunk or the join buffer. Bytes [start, end) belong to commands not yet returned; `at` is the
   * cursor.
   */
  private buffer: Buffer = noBytes;
  private start = 0;
  private at = 0;
  private end = 0;
  private joined = false;
  /**
   * The newest chunk while a split command is read from the join buffer. Bytes before `restAt` have
   * been copied there.
   */
  private rest: Buffer | null = null;
  private restAt = 0;
  /**
   * The current command: its arguments so far, their expected number, and the length of the one at
   * the cursor (or `pending`).
   */
  private args: string[] | null = null;
  private argIndex = 0;
  private argCount = 0;
  private bulkLength = pending;
  /** What `frameText` has converted last. */
  private converted: { bytes: Buffer; start: number; text: string } | null = null;

  constructor(limits: Partial<RequestLimits> = {}) {
    // A spread would give the limits of each parser another shape, and V8 reads many shapes slowly.
    this.limits = Object.assign({}, defaultRequestLimits, limits);
  }

  /**
   * Number of bytes held and not yet returned as a command. Compare it with the limit of the query
   * buffer.
   */
  get buffered(): number {
    return this.end - this.start + (this.rest === null ? 0 : this.rest.length - this.restAt);
  }

  /** Estimated memory of the arguments that have been read from an unfinished command. */
  get unfinishedBytes(): number {
    return this.args === null ? 0 : this.at - this.start + 24 * this.argIndex;
  }

  /**
   * Size of the memory that holds the `buffered` bytes: less than twice as much, or a few hundred
   * bytes.
   */
  get bufferedCapacity(): number {
    return this.buffer.length + (this.rest === null ? 0 : this.rest.length);
  }

  /**
   * Adds the next bytes from the client. The chunk must not be changed afterwards. Ignored after an
   * error. The type is that of a socket's `data` event, but a string throws a `TypeError`, because
   * decoding may have changed its bytes.
   */
  feed(chunk: Buffer | string): void {
    if (typeof chunk === 'string') {
      throw new TypeError('RequestParser.feed needs a Buffer, so set no encoding on the socket.');
    }
    if (this.fault !== null || chunk.length === 0) return;
    if (this.rest !== null) this.pull(this.rest.length);
    if (this.start === this.end) {
      this.buffer = chunk;
      this.start = this.at = 0;
      this.end = chunk.length;
      this.joined = false;
      return;
    }
    if (!this.joined) this.join(0, 0);
    this.rest = chunk;
    this.restAt = 0;
  }

  /**
   * As `feed`, if all bytes belong to the argument that is currently being read. They are copied
   * after its earlier bytes, so the chunk may be changed afterwards. Returns false if nothing was
   * copied.
   */
  absorb(chunk: Buffer): boolean {
    if (this.fault !== null || !this.joined || this.rest !== null) return false;
    if (this.missing() < chunk.length) return false;
    if (this.end + chunk.length > this.buffer.length) this.join(chunk.length, this.missing());
    chunk.copy(this.buffer, this.end);
    this.end += chunk.length;
    return true;
  }

  /**
   * The arguments of the next command as byte strings, beginning with its name. Null when more
   * bytes are needed. Empty lines and empty arrays are skipped.
   * @throws ProtocolError when the client violated the protocol, and again at each further call
   */
  next(): string[] | null {
    if (this.fault !== null) throw this.fault;
    for (;;) {
      const args = this.args === null ? this.readCommand() : this.readArguments(this.args);
      if (args !== null) return args;
      if (this.rest === null) break;
      this.pull(Math.max(this.missing(), this.end - this.start, joinBytesMin));
    }
    this.frame = noBytes;
    this.converted = null;
    if (this.start === this.end) {
      this.buffer = noBytes;
      this.start = this.at = this.end = 0;
    } else if (!this.joined || this.start > 0) {
      // Copied at once, so that a waiting client keeps neither a complete chunk nor the buffer of a
      // large command alive.
      this.join(0, this.missing());
    }
    return null;
  }

  /**
   * Makes the command that `next` has just returned the model for `nextSimilar`, until another
   * parser calls this. Returns false if no command can follow in the same buffer.
   */
  beginSimilar(argCount: number, similarity: Similarity): boolean {
    if (this.inline || this.frame !== this.buffer || this.frameEnd !== this.at) return false;
    similarFrames.begin(this.frame, this.frameStart, this.frameEnd, argCount, similarity);
    return true;
  }

  /**
   * Works like `next` for a command that is similar to the model, but returns only its first
   * argument. With null, nothing was read. A proxy needs no more to route a command.
   */
  nextSimilar(): string | null {
    const end = similarFrames.endOfNext(this.at, this.end);
    if (end < 0) return null;
    this.at = end;
    this.handOut(false);
    return byteString(this.buffer, similarFrames.keyStart, similarFrames.keyEnd);
  }

  /**
   * Removes and returns the bytes that are `buffered`, so that another parser can continue.
   * @param withFrame whether the command that `next` has just returned comes first
   */
  takeBuffered(withFrame: boolean): Buffer {
    const bytes = Buffer.concat([
      withFrame ? this.frame.subarray(this.frameStart, this.frameEnd) : noBytes,
      this.buffer.subarray(this.start, this.end),
      this.rest?.subarray(this.restAt) ?? noBytes,
    ]);
    this.clear();
    return bytes;
  }

  /** The last frame as a byte string, for proxies. One conversion serves many frames of a chunk. */
  frameText(): string {
    const { frame, frameStart, frameEnd } = this;
    let known = this.converted;
    if (
      known?.bytes !== frame ||
      frameStart < known.start ||
      frameEnd > known.start + known.text.length
    ) {
      const end = frame === this.buffer ? Math.min(this.end, frameEnd + textAheadBytes) : frameEnd;
      known = { bytes: frame, start: frameStart, text: byteString(frame, frameStart, end) };
      this.converted = known;
    }
    return known.text.slice(frameStart - known.start, frameEnd - known.start);
  }

  /** The cursor is at the first byte of a command, or after the last byte received. */
  private readCommand(): string[] | null {
    for (;;) {
      if (this.rest !== null && this.end - this.at <= this.restAt) this.resumeInRest(this.rest);
      this.start = this.at;
      if (this.at >= this.end) return null;
      if (this.buffer[this.at] !== star) {
        const args = this.readInline();
        if (args !== null && args.length === 0) continue;
        return args;
      }
      const count = this.readLength('too big mbulk count string', 'invalid multibulk length');
      if (count === pending) return null;
      if (count > this.limits.argsMax) this.fail('invalid multibulk length');
      if (!this.authenticated && count > this.limits.unauthenticatedArgsMax) {
        this.fail('unauthenticated multibulk length');
      }
      if (count <= 0) continue;
      this.argIndex = 0;
      this.argCount = count;
      const args = count <= presizedArgsMax ? new Array<string>(count) : [];
      if (this.authenticated) this.readShortArguments(args);
      if (this.readArguments(args) !== null) return args;
      // V8 must record each new object that an old one holds, so complete commands are not stored.
      this.args = args;
      return null;
    }
  }

  /**
   * Reads the first arguments of a command while they are complete, well-formed and below 1,000
   * bytes, which nearly all are. It keeps no state for a later chunk, and leaves every error to
   * `readArguments`.
   */
  private readShortArguments(args: string[]): void {
    const { buffer, argCount, limits } = this;
    const end = Math.min(this.end, this.start + limits.commandBytesMax) - 2;
    let { at } = this;
    let index = 0;
    for (; index < argCount && at + 4 < end && buffer[at] === dollar; index++) {
      let length = (buffer[at + 1] as number) - zero;
      if (length < 1 || length > 9) break;
      let lineEnd = at + 2;
      let byte = buffer[lineEnd] as number;
      for (; byte >= zero && byte <= zero + 9 && length < 100; byte = buffer[++lineEnd] as number) {
        length = length * 10 + byte - zero;
      }
      const from = lineEnd + 2;
      const to = from + length;
      if (byte !== carriageReturn || to > end || length > limits.bulkBytesMax) break;
      args[index] = argumentOf(buffer, from, to, index);
      at = to + 2;
    }
    this.at = at;
    this.argIndex = index;
  }

  /** The cursor is at the length or the bytes of argument `argIndex`. */
  private readArguments(args: string[]): string[] | null {
    const buffer = this.buffer;
    while (this.argIndex < this.argCount) {
      if (this.bulkLength === pending) {
        const length = this.readBulkLength();
        if (length === pending) return null;
        this.bulkLength = length;
      }
      const from = this.at;
      const to = from + this.bulkLength;
      if (to + 2 > this.end) return null;
      const index = this.argIndex++;
      args[index] = argumentOf(buffer, from, to, index);
      this.bulkLength = pending;
      // As in Redis, the two bytes after an argument are not checked.
      this.at = to + 2;
    }
    this.args = null;
    this.handOut(false);
    return args;
  }

  private readBulkLength(): number {
    if (this.at >= this.end) return pending;
    if (this.buffer[this.at] !== dollar) {
      if (this.lineEnd('too big bulk count string') === pending) return pending;
      this.fail(`expected '$', got '${String.fromCharCode(this.buffer[this.at] as number)}'`);
    }
    const length = this.readLength('too big bulk count string', 'invalid bulk length');
    if (length === pending) return pending;
    if (length < 0 || length > this.limits.bulkBytesMax) this.fail('invalid bulk length');
    if (!this.authenticated && length > this.limits.unauthenticatedBulkBytesMax) {
      this.fail('unauthenticated bulk length');
    }
    if (this.at - this.start + length + 2 > this.limits.commandBytesMax)
      this.fail('too big request');
    return length;
  }

  /**
   * Reads the number after the type byte at the cursor and moves the cursor past the line. Returns
   * -1 for all negative numbers, or `pending`.
   */
  private readLength(tooBig: string, invalid: string): number {
    const buffer = this.buffer;
    const first = this.at + 1;
    const stop = Math.min(this.end - 1, first + fastDigitsMax);
    let at = first;
    let length = 0;
    while (at < stop) {
      const digit = (buffer[at] as number) - zero;
      if (digit < 0 || digit > 9) break;
      length = length * 10 + digit;
      at++;
    }
    const usual = at > first && (buffer[first] !== zero || at === first + 1);
    if (usual && at + 1 < this.end && buffer[at] === carriageReturn) {
      this.at = at + 2;
      return length;
    }
    return this.readUnusualLength(tooBig, invalid);
  }

  private readUnusualLength(tooBig: string, invalid: string): number {
    const lineEnd = this.lineEnd(tooBig);
    if (lineEnd === pending) return pending;
    const length = parseDecimal(this.buffer, this.at + 1, lineEnd);
    if (Number.isNaN(length)) this.fail(invalid);
    this.at = lineEnd + 2;
    return length < 0 ? -1 : length;
  }

  /**
   * The end of the line at the cursor, if it is followed by one more byte, which is assumed to be
   * the line feed.
   */
  private lineEnd(tooBig: string): number {
    const lineBytesMax = this.limits.inlineBytesMax;
    const line = this.buffer.subarray(this.at, Math.min(this.end, this.at + lineBytesMax + 1));
    const length = line.indexOf(carriageReturn);
    if (length === -1 && line.length > lineBytesMax) this.fail(tooBig);
    return length === -1 || this.at + length + 1 >= this.end ? pending : this.at + length;
  }

  /**
   * The arguments of an inline command. Empty for an empty line, null while the line is not
   * complete.
   */
  private readInline(): string[] | null {
    const lineBytesMax = this.limits.inlineBytesMax;
    const line = this.buffer.subarray(this.at, Math.min(this.end, this.at + lineBytesMax + 1));
    const length = line.indexOf(lineFeed);
    // Binary data of another protocol. Like redis-server, it reads no further.
    if (line.subarray(0, length === -1 ? line.length : length).includes(0)) {
      this.fail('zero byte in inline request');
    }
    if (length === -1) {
      if (line.length > lineBytesMax) this.fail('too big inline request');
      return null;
    }
    const ending = length > 0 && line[length - 1] === carriageReturn ? 1 : 0;
    const args = splitInlineArguments(line, 0, length - ending);
    if (args === null) return this.fail('unbalanced quotes in request');
    this.at += length + 1;
    if (args.length > 0) this.handOut(true);
    return args;
  }

  private handOut(inline: boolean): void {
    this.frame = this.buffer;
    this.frameStart = this.start;
    this.frameEnd = this.at;
    this.inline = inline;
    this.start = this.at;
  }

  /** Number of missing bytes of the argument at the cursor, as far as its length is known. */
  private missing(): number {
    return this.bulkLength === pending ? 0 : this.at + this.bulkLength + 2 - this.end;
  }

  /**
   * The split command is complete. Continue in the chunk itself, at the first byte that does not
   * belong to the command.
   */
  private resumeInRest(rest: Buffer): void {
    this.at = this.restAt - (this.end - this.at);
    this.buffer = rest;
    this.end = rest.length;
    this.joined = false;
    this.rest = null;
  }

  /** Copies up to `bytes` more bytes from `rest` to the end of the join buffer. */
  private pull(bytes: number): void {
    const rest = this.rest as Buffer;
    const count = Math.min(bytes, rest.length - this.restAt);
    if (this.end + count > this.buffer.length) this.join(count, this.missing());
    rest.copy(this.buffer, this.end, this.restAt, this.restAt + count);
    this.end += count;
    this.restAt += count;
    if (this.restAt === rest.length) this.rest = null;
  }

  /**
   * Moves the held bytes to a new join buffer with room for `incoming` more. The buffer is as large
   * as the current argument needs, but at most twice as large as the received data, so that
   * announcing a length costs nothing.
   */
  private join(incoming: number, missing: number): void {
    const held = this.end - this.start;
    const arrived = held + incoming;
    const wanted = missing > 0 ? held + missing : Infinity;
    const capacity = Math.max(arrived, Math.min(wanted, 2 * arrived), joinBytesMin);
    const joined = Buffer.allocUnsafe(capacity);
    this.buffer.copy(joined, 0, this.start, this.end);
    this.buffer = joined;
    this.at -= this.start;
    this.end = held;
    this.start = 0;
    this.joined = true;
  }

  private fail(fault: string): never {
    this.fault = new ProtocolError(fault);
    this.clear();
    throw this.fault;
  }

  private clear(): void {
    this.args = this.rest = this.converted = null;
    this.buffer = this.frame = noBytes;
    this.start = this.at = this.end = 0;
    this.bulkLength = pending;
  }
}

function argumentOf(buffer: Buffer, from: number, to: number, index: number): string {
  return index === 0 ? commandNames.name(buffer, from, to) : byteString(buffer, from, to);
}
