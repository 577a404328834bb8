import type { Clock } from '@kiwi/kernel';
import type { ShardStream } from '@kiwi/sharding';
import { FrameReader, frameHeader, frameKind } from './frames.ts';
import { LinkStream } from './link-stream.ts';
import type { StreamCarrier } from './link-stream.ts';

export type StreamPurpose = 'session' | 'call';

/** More output than this does not wait for the end of the turn. */
const outputBytesMax = 1024 * 1024;
const moreTurnsMax = 3;

/**
 * Many streams over one connection. What they write in one turn of the event loop leaves in one
 * system call. Only the side that has dialed opens streams.
 */
export class Link implements StreamCarrier {
  readonly #streams = new Map<number, LinkStream>();
  readonly #reader: FrameReader;
  readonly #atEndOfTurn: Clock['atEndOfTurn'];
  /** It is null until the connection is ready. */
  #write: ((frames: string) => void) | null = null;
  #unflushed: LinkStream[] = [];
  #output = '';
  #isFlushDue = false;
  #lastId = 0;
  #lastIdSeen = 0;
  #hasHadSession = false;

  constructor(clock: Clock, onStream: (stream: ShardStream, purpose: StreamPurpose) => void) {
    this.#atEndOfTurn = clock.atEndOfTurn;
    this.#reader = new FrameReader({
      data: (id, bytes) => this.#streams.get(id)?.received(bytes),
      signal: (kind, id, amount) => {
        if (kind === frameKind.openSession) onStream(this.#add(id), 'session');
        else if (kind === frameKind.openCall) onStream(this.#add(id), 'call');
        else this.#streams.get(id)?.signalled(kind, amount);
      },
    });
  }

  /** The stream can be used at once, also before the connection is ready. */
  open(purpose: StreamPurpose): ShardStream {
    this.#hasHadSession ||= purpose === 'session';
    const kind = purpose === 'call' ? frameKind.openCall : frameKind.openSession;
    this.send(frameHeader(kind, ++this.#lastId, 0));
    return this.#add(this.#lastId);
  }

  /**
   * Whether it has had a stream since the last look. A link that has carried a client stays in
   * use, because its pings tell the next client whether the other side lives.
   */
  lookForUse(): boolean {
    const hasNewStreams = this.#lastId !== this.#lastIdSeen;
    this.#lastIdSeen = this.#lastId;
    return hasNewStreams || this.#hasHadSession || this.#streams.size > 0;
  }

  connected(write: (frames: string) => void): void {
    this.#write = write;
    this.#schedule();
  }

  received(chunk: Buffer): void {
    this.#reader.feed(chunk);
  }

  /** The connection has ended, or never came about. */
  lost(): void {
    for (const stream of [...this.#streams.values()]) stream.closed(this.#write === null);
  }

  ping(): void {
    this.send(frameHeader(frameKind.ping, 0, 0));
  }

  send(frames: string): void {
    this.#output += frames;
    if (this.#output.length > outputBytesMax) this.#writeOutput();
    else this.#schedule();
  }

  flushSoon(stream: LinkStream): void {
    this.#unflushed.push(stream);
    this.#schedule();
  }

  forget(id: number): void {
    this.#streams.delete(id);
  }

  #add(id: number): LinkStream {
    const stream = new LinkStream(id, this);
    this.#streams.set(id, stream);
    return stream;
  }

  #schedule(): void {
    if (this.#isFlushDue || this.#write === null) return;
    this.#isFlushDue = true;
    this.#atEndOfTurn(() => this.#flush(0, 1));
  }

  /** Waits another turn while more streams join, because a turn is cheaper than a write. */
  #flush(turns: number, streamsBefore: number): void {
    const streams = this.#unflushed.length;
    if (streams > streamsBefore && turns < moreTurnsMax) {
      this.#atEndOfTurn(() => this.#flush(turns + 1, streams));
      return;
    }
    for (const stream of this.#unflushed) stream.flush();
    this.#unflushed = [];
    this.#isFlushDue = false;
    this.#writeOutput();
  }

  #writeOutput(): void {
    const output = this.#output;
    if (this.#write === null || output === '') return;
    this.#output = '';
    this.#write(output);
  }
}
