import type { Socket } from 'node:net';
import { operationError } from '@kiwi/kernel';
import { connect, hostAndPort } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import { encodeCommand } from '@kiwi/resp-protocol';

/** Bytes to collect before they are sent. The pieces of a longer text would outlive collections. */
const batchBytes = 32 * 1024;
/** Commands and bytes in flight. */
const waitingMax = 10_000;
const waitingBytesMax = 32 * 1024 * 1024;

interface Sent {
  readonly bytes: number;
  /** Receives the reply without its line end: `+OK` or `-ERR …`. */
  readonly onReply: (line: string) => void;
}

/**
 * A connection for commands whose reply is one line, such as RESTORE. Sends many without waiting
 * for replies.
 */
export class LineConnection {
  readonly #name: string;
  readonly #socket: Socket;
  readonly #waiting: Sent[] = [];
  #next = 0;
  #waitingBytes = 0;
  #batch: (Buffer | string)[] = [];
  /** The end of the batch, as long as it is text. */
  #text = '';
  #batchBytes = 0;
  #unread = '';
  #error: Error | null = null;
  #progressed: () => void = () => undefined;

  private constructor(socket: Socket, name: string) {
    this.#socket = socket;
    this.#name = name;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => this.#fail(new Error('the server closed the connection')));
  }

  static async connect(address: ServerAddress): Promise<LineConnection> {
    return new LineConnection(await connect(address), hostAndPort(address));
  }

  /** Sends a command after the ones before. Waits while too many are in flight. */
  async send(args: readonly string[], onReply: (line: string) => void): Promise<void> {
    this.sendFrame(encodeCommand(args), onReply);
    await this.drained();
  }

  /** Sends an encoded command without waiting. The caller checks `isFull` afterwards. */
  sendFrame(frame: Buffer | string, onReply: (line: string) => void): void {
    const bytes = frame.length;
    // When the source pauses, what it has given so far leaves at once.
    if (this.#batchBytes === 0) setImmediate(() => this.#flush());
    if (typeof frame === 'string') this.#text += frame;
    else {
      this.#endText();
      this.#batch.push(frame);
    }
    this.#batchBytes += bytes;
    this.#waitingBytes += bytes;
    this.#waiting.push({ bytes, onReply });
    if (this.#batchBytes >= batchBytes) this.#flush();
  }

  /** Whether more commands in flight would only fill buffers. */
  get isFull(): boolean {
    return this.#count > waitingMax || this.#waitingBytes > waitingBytesMax;
  }

  /** Resolves when no longer full. */
  async drained(): Promise<void> {
    while (this.isFull) await this.#progress();
  }

  /** Sends a command and returns its reply. */
  async ask(...args: readonly string[]): Promise<string> {
    let reply: string | null = null;
    await this.send(args, (line) => (reply = line));
    await this.settled();
    return reply ?? '';
  }

  /** Resolves when all replies are there. */
  async settled(): Promise<void> {
    while (this.#count > 0) await this.#progress();
  }

  close(): void {
    this.#error ??= new Error('closed');
    this.#socket.destroy();
  }

  get #count(): number {
    return this.#waiting.length - this.#next;
  }

  async #progress(): Promise<void> {
    this.#flush();
    if (this.#error === null) await new Promise<void>((resolve) => (this.#progressed = resolve));
    if (this.#error !== null) {
      throw operationError(
        `The connection to ${this.#name} was lost: ${this.#error.message}`,
        this.#error,
      );
    }
  }

  #flush(): void {
    if (this.#batchBytes === 0) return;
    this.#endText();
    this.#socket.cork();
    for (const piece of this.#batch) this.#socket.write(piece, 'latin1');
    this.#socket.uncork();
    this.#batch = [];
    this.#batchBytes = 0;
  }

  #endText(): void {
    if (this.#text !== '') this.#batch.push(this.#text);
    this.#text = '';
  }

  #receive(chunk: Buffer): void {
    const lines = (this.#unread + chunk.toString('latin1')).split('\r\n');
    this.#unread = lines.pop() ?? '';
    for (const line of lines) {
      const sent = this.#waiting[this.#next++];
      if (sent === undefined) return this.#fail(new Error('the server sent an unexpected reply'));
      this.#waitingBytes -= sent.bytes;
      sent.onReply(line);
    }
    if (this.#next > waitingMax) {
      this.#waiting.splice(0, this.#next);
      this.#next = 0;
    }
    this.#progressed();
  }

  #fail(error: Error): void {
    this.#error ??= error;
    this.#progressed();
  }
}
