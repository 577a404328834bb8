import { writeText } from './byte-strings.ts';
import type { Latin1Buffer } from './byte-strings.ts';

/** The owner of a workspace that lies in the memory of a store. */
export interface Lender {
  /** Makes room for this many bytes, and keeps as many as fit. The workspace may move. */
  resize(length: number): void;
  /** The size or the peaks of the collection may have changed. */
  commit(): void;
  /** The collection is about to lose its packed form, so the store must keep it as an object. */
  release(): void;
}

const noBytes = Buffer.alloc(0) as Latin1Buffer;
const noView: DataView = new DataView(noBytes.buffer);

/** Up to this length, a loop moves bytes faster than two calls into Node.js. */
const loopBytesMax = 512;

/** The memory in which packed elements are read and changed: the bytes from `from` to `to`. */
export class Workspace {
  bytes = noBytes;
  view = noView;
  from = 0;
  to = 0;
  /**
   * The distance from `from` to the element that was found last. The next search starts there,
   * because commands read an element before they change it, and name fields in their stored order.
   */
  finger = 0;
  isWritable = true;
  /** Without a lender, `bytes` must have room for any growth. */
  readonly lender: Lender | null;
  /** The same bytes, from {@link fill} until a change. It saves a copy after mere reads. */
  private text: string | null = null;

  constructor(lender: Lender | null) {
    this.lender = lender;
  }

  get length(): number {
    return this.to - this.from;
  }

  place(bytes: Latin1Buffer, view: DataView, from: number, length: number): void {
    this.bytes = bytes;
    this.view = view;
    this.from = from;
    this.to = from + length;
  }

  /** Replaces all bytes of a workspace without a lender. */
  fill(text: string): this {
    writeText(this.bytes, this.from, text);
    this.to = this.from + text.length;
    this.finger = 0;
    this.text = text;
    return this;
  }

  toText(): string {
    return this.text ?? this.bytes.latin1Slice(this.from, this.to);
  }

  checkWritable(): void {
    if (!this.isWritable) throw new Error('a collection was borrowed only for reading');
  }

  /** Lets go of the memory. */
  clear(): void {
    this.place(noBytes, noView, 0, 0);
  }

  /**
   * Replaces a range with room for `length` bytes, and returns the offset of that room. All other
   * offsets, `bytes` and `view` are outdated afterwards. Each change must include a splice.
   */
  splice(start: number, end: number, length: number): number {
    const head = start - this.from;
    const tail = this.to - end;
    const former = end - start;
    this.text = null;
    if (head < this.finger) this.finger = 0;
    if (length === former) return start;
    if (length > former) this.resize(head + length + tail);
    this.move(this.from + head + former, this.from + head + length, tail);
    if (length < former) this.resize(head + length + tail);
    return this.from + head;
  }

  /** Works like `copyWithin`, which may move shared memory byte by byte. */
  move(source: number, target: number, length: number): void {
    const { bytes, view } = this;
    if (length > loopBytesMax) {
      bytes.latin1Write(bytes.latin1Slice(source, source + length), target);
    } else if (target < source) {
      let i = 0;
      for (; i + 4 <= length; i += 4)
        view.setInt32(target + i, view.getInt32(source + i, true), true);
      for (; i < length; i++) bytes[target + i] = bytes[source + i] as number;
    } else {
      let i = length - 4;
      for (; i >= 0; i -= 4) view.setInt32(target + i, view.getInt32(source + i, true), true);
      for (i += 3; i >= 0; i--) bytes[target + i] = bytes[source + i] as number;
    }
  }

  private resize(length: number): void {
    this.lender?.resize(length);
    this.to = this.from + length;
  }
}
