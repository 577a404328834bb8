// Messages from one thread to another, in shared memory.

const capacity = 1024 * 1024;
/** A message has an id, a kind, a length, and up to this many bytes. */
export const messageBytesMax = 256 * 1024;
const headerBytes = 8;
const moreTurnsMax = 8;
const noBytes = Buffer.alloc(0);
/** A message of this kind fills the end of the ring. */
const padding = 0;
/** Each position has a cache line of its own. They count bytes, and wrap around as int32. */
const written = 0;
const read = 16;
const positionBytes = 128;

/** TypeScript declares it only for ES2024. */
const { waitAsync } = Atomics as unknown as {
  waitAsync(array: Int32Array, index: number, value: number): { value: Promise<string> | string };
};

export const createRing = () => new SharedArrayBuffer(capacity + positionBytes);

const sizeOf = (length: number) => (headerBytes + length + 7) & ~7;

class RingEnd {
  protected readonly bytes: Buffer;
  protected readonly words: Int32Array;
  protected readonly positions: Int32Array;
  protected position: number;

  constructor(ring: SharedArrayBuffer) {
    this.bytes = Buffer.from(ring, 0, capacity);
    this.words = new Int32Array(ring, 0, capacity / 4);
    this.positions = new Int32Array(ring, capacity);
    // The other thread may have written already, but nothing has been read.
    this.position = Atomics.load(this.positions, read);
  }

  protected publish(index: number): void {
    Atomics.store(this.positions, index, this.position);
    Atomics.notify(this.positions, index);
  }

  /** The thread sleeps until the other one moves its position away from this value. */
  protected whenMoved(index: number, from: number, task: () => void): void {
    const { value } = waitAsync(this.positions, index, from);
    if (typeof value === 'string') setImmediate(task);
    else void value.then(task);
  }
}

export class RingWriter extends RingEnd {
  /** The messages that have found no room yet. */
  #overflow: (readonly [kind: number, id: number, bytes: Buffer])[] = [];
  /** A position that the reader is known to have reached. */
  #read = this.position;
  #isPublishing = false;

  get isFull(): boolean {
    return this.#overflow.length > 0;
  }

  /** Copies the bytes. Whoever sends much must stop while the ring is full. */
  send(kind: number, id: number, bytes: Buffer = noBytes, length = bytes.length): void {
    if (!this.isFull && this.#put(kind, id, bytes, length)) return;
    if (!this.isFull) this.whenMoved(read, this.#read, this.#sendOverflow);
    this.#overflow.push([kind, id, Buffer.from(bytes.subarray(0, length))]);
  }

  readonly #sendOverflow = (): void => {
    const left = this.#overflow.findIndex(
      ([kind, id, all]) => !this.#put(kind, id, all, all.length),
    );
    this.#overflow = left < 0 ? [] : this.#overflow.slice(left);
    if (left >= 0) this.whenMoved(read, this.#read, this.#sendOverflow);
  };

  #put(kind: number, id: number, bytes: Buffer, length: number): boolean {
    const size = sizeOf(length);
    const restBytes = capacity - (this.position & (capacity - 1));
    const neededBytes = size <= restBytes ? size : restBytes + size;
    if (((this.position - this.#read) | 0) + neededBytes > capacity) {
      this.#read = Atomics.load(this.positions, read);
      if (((this.position - this.#read) | 0) + neededBytes > capacity) return false;
    }
    if (size > restBytes) this.#append(padding, 0, restBytes - headerBytes);
    bytes.copy(this.bytes, this.#append(kind, id, length), 0, length);
    if (!this.#isPublishing) setImmediate(this.#publish, 0, this.position);
    return (this.#isPublishing = true);
  }

  /** Writes a header, and returns where the message's bytes belong. */
  #append(kind: number, id: number, length: number): number {
    const start = this.position & (capacity - 1);
    this.words[start / 4] = id;
    this.words[start / 4 + 1] = (kind << 24) | length;
    this.position = (this.position + sizeOf(length)) | 0;
    return start + headerBytes;
  }

  /** Waits another turn while more messages join, because a turn is cheaper than a wake-up. */
  readonly #publish = (turns: number, positionBefore: number): void => {
    if (this.position !== positionBefore && turns < moreTurnsMax)
      return void setImmediate(this.#publish, turns + 1, this.position);
    this.#isPublishing = false;
    this.publish(written);
  };
}

/** The bytes change after the call. */
type Receiver = (kind: number, id: number, bytes: Buffer) => void;

export class RingReader extends RingEnd {
  readonly #receive: Receiver;
  #isStopped = false;

  constructor(ring: SharedArrayBuffer, receive: Receiver) {
    super(ring);
    this.#receive = receive;
    this.whenMoved(written, this.position, this.#readAll);
  }

  /** Releases the wait, which would keep the ring in memory for good. */
  stop(): void {
    this.#isStopped = true;
    Atomics.notify(this.positions, written);
  }

  readonly #readAll = (): void => {
    if (this.#isStopped) return;
    for (const end = Atomics.load(this.positions, written); this.position !== end;) {
      const start = (this.position & (capacity - 1)) + headerBytes;
      const word = this.words[start / 4 - 1] as number;
      const kind = word >>> 24;
      const length = word & 0xffffff;
      const bytes = length === 0 ? noBytes : this.bytes.subarray(start, start + length);
      if (kind !== padding) this.#receive(kind, this.words[start / 4 - 2] as number, bytes);
      this.position = (this.position + sizeOf(length)) | 0;
    }
    this.publish(read);
    this.whenMoved(written, this.position, this.#readAll);
  };
}
