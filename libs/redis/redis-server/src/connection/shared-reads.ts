import type { Duplex } from 'node:stream';

/** The maximum size of a read. Node.js uses 64 KiB; large values need fewer calls this way. */
const readBytesMax = 256 * 1024;

/** The buffer for reads of all sockets. Its content is copied before the next read. */
const readBuffer = Buffer.allocUnsafeSlow(readBytesMax);

/** Making a view takes longer than parsing a command, so those of short reads are kept. */
const shortViews = new Array<Buffer | undefined>(1024);

function viewOfRead(length: number): Buffer {
  if (length >= shortViews.length) return readBuffer.subarray(0, length);
  return (shortViews[length] ??= readBuffer.subarray(0, length));
}

/** Short copies share a buffer of this size, because making a buffer takes a microsecond. */
const poolBytes = 64 * 1024;
let pool = Buffer.alloc(0);
let pooled = 0;

/** Where a socket stores its option `onread`. */
interface ReadInternals {
  readonly buffer: symbol;
  readonly callback: symbol;
  readonly nextBuffer: symbol;
}

/** The symbols that the latest search has found. A search takes longer than a command. */
let known: ReadInternals | null = null;

interface ReadableHandle {
  useUserBuffer(buffer: Uint8Array): void;
}

/** Receives data from a socket. Lent bytes change after it returns. */
export type Receiver = (bytes: Buffer, isLent: boolean) => void;

/**
 * Reads a socket into one buffer that all connections share, and lends the bytes to `received`.
 * Otherwise each read would allocate 64 KiB, release most of it, and pass through the queue of a
 * stream. That takes half of the CPU time that Node.js needs for a small request.
 *
 * The option `onread` of `net.Socket` does the same, but Node.js offers it only for outgoing
 * connections. So it is set on the accepted socket in the way the constructor does it. If this
 * Node.js stores the option elsewhere, or if the stream is not a system socket, `data` events
 * deliver everything. They also deliver bytes that were read before and put back.
 */
export function receive(socket: Duplex, received: Receiver): void {
  socket.on('data', (chunk: Buffer) => received(chunk, false));
  sharesReads(socket, received);
}

/** Copies lent bytes. The pool of `Buffer.from` would hold only three reads of a pipeline. */
export function keptCopy(bytes: Buffer): Buffer {
  const { length } = bytes;
  if (length > poolBytes / 4) return Buffer.from(bytes);
  if (pooled + length > pool.length) {
    pool = Buffer.allocUnsafeSlow(poolBytes);
    pooled = 0;
  }
  pool.set(bytes, pooled);
  return pool.subarray(pooled, (pooled += length));
}

/** Returns whether the socket now uses the shared buffer. */
export function sharesReads(socket: Duplex, received: Receiver): boolean {
  const handle = (socket as { _handle?: Partial<ReadableHandle> | null })._handle;
  if (typeof handle?.useUserBuffer !== 'function') return false;
  const fields = socket as unknown as Record<symbol, unknown>;
  const internals = readInternals(fields);
  if (internals === null) return false;
  fields[internals.buffer] = readBuffer;
  // V8 allocates a function literal in the old generation if it is assigned to a property. From
  // there it would keep the whole session of a closed connection alive.
  const onRead = (bytes: number): void => {
    received(viewOfRead(bytes), true);
  };
  fields[internals.callback] = onRead;
  handle.useUserBuffer(readBuffer);
  return true;
}

/** Returns null when a socket without the option does not have the three expected empty fields. */
function readInternals(fields: Record<symbol, unknown>): ReadInternals | null {
  if (
    known !== null &&
    [known.buffer, known.callback, known.nextBuffer].every((symbol) => fields[symbol] === null)
  )
    return known;
  const [buffer, callback, nextBuffer] = ['kBuffer', 'kBufferCb', 'kBufferGen'].map((name) =>
    Object.getOwnPropertySymbols(fields).find(
      (symbol) => symbol.description === name && fields[symbol] === null,
    ),
  );
  if (buffer === undefined || callback === undefined || nextBuffer === undefined) return null;
  return (known = { buffer, callback, nextBuffer });
}
