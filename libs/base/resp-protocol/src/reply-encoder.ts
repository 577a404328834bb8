import type { ReplySink } from './reply-sink.ts';

/** Text above this length becomes a separate chunk. Far below V8's limit of 2^29 - 24. */
const chunkCharactersMax = 1024 * 1024;
/**
 * Values of at least this length become chunks themselves, so that they are not copied into a
 * larger string first.
 */
const largeValueCharacters = 256 * 1024;

/** Under a {@link ReplyLimit}, large values stay on the heap only while this little is pending. */
const sharedCharactersMax = 4 * 1024 * 1024;
/** A larger value always stays as it is, because a copy would take too much. */
const copiedCharactersMax = 64 * 1024 * 1024;

/** A shorter value takes more memory as a piece of a text than as a copy. */
const sharedValueCharactersMin = 128;

/** The output is joined again only after it has grown by this factor, so the work stays linear. */
const compactingGrowth = 9 / 8;

/** Watches the growth of the pending output. */
export interface ReplyLimit {
  /** Called about once per mebibyte, with the length before that. It may throw or rewind. */
  check(length: number): void;
  /** While it is true, the heap has room, and the output stays there as without a limit. */
  readonly allowsSharing?: boolean;
}

const bulkHeaders = Array.from({ length: 1024 }, (_, length) => `$${length}\r\n`);
const arrayHeaders = Array.from({ length: 256 }, (_, length) => `*${length}\r\n`);
const integers = Array.from({ length: 1024 }, (_, value) => `:${value}\r\n`);

/**
 * Collects the replies of one connection as a byte string (latin1), to be written to the socket
 * once per turn: `socket.write(text, 'latin1')`.
 *
 * `mark` and `rewind` drop the output of a command that threw. Marks are plain numbers, can be
 * nested, and cost nothing.
 */
export class ReplyEncoder implements ReplySink {
  protocol: 2 | 3 = 2;
  /**
   * With a limit, all long output moves out of the JavaScript heap. Otherwise it shares the memory
   * of long values, which saves nothing if those have come from disk.
   */
  limit: ReplyLimit | null = null;

  // Plain private fields, because they are written several times per command.
  private text = '';
  /** Full chunks before `text`, the oldest first, and their total length. */
  private chunks: string[] = [];
  private chunkCharacters = 0;
  /** `text` at the last mark, so that rewinding to this mark needs no slicing. */
  private markedText = '';
  private markedLength = 0;
  /** About how much of `text` is in values that are worth sharing. */
  private sharedCharacters = 0;
  /** The length of `text` at the last `compact`. */
  private flatCharacters = 0;

  /** Number of pending bytes. */
  get length(): number {
    return this.chunkCharacters + this.text.length;
  }

  /**
   * The current end of the output. Pass it to `rewind` to drop everything written since. Invalid
   * after `take` or `discard`.
   */
  mark(): number {
    this.markedText = this.text;
    this.markedLength = this.chunkCharacters + this.text.length;
    return this.markedLength;
  }

  rewind(mark: number): void {
    if (mark === this.length) return;
    while (mark < this.chunkCharacters) {
      this.text = this.chunks.pop() as string;
      this.chunkCharacters -= this.text.length;
      this.markedLength = -1;
    }
    if (mark === this.markedLength) {
      this.text = this.markedText;
    } else {
      this.text = this.text.substring(0, mark - this.chunkCharacters);
      this.markedLength = -1;
    }
  }

  /**
   * Returns and removes all pending output: one string, or a list of strings when it is large. `''`
   * when nothing is pending.
   */
  take(): string | readonly string[] {
    const { text, chunks } = this;
    this.discard();
    if (chunks.length === 0) return text;
    if (text !== '') chunks.push(text);
    return chunks;
  }

  /** Drops all pending output. */
  discard(): void {
    this.text = this.markedText = '';
    this.markedLength = this.sharedCharacters = this.flatCharacters = 0;
    if (this.chunks.length > 0) this.chunks = [];
    this.chunkCharacters = 0;
  }

  /** Joins the pieces of the output, which can take ten times the memory of their bytes. */
  compact(): void {
    if (this.text.length <= this.flatCharacters * compactingGrowth) return;
    this.text = Buffer.from(this.text, 'latin1').toString('latin1');
    this.flatCharacters = this.text.length;
    this.markedText = '';
    this.markedLength = -1;
  }

  /** Appends replies encoded elsewhere, such as a pushed message for many connections. */
  raw(encoded: string): void {
    this.text += encoded;
    if (this.text.length >= chunkCharactersMax) this.spill();
  }

  ok(): void {
    this.raw('+OK\r\n');
  }

  simple(text: string): void {
    this.raw('+' + text + '\r\n');
  }

  error(line: string): void {
    this.raw('-' + line.replace(/[\r\n]/g, ' ') + '\r\n');
  }

  integer(value: number | bigint): void {
    const common = typeof value === 'number' && value >= 0 && value < integers.length;
    this.raw(common ? (integers[value] as string) : ':' + value + '\r\n');
  }

  bulk(value: string): void {
    const { length } = value;
    if (length >= sharedValueCharactersMin) {
      if (length >= largeValueCharacters) return this.largeBulk(value);
      this.sharedCharacters += length;
    }
    const header = length < bulkHeaders.length ? bulkHeaders[length] : '$' + length + '\r\n';
    this.raw(header + value + '\r\n');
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
    const common = length < arrayHeaders.length;
    this.raw(common ? (arrayHeaders[length] as string) : '*' + length + '\r\n');
  }

  map(entries: number): void {
    if (this.protocol === 3) this.raw('%' + entries + '\r\n');
    else this.array(entries * 2);
  }

  set(length: number): void {
    if (this.protocol === 3) this.raw('~' + length + '\r\n');
    else this.array(length);
  }

  push(length: number): void {
    if (this.protocol === 3) this.raw('>' + length + '\r\n');
    else this.array(length);
  }

  double(text: string): void {
    if (this.protocol === 3) this.raw(',' + text + '\r\n');
    else this.bulk(text);
  }

  boolean(value: boolean): void {
    if (this.protocol === 3) this.raw(value ? '#t\r\n' : '#f\r\n');
    else this.integer(value ? 1 : 0);
  }

  bigNumber(decimal: string): void {
    if (this.protocol === 3) this.raw('(' + decimal + '\r\n');
    else this.bulk(decimal);
  }

  verbatim(format: string, text: string): void {
    if (this.protocol === 2) return this.bulk(text);
    // Two pieces, because format and text together could exceed the maximum length of a string.
    this.raw('=' + (text.length + 4) + '\r\n' + format + ':');
    this.value(text);
  }

  private get isCopying(): boolean {
    return this.limit !== null && this.limit.allowsSharing !== true;
  }

  private largeBulk(value: string): void {
    this.raw('$' + value.length + '\r\n');
    this.value(value);
  }

  private value(value: string): void {
    const isCopied =
      this.isCopying &&
      this.chunkCharacters > sharedCharactersMax &&
      value.length <= copiedCharactersMax;
    if (isCopied || value.length < largeValueCharacters) return this.raw(value + '\r\n');
    this.spill();
    this.chunks.push(value);
    this.chunkCharacters += value.length;
    this.raw('\r\n');
  }

  private spill(): void {
    this.limit?.check(this.chunkCharacters);
    const { text } = this;
    if (text === '') return;
    // Node.js keeps a string of this length outside the heap if it comes from a buffer.
    const isCopied = this.isCopying || this.sharedCharacters < text.length / 2;
    const isMoved = isCopied && text.length >= chunkCharactersMax;
    this.sharedCharacters = this.flatCharacters = 0;
    this.chunks.push(isMoved ? Buffer.from(text, 'latin1').toString('latin1') : text);
    this.chunkCharacters += this.text.length;
    this.text = '';
  }
}
