import type { ShardStream, StreamListener } from '@kiwi/sharding';

/** One end of a stream between two shards in the same test. */
export class StreamEnd implements ShardStream {
  static #count = 0;
  readonly unsentBytes = 0;
  /** The streams of a test fail one by one, so each counts as a link. */
  readonly linkId = ++StreamEnd.#count;
  /** While it is set, nothing arrives at this end, whatever its owner asks for. */
  #isHeld = false;
  #isPaused = false;
  #isClosed = false;
  #peer: StreamEnd = this;
  #listener: StreamListener | null = null;
  readonly #arrived: ((listener: StreamListener) => void)[] = [];

  static pair(): [StreamEnd, StreamEnd] {
    const one = new StreamEnd();
    const other = new StreamEnd();
    one.#peer = other;
    other.#peer = one;
    return [one, other];
  }

  /** Whether something waits at this end. */
  get hasArrivals(): boolean {
    return this.#arrived.length > 0;
  }

  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#deliverSoon();
  }

  listen(listener: StreamListener): void {
    this.#listener = listener;
  }

  write(bytes: string | Buffer): void {
    const copy = typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : bytes;
    // Replies come in pieces, as they do over a link.
    for (let at = 0; at < copy.length; at += 65_536) {
      this.#tell((listener) => listener.data(copy.subarray(at, at + 65_536)));
    }
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#deliverSoon();
  }

  probe(answered: () => void): void {
    this.#tell(() => this.#peer.#tell(answered));
  }

  whenRead(read: () => void): void {
    this.#tell(read);
  }

  requestEnd(): void {
    this.#tell((listener) => listener.endRequested?.());
  }

  end(): void {
    this.#close(true);
  }

  abort(): void {
    this.#close(false);
  }

  /** Breaks the stream for both ends. What has not been delivered is lost. */
  cut(): void {
    for (const end of [this, this.#peer]) {
      end.#arrived.splice(0, Infinity, (listener) => listener.closed(false));
      end.#isPaused = false;
      end.hold(false);
    }
    this.#peer.#peer = new StreamEnd();
    this.#peer = new StreamEnd();
  }

  #close(isOrderly: boolean): void {
    this.#tell((listener) => listener.closed(isOrderly));
    this.#isClosed = true;
  }

  #tell(event: (listener: StreamListener) => void): void {
    if (this.#isClosed) return;
    this.#peer.#arrived.push(event);
    this.#peer.#deliverSoon();
  }

  #deliverSoon(): void {
    setImmediate(() => {
      while (this.#listener !== null && !this.#isClosed && !this.#isPaused && !this.#isHeld) {
        const event = this.#arrived.shift();
        if (event === undefined) return;
        event(this.#listener);
      }
    });
  }
}
