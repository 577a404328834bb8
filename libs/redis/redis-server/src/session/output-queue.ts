import type { Socket } from 'node:net';
import { DirectWrites } from './direct-writes.ts';

/** Maximum size passed to the socket at a time. This part is copied. */
const windowBytes = 1024 * 1024;

/**
 * The output that a connection has not yet accepted, as byte strings. Large replies are the stored
 * values themselves and need no additional memory here; only the next part for the socket is
 * copied. So a hundred unread replies with the same value of a hundred megabytes use its memory
 * only once.
 */
export class OutputQueue {
  readonly #socket: Socket;
  readonly #direct: DirectWrites;
  #parts: string[] = [];
  /** How much of the first part was passed to the socket. */
  #offset = 0;
  #queuedBytes = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#direct = new DirectWrites(socket);
  }

  /** Everything that the client has not received. */
  get bytes(): number {
    return this.#queuedBytes + this.#socket.writableLength + this.#direct.pendingBytes;
  }

  get isEmpty(): boolean {
    return this.#queuedBytes === 0;
  }

  /** Appends output, and passes on what the socket accepts now. */
  write(output: string | readonly string[]): void {
    const isSmall = typeof output === 'string' && output.length <= windowBytes;
    if (isSmall && this.#queuedBytes === 0) {
      const waiting = this.#socket.writableLength;
      if (waiting === 0 && this.#direct.write(output)) return;
      if (waiting < windowBytes) {
        this.#socket.write(output, 'latin1');
        return;
      }
    }
    const parts = typeof output === 'string' ? [output] : output;
    for (const part of parts) {
      this.#parts.push(part);
      this.#queuedBytes += part.length;
    }
    this.pump();
  }

  /** As `write`, usually without a copy. */
  writeBytes(bytes: Buffer): void {
    if (this.isEmpty) this.#socket.write(bytes);
    else this.write(bytes.toString('latin1'));
  }

  /** Passes on what the socket accepts now. Call it when the socket's buffer is empty. */
  pump(): void {
    while (this.#queuedBytes > 0 && this.#socket.writableLength < windowBytes) {
      const part = this.#parts[0] as string;
      const end = Math.min(part.length, this.#offset + windowBytes);
      this.#socket.write(part.slice(this.#offset, end), 'latin1');
      this.#queuedBytes -= end - this.#offset;
      this.#offset = end;
      if (end < part.length) continue;
      this.#parts.shift();
      this.#offset = 0;
    }
  }

  /** Drops what was not passed on. */
  discard(): void {
    this.#parts = [];
    this.#offset = this.#queuedBytes = 0;
  }
}
