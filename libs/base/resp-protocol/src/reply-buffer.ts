/** Two methods of Buffer that its types omit. They cost half as much as `write` and `toString`. */
interface Latin1Buffer extends Buffer {
  latin1Write(text: string, offset: number): number;
  latin1Slice(start: number, end: number): string;
}

const bufferBytesMin = 1024;
const pooledBufferBytesMax = 2 * 1024 * 1024;
/** The pool holds the pipelines of a few dozen busy clients, or short replies for thousands. */
const poolBytesMax = 8 * 1024 * 1024;
/** A buffer that was mostly empty so many times in a row leaves its place to smaller ones. */
const sparseUsesMax = 1024;

/** The memory in which an encoder collects output. It has old bytes of any connection. */
export class ReplyBuffer {
  readonly bytes: Latin1Buffer;
  readonly view: DataView;
  readonly capacity: number;
  sparseUses = 0;

  constructor(capacity: number) {
    this.bytes = Buffer.allocUnsafeSlow(capacity) as Latin1Buffer;
    this.view = new DataView(this.bytes.buffer, this.bytes.byteOffset, capacity);
    this.capacity = capacity;
  }
}

/** What an encoder holds while it has no output. */
export const noBuffer = new ReplyBuffer(0);

/**
 * The buffers that no encoder uses, because allocating one for each reply starts major
 * collections. Each grows to the size of the usual output, so a steady load copies nothing twice.
 */
export class ReplyBufferPool {
  /** The capacity of all idle buffers. */
  bytes = 0;
  private readonly idle: ReplyBuffer[] = [];

  /** Replaces a buffer with one of at least this capacity, and keeps its first `used` bytes. */
  grow(buffer: ReplyBuffer, used: number, capacity: number): ReplyBuffer {
    const reused = buffer === noBuffer ? this.idle.pop() : undefined;
    if (reused !== undefined) {
      this.bytes -= reused.capacity;
      if (reused.capacity >= capacity) return reused;
    }
    const spare = capacity > pooledBufferBytesMax ? 0 : capacity >> 1;
    const larger = new ReplyBuffer(Math.max(bufferBytesMin, capacity + spare));
    buffer.bytes.copy(larger.bytes, 0, 0, used);
    return larger;
  }

  /** Nothing may refer to the buffer afterwards. */
  release(buffer: ReplyBuffer, used: number): void {
    const { capacity } = buffer;
    const isSparse = capacity > bufferBytesMin && used < capacity >> 3;
    buffer.sparseUses = isSparse ? buffer.sparseUses + 1 : 0;
    if (buffer.sparseUses > sparseUsesMax || capacity > pooledBufferBytesMax) return;
    if (this.bytes + capacity > poolBytesMax) return;
    this.bytes += capacity;
    this.idle.push(buffer);
  }
}
