import { writeSync } from 'node:fs';
import type { Duplex } from 'node:stream';

type Socket = Duplex & { tryWrite?(bytes: Buffer, length: number): number };

/** Other runtimes imitate a socket's handle, and its number may then name another file. */
const hasDescriptors = !('bun' in process.versions || 'deno' in process.versions);

/**
 * Writes to a socket's file descriptor, without its stream. The system has copied what it accepts
 * when the call returns, so the caller can reuse its buffer at once.
 */
export class DirectWrites {
  /** Whether a write has found that the other side has closed the connection. */
  isRefused = false;
  readonly #socket: Socket;
  /** It is negative with TLS, on Windows, and for a stream that is no socket of the system. */
  readonly #descriptor: number;

  constructor(socket: Socket) {
    const { _handle: handle } = socket as { _handle?: { fd?: number } | null };
    this.#socket = socket;
    this.#descriptor = hasDescriptors && !('encrypted' in socket) ? (handle?.fd ?? -1) : -1;
  }

  /** Whether the system has taken all output so far, and more can follow it directly. */
  get isReady(): boolean {
    const socket = this.#socket;
    if (this.#descriptor < 0 && socket.tryWrite === undefined) return false;
    // The descriptor of a destroyed socket may already belong to another client.
    return socket.writable && socket.writableLength === 0;
  }

  /** Returns how many bytes the system has accepted. The rest must go through the stream. */
  write(bytes: Buffer, length: number): number {
    if (!this.isReady) return 0;
    try {
      return (
        this.#socket.tryWrite?.(bytes, length) ?? writeSync(this.#descriptor, bytes, 0, length)
      );
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      this.isRefused = code === 'EPIPE' || code === 'ECONNRESET';
      // The stream waits if the system's buffer is full, and meets and handles any other error.
      return 0;
    }
  }
}
