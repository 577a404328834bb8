import type { ShardStream, StreamListener } from '@kiwi/sharding';
import { frameHeader, frameKind } from './frames.ts';

/** How much a stream may have in flight. So a large value never delays other streams for long. */
const windowBytes = 1024 * 1024;
const creditBytesMin = windowBytes / 4;

/** What a stream needs of its link. */
export interface StreamCarrier {
  readonly id: number;
  /** Calls `answered` when the other side has read all frames so far. */
  probe(answered: () => void): void;
  /** Works like `probe`, but may wait for others that share its message. */
  probeLater(answered: () => void): void;
  send(frames: string): void;
  /** Calls `flush` at the end of this turn of the event loop. */
  flushSoon(stream: LinkStream): void;
  forget(id: number): void;
}

const nobody: StreamListener = { data: () => undefined, closed: () => undefined };

/** One of the streams that share a link. Each has its own flow control. */
export class LinkStream implements ShardStream {
  unsentBytes = 0;
  private readonly id: number;
  private readonly carrier: StreamCarrier;
  private readonly unsent: (string | Buffer)[] = [];
  /** Short writes that come after `unsent`. Usually they are all there is. */
  private tail = '';
  /** They wait until `unsent` and `tail` have gone to the link. */
  private onRead: (() => void)[] | null = null;
  private listener = nobody;
  private state: 'open' | 'ending' | 'closed' = 'open';
  /** How much this side may still send. */
  private credit = windowBytes;
  /** Received bytes for which the other side has no new credit yet. */
  private owed = 0;
  private isPaused = false;
  private isFlushDue = false;
  private owesDrain = false;
  /** The other side has left while it expected more, so it may have dropped what was written. */
  private isUnread = false;

  constructor(id: number, carrier: StreamCarrier) {
    this.id = id;
    this.carrier = carrier;
  }

  get linkId(): number {
    return this.carrier.id;
  }

  listen(listener: StreamListener): void {
    this.listener = listener;
  }

  write(bytes: string | Buffer): void {
    if (this.state !== 'open' || bytes.length === 0) return;
    const isShort = typeof bytes === 'string' && this.tail.length + bytes.length <= creditBytesMin;
    if (isShort) this.tail += bytes;
    else {
      if (this.tail !== '') this.unsent.push(this.tail);
      this.tail = '';
      this.unsent.push(bytes);
    }
    this.unsentBytes += bytes.length;
    if (this.unsentBytes >= creditBytesMin) this.owesDrain = true;
    this.flushSoon();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.giveCredit();
  }

  probe(answered: () => void): void {
    this.carrier.probe(answered);
  }

  whenRead(read: () => void): void {
    if (this.state === 'closed') return;
    (this.onRead ??= []).push(read);
    this.flushSoon();
  }

  requestEnd(): void {
    this.signal(frameKind.requestEnd);
  }

  end(): void {
    if (this.state !== 'open') return;
    this.state = 'ending';
    this.listener = nobody;
    this.flushSoon();
  }

  abort(isExpecting = false): void {
    this.listener = nobody;
    this.signal(frameKind.abort, Number(isExpecting));
    this.closed(false);
  }

  /** Sends as much as the credit allows. */
  flush(): void {
    this.isFlushDue = false;
    while (this.unsentBytes > 0 && this.credit > 0) {
      const body = this.take(this.credit);
      this.credit -= body.length;
      this.unsentBytes -= body.length;
      this.carrier.send(frameHeader(frameKind.data, this.id, body.length) + body);
    }
    if (this.unsentBytes > 0) return;
    if (this.onRead !== null) {
      for (const read of this.onRead) this.carrier.probeLater(() => this.isUnread || read());
    }
    this.onRead = null;
    if (this.state === 'ending') {
      this.signal(frameKind.end);
      this.closed(true);
    } else if (this.owesDrain) {
      this.owesDrain = false;
      this.listener.drained?.();
    }
  }

  received(bytes: Buffer): void {
    this.owed += bytes.length;
    this.listener.data(bytes);
    this.giveCredit();
  }

  signalled(kind: number, amount: number): void {
    if (kind === frameKind.credit) {
      this.credit += amount;
      this.flushSoon();
    } else if (kind === frameKind.requestEnd) this.listener.endRequested?.();
    else {
      this.isUnread = amount > 0;
      this.closed(kind === frameKind.end);
    }
  }

  closed(isOrderly: boolean): void {
    const listener = this.listener;
    this.state = 'closed';
    this.listener = nobody;
    this.unsent.length = this.unsentBytes = 0;
    this.tail = '';
    this.onRead = null;
    this.carrier.forget(this.id);
    listener.closed(isOrderly);
  }

  private take(bytesMax: number): string {
    if (this.unsent.length === 0) {
      const tail = this.tail;
      const fits = tail.length <= bytesMax;
      this.tail = fits ? '' : tail.slice(bytesMax);
      return fits ? tail : tail.slice(0, bytesMax);
    }
    const part = this.unsent[0] as string | Buffer;
    const isText = typeof part === 'string';
    if (part.length <= bytesMax) this.unsent.shift();
    else this.unsent[0] = isText ? part.slice(bytesMax) : part.subarray(bytesMax);
    if (isText) return part.length <= bytesMax ? part : part.slice(0, bytesMax);
    return part.toString('latin1', 0, bytesMax);
  }

  private giveCredit(): void {
    if (this.isPaused || this.owed < creditBytesMin) return;
    this.signal(frameKind.credit, this.owed);
    this.owed = 0;
  }

  private signal(kind: number, amount = 0): void {
    if (this.state !== 'closed') this.carrier.send(frameHeader(kind, this.id, amount));
  }

  private flushSoon(): void {
    if (this.isFlushDue) return;
    this.isFlushDue = true;
    this.carrier.flushSoon(this);
  }
}
