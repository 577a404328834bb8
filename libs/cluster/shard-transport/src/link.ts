import type { Clock } from '@kiwi/kernel';
import type { ShardStream } from '@kiwi/sharding';
import { FrameReader, frameHeader, frameKind } from './frames.ts';
import { LinkStream } from './link-stream.ts';
import type { StreamCarrier } from './link-stream.ts';

export type StreamPurpose = 'session' | 'call';

/** More output than this does not wait for the end of the turn. */
const outputBytesMax = 1024 * 1024;
const moreTurnsMax = 3;
/** A probe that is not urgent waits this long for others. */
const probeDelayMs = 50;

/**
 * Many streams over one connection. What they write in one turn of the event loop leaves in one
 * system call. Only the side that has dialed opens streams.
 */
export class Link implements StreamCarrier {
  readonly id: number;
  readonly #streams = new Map<number, LinkStream>();
  readonly #reader: FrameReader;
  readonly #clock: Clock;
  /** Who waits for each probe that is on its way, and who for the next one. */
  readonly #probes: (() => void)[][] = [];
  #nextProbe: (() => void)[] = [];
  /** It is null until the connection is ready. */
  #write: ((frames: string) => void) | null = null;
  #unflushed: LinkStream[] = [];
  #output = '';
  #echoes = '';
  #isFlushDue = false;
  #lastId = 0;
  #lastIdSeen = 0;
  #hasHadSession = false;

  constructor(
    id: number,
    clock: Clock,
    onStream: (stream: ShardStream, purpose: StreamPurpose) => void,
  ) {
    this.id = id;
    this.#clock = clock;
    this.#reader = new FrameReader({
      data: (id, bytes) => this.#streams.get(id)?.received(bytes),
      signal: (kind, id, amount) => {
        if (kind === frameKind.openSession) onStream(this.#add(id), 'session');
        else if (kind === frameKind.openCall) onStream(this.#add(id), 'call');
        else if (kind === frameKind.probe) this.#echo();
        else if (kind === frameKind.echo) for (const done of this.#probes.shift() ?? []) done();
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

  probe(answered: () => void): void {
    this.#nextProbe.push(answered);
    this.#sendProbe();
  }

  probeLater(answered: () => void): void {
    if (this.#nextProbe.push(answered) === 1)
      this.#clock.schedule(probeDelayMs, () => this.#sendProbe());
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

  #sendProbe(): void {
    if (this.#nextProbe.length === 0) return;
    this.#probes.push(this.#nextProbe);
    this.#nextProbe = [];
    this.send(frameHeader(frameKind.probe, 0, 0));
  }

  /** An echo leaves last in its turn, so it confirms nothing of a stream that is aborted in it. */
  #echo(): void {
    this.#echoes += frameHeader(frameKind.echo, 0, 0);
    this.#schedule();
  }

  #add(id: number): LinkStream {
    const stream = new LinkStream(id, this);
    this.#streams.set(id, stream);
    return stream;
  }

  #schedule(): void {
    if (this.#isFlushDue || this.#write === null) return;
    this.#isFlushDue = true;
    this.#clock.atEndOfTurn(() => this.#flush(0, 1));
  }

  /** Waits another turn while more streams join, because a turn is cheaper than a write. */
  #flush(turns: number, streamsBefore: number): void {
    const streams = this.#unflushed.length;
    if (streams > streamsBefore && turns < moreTurnsMax) {
      this.#clock.atEndOfTurn(() => this.#flush(turns + 1, streams));
      return;
    }
    for (const stream of this.#unflushed) stream.flush();
    this.#unflushed = [];
    this.#isFlushDue = false;
    this.#output += this.#echoes;
    this.#echoes = '';
    this.#writeOutput();
  }

  #writeOutput(): void {
    const output = this.#output;
    if (this.#write === null || output === '') return;
    this.#output = '';
    this.#write(output);
  }
}
