import { Queue } from '../queue.ts';

/** The memory of a buffer besides its bytes. */
const chunkOverheadBytes = 256;

/**
 * Input behind unread replies or a blocking command. Clients such as redis-py send a whole pipeline
 * before they read, so they would wait for ever if the node only stopped reading too.
 */
export class ReadAhead {
  /** It counts as unread output. */
  bytes = 0;
  readonly #chunks = new Queue<Buffer>();

  /** The input itself. */
  get length(): number {
    return this.bytes - this.#chunks.length * chunkOverheadBytes;
  }

  add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.bytes += chunk.length + chunkOverheadBytes;
  }

  take(): Buffer | null {
    if (this.#chunks.length === 0) return null;
    const chunk = this.#chunks.shift();
    this.bytes -= chunk.length + chunkOverheadBytes;
    return chunk;
  }
}
