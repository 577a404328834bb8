import type { ReplyOutlet } from '@kiwi/resp-protocol';
import type { Connection } from '../connection/connection.ts';
import { Queue } from '../queue.ts';
import type { SharedMessage, SharedMessages } from './shared-messages.ts';

/** Short parts are joined up to this length, so that each does not cost a system call. */
const writeBytesMin = 32 * 1024;

type Part = string | SharedMessage;

/** What the queues of a process have in common. */
interface QueueMemory {
  /** The connection gets at most this much at a time, because that part is copied. */
  readonly windowBytes: number;
  readonly messages: SharedMessages;
}

/**
 * The output that a connection has not yet accepted, as byte strings. Large replies are the stored
 * values themselves and need no additional memory here; only the next part for the connection is
 * copied. So a hundred unread replies with the same value of a hundred megabytes use its memory
 * only once.
 */
export class OutputQueue implements ReplyOutlet {
  /** The number of shared messages that wait. */
  messageCount = 0;
  private readonly connection: Connection;
  private readonly memory: QueueMemory;
  private readonly parts = new Queue<Part>();
  /** How much of the first part was passed to the connection. */
  private offset = 0;
  private queuedBytes = 0;
  /** The output since each `hold` that has not been released. */
  private readonly held: Part[][] = [];
  private heldBytes = 0;
  /** How much of the queued and held output is in shared messages. */
  private sharedBytes = 0;
  /** Every read asks for `bytes`, and a connection that was empty stays so until a write. */
  private isConnectionEmpty = false;

  constructor(connection: Connection, memory: QueueMemory) {
    this.connection = connection;
    this.memory = memory;
  }

  /** Everything that the client has not received. */
  get bytes(): number {
    const unsentBytes = this.isConnectionEmpty ? 0 : this.connection.unsentBytes;
    this.isConnectionEmpty = unsentBytes === 0;
    return this.queuedBytes + this.heldBytes + unsentBytes;
  }

  /** The part of that which no other client holds. */
  get ownBytes(): number {
    return this.bytes - this.sharedBytes;
  }

  get isEmpty(): boolean {
    return this.queuedBytes === 0 && this.held.length === 0;
  }

  /** How much may go to the connection now. */
  get freeWindowBytes(): number {
    return this.isEmpty ? this.memory.windowBytes - this.bytes : 0;
  }

  /** Output may pass the queue by while nothing waits in it. */
  tryWrite(bytes: Buffer, length: number): number {
    return this.isEmpty ? (this.connection.tryWrite?.(bytes, length) ?? 0) : 0;
  }

  /** Appends output, and passes on what the connection accepts now. */
  write(output: string | readonly string[]): void {
    if (typeof output !== 'string') for (const part of output) this.add(part);
    else if (output.length <= this.freeWindowBytes) return this.send(output);
    else this.add(output);
    this.pump();
  }

  /** Works like `write`, usually without a copy. */
  writeBytes(bytes: Buffer): void {
    if (this.isEmpty) this.send(bytes);
    else this.write(bytes.toString('latin1'));
  }

  /** Appends output that other clients may get too. Call `pump` after the last. */
  share(text: string): void {
    this.messageCount++;
    this.sharedBytes += text.length;
    this.add(this.memory.messages.hold(text));
  }

  /** Keeps further output from the connection, until `release`. */
  hold(): void {
    this.held.push([]);
  }

  /** Ends the oldest `hold`. */
  release(): void {
    for (const part of this.held.shift() ?? []) {
      this.heldBytes -= textOf(part).length;
      this.enqueue(part);
    }
    this.pump();
  }

  /** Passes on what the connection accepts now. Call it when the connection's buffer is empty. */
  pump(): void {
    const { windowBytes } = this.memory;
    while (this.queuedBytes > 0 && this.connection.unsentBytes < windowBytes) {
      let text = this.take(windowBytes);
      while (this.queuedBytes > 0 && text.length < writeBytesMin) text += this.take(writeBytesMin);
      this.send(text);
    }
  }

  /** Drops what was not passed on. */
  discard(): void {
    while (this.parts.length > 0) this.forget(this.parts.shift());
    for (const parts of this.held.splice(0)) for (const part of parts) this.forget(part);
    this.offset = this.queuedBytes = this.heldBytes = this.sharedBytes = 0;
  }

  private add(part: Part): void {
    const held = this.held.at(-1);
    if (held === undefined) return this.enqueue(part);
    held.push(part);
    this.heldBytes += textOf(part).length;
  }

  private enqueue(part: Part): void {
    this.parts.push(part);
    this.queuedBytes += textOf(part).length;
  }

  /** Removes up to this much of the first part. */
  private take(bytesMax: number): string {
    const part = this.parts.at(0) as Part;
    const taken = textOf(part).slice(this.offset, this.offset + bytesMax);
    this.offset += taken.length;
    this.queuedBytes -= taken.length;
    if (typeof part !== 'string') this.sharedBytes -= taken.length;
    if (this.offset === textOf(part).length) {
      this.forget(this.parts.shift());
      this.offset = 0;
    }
    return taken;
  }

  private forget(part: Part): void {
    if (typeof part === 'string') return;
    this.messageCount--;
    this.memory.messages.release(part);
  }

  private send(bytes: string | Buffer): void {
    this.connection.write(bytes);
    this.isConnectionEmpty = false;
  }
}

function textOf(part: Part): string {
  return typeof part === 'string' ? part : part.text;
}
