import type { Duplex } from 'node:stream';
import { SystemWrites } from './system-writes.ts';
import type { WritableHandle, WriteRequest } from './system-writes.ts';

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
