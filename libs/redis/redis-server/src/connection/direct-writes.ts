import type { Duplex } from 'node:stream';

/** Node.js notifies it when a write that the system did not accept immediately has ended. */
export interface WriteRequest {
  handle: WritableHandle;
  oncomplete: (status: number) => void;
  /** The result of a write that ended before `oncomplete` was set. Not in every Node.js. */
  writeStatus?: number | null;
}

/** The part of a socket's internal handle that writes texts. */
export interface WritableHandle {
  writeLatin1String(request: WriteRequest | null, text: string): unknown;
  /** Bytes that were passed on and not yet accepted by the system. */
  readonly writeQueueSize: number;
}

/**
 * Passes a text to the system. Returns zero when the system accepted all of it, a negative error
 * number, or the request of a write that is still in progress.
 */
type SystemWrite = (handle: WritableHandle, text: string) => WriteRequest | number;

/**
 * Calls a socket's handle as the streams of this Node.js do. The call is not documented and differs
 * between releases, so it is learned by observing a write of a stream, instead of comparing
 * versions. If the call matches none of the known forms, direct writes are not used.
 */
export class SystemWrites {
  #write: SystemWrite | null = null;
  #isUnknown = true;

  /** Returns null if nothing was written, so that the text must go through the stream. */
  write(handle: WritableHandle, text: string): WriteRequest | number | null {
    if (this.#write !== null) return this.#write(handle, text);
    if (this.#isUnknown) this.#learnFrom(handle);
    return null;
  }

  /** Observes the next write of the handle's stream. */
  #learnFrom(handle: WritableHandle): void {
    if (typeof handle.writeQueueSize !== 'number') return;
    if (Object.hasOwn(handle, 'writeLatin1String')) return;
    const { writeLatin1String } = handle;
    handle.writeLatin1String = (...args) => {
      Reflect.deleteProperty(handle, 'writeLatin1String');
      const result = writeLatin1String.apply(handle, args);
      this.#write = writeLike(args, result);
      this.#isUnknown = false;
      return result;
    };
  }
}

function writeLike([request, text]: readonly unknown[], result: unknown): SystemWrite | null {
  if (typeof text !== 'string') return null;
  if (request === null && (typeof result === 'number' || isObject(result))) return writeForRequest;
  if (isObject(request) && typeof result === 'number') {
    return writeWithRequest(request.constructor as new () => WriteRequest);
  }
  return null;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Node.js creates the request itself, but only for a write that does not complete immediately. */
function writeForRequest(handle: WritableHandle, text: string): WriteRequest | number {
  return handle.writeLatin1String(null, text) as WriteRequest | number;
}

/**
 * Node.js expects a request with each write, but uses it only if the write does not complete
 * immediately. Nearly all do, so one request serves many writes.
 */
function writeWithRequest(Request: new () => WriteRequest): SystemWrite {
  let spare = new Request();
  return (handle, text) => {
    const status = handle.writeLatin1String(spare, text) as number;
    if (status !== 0 || handle.writeQueueSize === 0) return status;
    const used = spare;
    spare = new Request();
    return used;
  };
}

/**
 * Longer texts are written through the stream. Up to this length, Node.js copies a text to the
 * stack and tries to write it immediately.
 */
const textBytesMax = 16 * 1024;

/** All servers of a process share it, because it describes only their Node.js. */
const writesOfThisNode = new SystemWrites();

/**
 * Passes short texts directly to the system, without the stream's queue. The queue costs about a
 * microsecond per write, although nearly every write completes immediately. If Node.js or the
 * socket differs from what is expected, `write` returns false and does nothing.
 */
export class DirectWrites {
  readonly #socket: Duplex;
  readonly #writes: SystemWrites;
  /** TLS encrypts one write at a time, and only its stream knows when it is ready. */
  readonly #isEncrypted: boolean;
  #pendingBytes = 0;

  constructor(socket: Duplex, writes = writesOfThisNode) {
    this.#socket = socket;
    this.#writes = writes;
    this.#isEncrypted = 'encrypted' in socket;
  }

  /** Bytes that were passed to the system and not yet accepted. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /**
   * Returns false if nothing was written, so that the text must go through the stream. The stream's
   * queue must be empty.
   */
  write(text: string): boolean {
    if (text.length > textBytesMax || this.#pendingBytes > 0 || this.#isEncrypted) return false;
    const handle = handleOf(this.#socket);
    if (handle === null) return false;
    const outcome = this.#writes.write(handle, text);
    if (outcome === 0) return true;
    // After an error, the stream gets the same error and handles it.
    if (outcome === null || typeof outcome === 'number') return false;
    this.#await(outcome, handle);
    return true;
  }

  #await(request: WriteRequest, handle: WritableHandle): void {
    this.#pendingBytes = handle.writeQueueSize;
    request.handle = handle;
    request.oncomplete = (status) => {
      this.#pendingBytes = 0;
      if (status < 0) this.#socket.destroy();
    };
    if (typeof request.writeStatus === 'number') request.oncomplete(request.writeStatus);
  }
}

function handleOf(socket: Duplex): WritableHandle | null {
  const { _handle: handle } = socket as { _handle?: Partial<WritableHandle> | null };
  return typeof handle?.writeLatin1String === 'function' ? (handle as WritableHandle) : null;
}
