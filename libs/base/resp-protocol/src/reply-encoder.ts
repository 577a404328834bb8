import { byteString, byteStringOfView } from './byte-string.ts';
import { copyBytes } from './copy-bytes.ts';
import { decimalLength, writeDecimal } from './decimal.ts';
import { noBuffer, ReplyBufferPool } from './reply-buffer.ts';
import type { ReplyBuffer } from './reply-buffer.ts';
import { writeLineEnd, writeNumberLine, writeText } from './reply-bytes.ts';
import type { ReplySink } from './reply-sink.ts';

// These four decide when a limit is checked, and Kiwi's log has results that depend on that.

/** Output of this length becomes a chunk. Node.js keeps such a string outside the heap. */
const chunkBytesMin = 1024 * 1024;
/** Values of at least this length become chunks themselves, so that they are not copied. */
const largeValueBytes = 256 * 1024;
/** Under a {@link ReplyLimit}, large values stay on the heap only while this little is pending. */
const sharedBytesMax = 4 * 1024 * 1024;
/** A larger value always stays as it is, because a copy would take too much. */
const copiedBytesMax = 64 * 1024 * 1024;

/** Room for a type, a length, a safe integer and two line ends. */
const framingBytes = 32;

const star = 0x2a;
const dollar = 0x24;
const colon = 0x3a;
const comma = 0x2c;
const percent = 0x25;
const tilde = 0x7e;
const greaterThan = 0x3e;

const pool = new ReplyBufferPool();

/** Watches the growth of the pending output. */
export interface ReplyLimit {
  /** Called about once per mebibyte, with the length before that. It may throw or rewind. */
  check(length: number): void;
  /** While it is true, the heap has room, and large values stay there as without a limit. */
  readonly allowsSharing?: boolean;
}

/** Takes output straight from the encoder's buffer, as a non-blocking socket does. */
export interface ReplyOutlet {
  /**
   * Returns how many of the first `length` bytes it has taken. It must not keep the buffer, which
   * holds the replies of other connections after the call.
   */
  tryWrite(bytes: Buffer, length: number): number;
}

/**
 * Collects the replies of one connection, to be written to the socket once per turn:
 * `socket.write(reply.take(), 'latin1')`. It borrows a pooled buffer while it has output.
 *
 * `mark` and `rewind` drop the output of a command that threw. Marks are plain numbers, can be
 * nested, and cost nothing.
 */
export class ReplyEncoder implements ReplySink {
  protocol: 2 | 3 = 2;
  /**
   * With a limit, all long output moves out of the JavaScript heap. Otherwise it shares the memory
   * of large values, which saves nothing if those have come from disk.
   */
  limit: ReplyLimit | null = null;

  // Plain private fields, because they are written several times per command.
  private buffer = noBuffer;
  private used = 0;
  /** The output before that of the buffer, the oldest first, and its total length. */
  private chunks: string[] = [];
  private chunkBytes = 0;

  /** The memory of the idle buffers that all encoders of the process share, up to 8 MiB. */
  static get pooledBytes(): number {
    return pool.bytes;
  }

  /** Number of pending bytes. */
  get length(): number {
    return this.chunkBytes + this.used;
  }

  /**
   * The current end of the output. Pass it to `rewind` to drop everything written since. Invalid
   * after `take` or `discard`.
   */
  mark(): number {
    return this.chunkBytes + this.used;
  }

  rewind(mark: number): void {
    // An outdated mark must not expose what the buffer has held before.
    if (mark >= this.length) return;
    if (mark === 0) return this.discard();
    if (mark >= this.chunkBytes) return void (this.used = mark - this.chunkBytes);
    let chunk = '';
    while (mark < this.chunkBytes) {
      chunk = this.chunks.pop() as string;
      this.chunkBytes -= chunk.length;
    }
    const kept = chunk.slice(0, mark - this.chunkBytes);
    this.used = 0;
    this.used = writeText(this.reserve(kept.length), 0, kept);
  }

  /**
   * Returns and removes all pending output: one byte string (latin1), or a list of them when it is
   * large. `''` when nothing is pending.
   *
   * @param outlet is offered the output first, unless that is large. Only the rest is returned.
   */
  take(outlet: ReplyOutlet | null = null): string | readonly string[] {
    const { buffer, used, chunks } = this;
    const isOffered = outlet !== null && chunks.length === 0 && used > 0;
    const sent = isOffered ? outlet.tryWrite(buffer.bytes, used) : 0;
    const text = sent === used ? '' : byteString(buffer.bytes, sent, used);
    this.discard();
    if (chunks.length === 0) return text;
    if (text !== '') chunks.push(text);
    return chunks;
  }

  /** Drops all pending output. */
  discard(): void {
    this.releaseBuffer();
    if (this.chunks.length > 0) this.chunks = [];
    this.chunkBytes = 0;
  }

  /** Appends replies encoded elsewhere, such as a pushed message for many connections. */
  raw(encoded: string): void {
    if (encoded !== '') this.advance(writeText(this.reserve(encoded.length), this.used, encoded));
  }

  ok(): void {
    this.raw('+OK\r\n');
  }

  simple(text: string): void {
    this.line('+', text);
  }

  error(line: string): void {
    this.line('-', line.replace(/[\r\n]/g, ' '));
  }

  integer(value: number | bigint): void {
    if (Number.isSafeInteger(value)) this.numberLine(colon, value as number);
    else this.line(':', String(value));
  }

  bulk(value: string): void {
    const { length } = value;
    if (length >= largeValueBytes) return this.largeBulk(value);
    const buffer = this.reserve(length);
    this.endLine(writeText(buffer, writeNumberLine(buffer.view, this.used, dollar, length), value));
  }

  bulkBytes(source: DataView, from: number, to: number): void {
    const length = to - from;
    if (length >= largeValueBytes) return this.largeBulk(byteStringOfView(source, from, to));
    const { view } = this.reserve(length);
    const at = writeNumberLine(view, this.used, dollar, length);
    copyBytes(source, from, view, at, length);
    this.endLine(at + length);
  }

  bulkInteger(value: number): void {
    const { view } = this.reserve(0);
    const at = writeNumberLine(view, this.used, dollar, decimalLength(value));
    this.endLine(writeDecimal(view, at, value));
  }

  bulkOrNull(value: string | null | undefined): void {
    if (value === null || value === undefined) this.null();
    else this.bulk(value);
  }

  null(): void {
    this.raw(this.protocol === 3 ? '_\r\n' : '$-1\r\n');
  }

  nullArray(): void {
    this.raw(this.protocol === 3 ? '_\r\n' : '*-1\r\n');
  }

  array(length: number): void {
    this.numberLine(star, length);
  }

  map(entries: number): void {
    if (this.protocol === 3) this.numberLine(percent, entries);
    else this.array(entries * 2);
  }

  set(length: number): void {
    if (this.protocol === 3) this.numberLine(tilde, length);
    else this.array(length);
  }

  push(length: number): void {
    if (this.protocol === 3) this.numberLine(greaterThan, length);
    else this.array(length);
  }

  double(text: string): void {
    if (this.protocol === 3) this.line(',', text);
    else this.bulk(text);
  }

  integerDouble(value: number): void {
    if (this.protocol === 3) this.numberLine(comma, value);
    else this.bulkInteger(value);
  }

  boolean(value: boolean): void {
    if (this.protocol === 3) this.raw(value ? '#t\r\n' : '#f\r\n');
    else this.integer(value ? 1 : 0);
  }

  bigNumber(decimal: string): void {
    if (this.protocol === 3) this.line('(', decimal);
    else this.bulk(decimal);
  }

  verbatim(format: string, text: string): void {
    if (this.protocol === 2) return this.bulk(text);
    // Two pieces, because format and text together could exceed the maximum length of a string.
    this.raw('=' + (text.length + 4) + '\r\n' + format + ':');
    this.value(text);
  }

  /** Makes room for this many bytes and their framing. */
  private reserve(bytes: number): ReplyBuffer {
    const capacity = this.used + bytes + framingBytes;
    if (capacity > this.buffer.capacity) this.buffer = pool.grow(this.buffer, this.used, capacity);
    return this.buffer;
  }

  private advance(end: number): void {
    this.used = end;
    if (end >= chunkBytesMin) this.spill();
  }

  private endLine(at: number): void {
    this.advance(writeLineEnd(this.buffer.view, at));
  }

  private line(type: string, text: string): void {
    const buffer = this.reserve(text.length);
    this.endLine(writeText(buffer, writeText(buffer, this.used, type), text));
  }

  private numberLine(type: number, value: number): void {
    this.advance(writeNumberLine(this.reserve(0).view, this.used, type, value));
  }

  private largeBulk(value: string): void {
    this.numberLine(dollar, value.length);
    this.value(value);
  }

  private value(value: string): void {
    const isCopied =
      this.limit !== null &&
      this.limit.allowsSharing !== true &&
      this.chunkBytes > sharedBytesMax &&
      value.length <= copiedBytesMax;
    if (isCopied || value.length < largeValueBytes) return this.line('', value);
    this.spill();
    this.chunks.push(value);
    this.chunkBytes += value.length;
    this.raw('\r\n');
  }

  private spill(): void {
    this.limit?.check(this.chunkBytes);
    if (this.used === 0) return;
    this.chunks.push(this.buffer.bytes.latin1Slice(0, this.used));
    this.chunkBytes += this.used;
    this.releaseBuffer();
  }

  private releaseBuffer(): void {
    if (this.buffer === noBuffer) return;
    pool.release(this.buffer, this.used);
    this.buffer = noBuffer;
    this.used = 0;
  }
}
