import type { ReplyOutlet } from '@kiwi/resp-protocol';
import type { Connection } from '../connection/connection.ts';

/** The connection gets at most this much at a time, because that part is copied. */
const windowBytes = 1024 * 1024;

/**
 * The output that a connection has not yet accepted, as byte strings. Large replies are the stored
 * values themselves and need no additional memory here; only the next part for the connection is
 * copied. So a hundred unread replies with the same value of a hundred megabytes use its memory
 * only once.
 */
export class OutputQueue implements ReplyOutlet {
  private readonly connection: Connection;
  private parts: string[] = [];
  /** How much of the first part was passed to the connection. */
  private offset = 0;
  private queuedBytes = 0;
  /** The output since each `hold` that has not been released. */
  private held: string[][] = [];
  private heldBytes = 0;
  /** Every read asks for `bytes`, and a connection that was empty stays so until a write. */
  private isConnectionEmpty = false;

  constructor(connection: Connection) {
    this.connection = connection;
  }

  /** Everything that the client has not received. */
  get bytes(): number {
    const unsentBytes = this.isConnectionEmpty ? 0 : this.connection.unsentBytes;
    this.isConnectionEmpty = unsentBytes === 0;
    return this.queuedBytes + this.heldBytes + unsentBytes;
  }

  get isEmpty(): boolean {
    return this.queuedBytes === 0 && this.held.length === 0;
  }

  /** Output may pass the queue by while nothing waits in it. */
  tryWrite(bytes: Buffer, length: number): number {
    return this.isEmpty ? (this.connection.tryWrite?.(bytes, length) ?? 0) : 0;
  }

  /** Appends output, and passes on what the connection accepts now. */
  write(output: string | readonly string[]): void {
    if (this.held.length === 0) return this.append(output);
    for (const part of typeof output === 'string' ? [output] : output) {
      this.held.at(-1)?.push(part);
      this.heldBytes += part.length;
    }
  }

  /** Keeps further output from the connection, until `release`. */
  hold(): void {
    this.held.push([]);
  }

  /** Ends the oldest `hold`. */
  release(): void {
    for (const part of this.held.shift() ?? []) {
      this.heldBytes -= part.length;
      this.append(part);
    }
  }

  private append(output: string | readonly string[]): void {
    const isSmall = typeof output === 'string' && output.length <= windowBytes;
    if (isSmall && this.queuedBytes === 0 && this.connection.unsentBytes < windowBytes) {
      this.send(output);
      return;
    }
    const parts = typeof output === 'string' ? [output] : output;
    for (const part of parts) {
      this.parts.push(part);
      this.queuedBytes += part.length;
    }
    this.pump();
  }

  /** Works like `write`, usually without a copy. */
  writeBytes(bytes: Buffer): void {
    if (this.isEmpty) this.send(bytes);
    else this.write(bytes.toString('latin1'));
  }

  /** Passes on what the connection accepts now. Call it when the connection's buffer is empty. */
  pump(): void {
    while (this.queuedBytes > 0 && this.connection.unsentBytes < windowBytes) {
      const part = this.parts[0] as string;
      const end = Math.min(part.length, this.offset + windowBytes);
      this.send(part.slice(this.offset, end));
      this.queuedBytes -= end - this.offset;
      this.offset = end;
      if (end < part.length) continue;
      this.parts.shift();
      this.offset = 0;
    }
  }

  private send(bytes: string | Buffer): void {
    this.connection.write(bytes);
    this.isConnectionEmpty = false;
  }

  /** Drops what was not passed on. */
  discard(): void {
    this.parts = [];
    this.held = [];
    this.offset = this.queuedBytes = this.heldBytes = 0;
  }
}
