import type { Clock } from '@kiwi/kernel';
import { endpoint } from '@kiwi/redis-server';
import type { Connection, ConnectionListener, Session } from '@kiwi/redis-server';
import type { Forwarder } from '@kiwi/coordinator';
import type { ShardStream } from '@kiwi/sharding';

/** What a proxy learns about its stream, besides what its session does. */
export interface ProxyListener {
  readonly endRequested: () => void;
  readonly closed: () => void;
}

/** The connection of a proxy: a stream from the process of its client. */
export class ProxyConnection implements Connection {
  /** The client's process tells the real address with `ProxyState`. */
  address = endpoint(undefined, undefined);
  readonly localAddress = this.address;
  readonly #stream: ShardStream;
  readonly #clock: Clock;
  readonly #proxy: ProxyListener;
  #session: ConnectionListener | null = null;
  #cancelTimer: (() => void) | null = null;
  #isClosed = false;

  constructor(stream: ShardStream, clock: Clock, proxy: ProxyListener) {
    this.#stream = stream;
    this.#clock = clock;
    this.#proxy = proxy;
  }

  get unsentBytes(): number {
    return this.#stream.unsentBytes;
  }

  listen(session: ConnectionListener): void {
    this.#session = session;
    this.#stream.listen({
      data: (bytes) => session.received(bytes, false),
      drained: session.drained,
      closed: () => this.#close(),
      endRequested: this.#proxy.endRequested,
    });
  }

  write(bytes: string | Buffer): void {
    this.#stream.write(bytes);
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  /** A stream does not report its progress, so the time counts from now. */
  closeWhenStalled(ms: number): void {
    if (!this.#isClosed) this.#cancelTimer = this.#clock.schedule(ms, () => this.destroy());
  }

  end(): void {
    this.#stream.end();
    this.#close();
  }

  destroy(): void {
    this.#stream.abort();
    this.#close();
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelTimer?.();
    queueMicrotask(() => {
      this.#proxy.closed();
      this.#session?.closed();
    });
  }
}

/** The process of a proxy's client, as the proxy's blocking commands see it. */
export class ProxyForwarder implements Forwarder {
  readonly id: number;
  readonly dismiss: () => void;
  popName = '';
  readonly #session: Session;
  readonly #stream: ShardStream;
  /** They wait until the session has written its replies to the stream. */
  readonly #onDelivered: (() => void)[] = [];

  constructor(session: Session, stream: ShardStream, dismiss: () => void) {
    this.id = stream.linkId;
    this.dismiss = dismiss;
    this.#session = session;
    this.#stream = stream;
  }

  probe(answered: () => void): void {
    this.#stream.probe(answered);
  }

  whenDelivered(delivered: () => void): void {
    this.#onDelivered.push(delivered);
  }

  /** Call it outside `apply`, when the session has replies or its stream may have room. */
  followReplies(): void {
    const session = this.#session;
    if (this.#onDelivered.length === 0 || session.closed) return;
    session.flush();
    if (session.outputBufferBytes > this.#stream.unsentBytes) return;
    for (const delivered of this.#onDelivered.splice(0)) this.#stream.whenRead(delivered);
  }
}
