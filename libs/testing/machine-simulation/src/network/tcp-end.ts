import type { Cancel } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { EventLoop } from '../time/event-loop.ts';
import type { Scheduler } from '../time/scheduler.ts';
import type { Links } from './links.ts';
import { TcpSender } from './tcp-sender.ts';

/** What all connections of a run share. */
export interface Medium {
  readonly scheduler: Scheduler;
  readonly random: SeededRandom;
  readonly links: Links;
  /** The ends that a process holds, or whose last segments are on their way. */
  readonly ends: Set<TcpEnd>;
  /** What all processes and clients have written so far. */
  readonly traffic: { messages: number; bytes: number };
}

export interface Place {
  readonly host: string;
  readonly port: number;
}

/** Bytes, or a frame of a protocol that the simulator does not encode. Null ends the stream. */
export type Payload = Buffer | object | null;

/** The process's side of a connection. It is called in the event loop of the process. */
export interface TcpReader {
  /** What it does not want stays in the receive buffer, until it calls `readOn`. */
  wants(payload: Payload): boolean;
  read(payload: Payload): void;
  failed(error: Error): void;
}

interface Segment {
  readonly payload: Payload | 'reset';
  readonly size: number;
}

interface KeepAlive {
  readonly idleMs: number;
  readonly intervalMs: number;
  readonly probes: number;
}

/** One end of a TCP connection, as the kernel holds it. It works while its process is paused. */
export class TcpEnd {
  readonly local: Place;
  readonly remote: Place;
  /** That of the process which uses it. */
  loop: EventLoop;
  /** Whether a second process has ever had a descriptor of it. */
  isShared = false;
  reader: TcpReader | null = null;
  readonly #medium: Medium;
  readonly #sender: TcpSender<Segment>;
  /** The processes that have a descriptor of it, each with a way to stop watching for its end. */
  readonly #holders = new Map<EventLoop, Cancel>();
  /** The send buffer of this end and the receive buffer of the other, together. */
  #windowBytes = 0;
  #unreadBytes = 0;
  #peer: TcpEnd | null = null;
  #isOpen = true;
  #isWakeUpDue = false;
  #received: Segment[] = [];
  /** The writes that the kernel has not accepted yet. They end with the process. */
  #blocked: (Segment & { readonly laterMs: number; readonly accepted?: () => void })[] = [];
  #stopProbes: Cancel | null = null;

  constructor(medium: Medium, loop: EventLoop, local: Place, remote: Place) {
    this.#medium = medium;
    this.loop = loop;
    this.local = local;
    this.remote = remote;
    this.#sender = new TcpSender(medium, local.host, remote.host, {
      arrived: (segment) => this.#peer !== null && this.#peer.#receive(segment),
      timedOut: () => this.fail('ETIMEDOUT'),
    });
    medium.ends.add(this);
    this.#holders.set(
      loop,
      loop.onEnd(() => this.closeIn(loop)),
    );
    if (loop.state === 'ended') this.close();
  }

  get isPeerOpen(): boolean {
    return this.#peer?.isOpen === true;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** How much the kernel accepts at once. */
  get freeBytes(): number {
    return this.#blocked.length > 0 ? 0 : Math.max(0, this.#windowBytes - this.#unreadBytes);
  }

  /** Another process of the host gets a descriptor, and is about to use it. */
  holdIn(loop: EventLoop): void {
    this.isShared = true;
    this.useIn(loop);
    if (!this.#isOpen) return;
    this.#holders.set(
      loop,
      loop.onEnd(() => this.closeIn(loop)),
    );
  }

  useIn(loop: EventLoop): void {
    this.loop = loop;
    this.#isWakeUpDue = false;
    this.readOn();
  }

  /** Closes a process's descriptor. The last one closes the connection. */
  closeIn(loop: EventLoop): void {
    this.#holders.get(loop)?.();
    this.#holders.delete(loop);
    if (loop === this.loop) this.#blocked = [];
    if (this.#holders.size === 0) this.close();
  }

  /** Every process that reads a socket to its end is told of that end. */
  unreadEnd(): void {
    if (this.#isOpen) this.#received.push({ payload: null, size: 0 });
  }

  /** Completes the handshake. */
  join(peer: TcpEnd): void {
    this.#peer = peer;
    peer.#peer = this;
    this.#windowBytes = peer.#windowBytes = this.#medium.random.pick([2 ** 12, 2 ** 16, 2 ** 20]);
  }

  /** Calls `accepted` when the buffers have room for the payload, which may be at once. */
  write(payload: Payload, size: number, accepted?: () => void, laterMs = 0): void {
    if (!this.#isOpen) return;
    const { traffic } = this.#medium;
    traffic.bytes += size;
    // A socket may split what it writes, and then waits only for the last piece.
    if (!Buffer.isBuffer(payload) || accepted !== undefined) traffic.messages++;
    this.#blocked.push({ payload, size, laterMs, ...(accepted && { accepted }) });
    if (this.#blocked.length === 1) this.#sendBlocked();
  }

  /** Offers the reader what has been received. */
  readOn(): void {
    if (this.#isWakeUpDue || this.#received.length === 0) return;
    this.#isWakeUpDue = true;
    const { loop } = this;
    loop.after(0, () => {
      if (loop !== this.loop) return;
      this.#isWakeUpDue = false;
      this.#deliver();
    });
  }

  /** Finds out after each idle time whether the other end still exists. Null turns that off. */
  keepAlive(settings: KeepAlive | null): void {
    this.#stopProbes?.();
    if (settings === null || !this.#isOpen) return;
    const { scheduler, links } = this.#medium;
    const here = this.local.host;
    const there = this.remote.host;
    const probe = (left: number): void => {
      if (left === 0) this.fail('ETIMEDOUT');
      else if (links.delivers(here, there) && links.delivers(there, here)) {
        if (this.#peer?.isOpen === false && this.#received.length === 0) this.fail('ECONNRESET');
        else this.keepAlive(settings);
      } else this.#stopProbes = scheduler.after(settings.intervalMs, () => probe(left - 1));
    };
    this.#stopProbes = scheduler.after(settings.idleMs, () => probe(settings.probes));
  }

  /** What the kernel has accepted is still sent. Unread data makes it a reset, as in Linux. */
  close(): void {
    if (!this.#isOpen) return;
    const hasUnread = this.#received.some(({ size }) => size > 0);
    this.#release();
    if (this.#peer === null) this.#medium.ends.delete(this);
    else this.#sender.send({ payload: hasUnread ? 'reset' : null, size: 0 });
  }

  /** Ends without a word to the other end, which gets a reset when it sends something. */
  vanish(): void {
    this.#release();
    this.#sender.discard();
    this.#medium.ends.delete(this);
  }

  /** Vanishes, and tells the process. */
  fail(code: string): void {
    const { reader } = this;
    const wasOpen = this.#isOpen;
    this.vanish();
    if (!wasOpen) return;
    const error = new Error(`${code} ${this.remote.host}:${this.remote.port}`);
    this.loop.after(0, () => (this.reader ?? reader)?.failed(Object.assign(error, { code })));
  }

  #release(): void {
    this.#isOpen = false;
    this.#received = [];
    this.#blocked = [];
    this.#stopProbes?.();
    for (const forget of this.#holders.values()) forget();
    this.#holders.clear();
  }

  #sendBlocked(): void {
    while (this.#unreadBytes < this.#windowBytes) {
      const next = this.#blocked.shift();
      if (next === undefined) return;
      this.#unreadBytes += next.size;
      this.#sender.send(next, next.laterMs);
      next.accepted?.();
    }
  }

  #receive(segment: Segment): void {
    const peer = this.#peer as TcpEnd;
    if (segment.size === 0 && !peer.#isOpen) this.#medium.ends.delete(peer);
    if (segment.payload === 'reset') this.fail('ECONNRESET');
    else if (this.#isOpen) {
      this.#received.push(segment);
      if (this.loop.state === 'running' && !this.#isWakeUpDue) this.#deliver();
      else this.readOn();
    } else if (segment.size > 0) this.#sender.send({ payload: 'reset', size: 0 });
  }

  #deliver(): void {
    for (let [next] = this.#received; next !== undefined; [next] = this.#received) {
      const payload = next.payload as Payload;
      if (this.reader?.wants(payload) !== true) return;
      this.#received.shift();
      (this.#peer as TcpEnd).#widenWindow(next.size);
      this.reader.read(payload);
    }
  }

  #widenWindow(bytes: number): void {
    const wasFull = this.#unreadBytes >= this.#windowBytes;
    this.#unreadBytes -= bytes;
    if (!wasFull || this.#unreadBytes >= this.#windowBytes) return;
    const latencyMs = this.#medium.links.latencyMs(this.remote.host, this.local.host);
    this.loop.after(latencyMs, () => this.#sendBlocked());
  }
}
