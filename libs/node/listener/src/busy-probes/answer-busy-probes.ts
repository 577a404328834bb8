// The other thread's side of `BusyProbes`.
import { Socket } from 'node:net';
import type { MessagePort } from 'node:worker_threads';
import { StallWatch } from '@kiwi/raft-transport/stall-watch';
import type { LoopState } from '@kiwi/raft-transport/stall-watch';
import { connectLine, handleOf } from '../io-threads/descriptors.ts';
import type { SendHandle } from '../io-threads/descriptors.ts';
import { backlog } from '../network/backlog.ts';
import { parseProbe, probeResponse } from '../network/plain-probe.ts';
import { cell, pulseMs } from './shared-state.ts';
import type { ProbeOrder } from './shared-state.ts';

/** Between two looks, a running event loop pulses at least once. */
const lookMs = 2 * pulseMs;
/** Slow commands often come in a row, so a takeover ends only after this many calm looks. */
const calmLooks = 5;
/** A connection has this long for its first bytes, and a probe for reading its answer. */
const patienceMs = 1_000;
/** The request line of a probe fits. The system keeps the rest for the main thread. */
const firstBytesMax = 256;

const probes = new Map([
  ['/healthz', { place: cell.isHealthy, status: 'ok' }],
  ['/readyz', { place: cell.isReady, status: 'ready' }],
]);

interface ListeningHandle {
  onconnection(status: number, client: object | undefined): void;
  listen(backlog: number): number;
  close(): void;
}

/** Follows the orders of the `BusyProbes` that has this thread. */
export function answerBusyProbes(parent: MessagePort): void {
  parent.once('message', (order: ProbeOrder | null) => {
    if (order === null) return;
    const standIn = new StandIn(order);
    parent.once('message', () => standIn.close());
  });
}

/** Accepts the main port's connections while the main thread computes. */
class StandIn {
  readonly #cells: Int32Array;
  readonly #watch: StallWatch;
  readonly #send: SendHandle;
  readonly #timer = setInterval(() => this.#look(), lookMs);
  /** The duplicates for the next takeover, by the name that the main thread has given them. */
  readonly #spares = new Map<string, ListeningHandle>();
  #listening: ListeningHandle[] = [];
  #state: LoopState = 'running';
  #calmLooks = 0;
  #connections = 0;
  #isClosed = false;

  constructor({ cells, path, busyTimeoutMs }: ProbeOrder) {
    this.#cells = cells;
    this.#watch = new StallWatch(busyTimeoutMs);
    this.#send = connectLine(path, (name, handle) => {
      if (handle === null) return;
      this.#spares.get(name)?.close();
      this.#spares.set(name, handle as ListeningHandle);
      if (this.#isClosed) this.close();
    });
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.#stopListening();
    for (const handle of this.#spares.values()) handle.close();
    this.#spares.clear();
  }

  #look(): void {
    this.#state = this.#watch.observeNow(Atomics.load(this.#cells, cell.pulses));
    this.#calmLooks = this.#state === 'running' ? this.#calmLooks + 1 : 0;
    if (this.#calmLooks === calmLooks) this.#stopListening();
    else if (this.#state === 'busy' && this.#listening.length === 0) this.#listen();
  }

  #listen(): void {
    for (const [name, handle] of this.#spares) {
      handle.onconnection = (_status, client) => client && this.#accept(name, client);
      handle.listen(backlog);
      this.#listening.push(handle);
    }
    this.#spares.clear();
    Atomics.add(this.#cells, cell.takeovers, 1);
    Atomics.store(this.#cells, cell.isTakenOver, 1);
  }

  #stopListening(): void {
    for (const handle of this.#listening) handle.close();
    this.#listening = [];
    Atomics.store(this.#cells, cell.isTakenOver, 0);
  }

  #accept(listener: string, handle: object): void {
    const buffer = Buffer.alloc(firstBytesMax);
    let isAnswered = false;
    const handBack = (length: number): void => {
      clearTimeout(timer);
      socket.pause();
      const text = `${listener} ${buffer.toString('base64', 0, length)}`;
      this.#send(handleOf(socket), text, () => socket.destroy());
    };
    const received = (length: number): void => {
      // Unread input would reset the connection, and the answer might get lost.
      if (isAnswered) return;
      const response = this.#responseTo(buffer.toString('latin1', 0, length));
      if (response === null) return handBack(length);
      isAnswered = true;
      socket.end(response);
    };
    const options = { handle, allowHalfOpen: false, onread: { buffer, callback: received } };
    const socket = new Socket(options as object);
    const timer = setTimeout(() => (isAnswered ? socket.destroy() : handBack(0)), patienceMs);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      clearTimeout(timer);
      this.#connections--;
    });
    if (++this.#connections > Atomics.load(this.#cells, cell.connectionsLeft)) socket.destroy();
  }

  /** Only good news is repeated. Anything else waits for the main thread, which has the reason. */
  #responseTo(text: string): string | null {
    const request = /^(GET|HEAD) /.test(text) ? parseProbe(text) : null;
    const probe = probes.get(request?.path ?? '');
    if (request === null || probe === undefined || this.#state === 'hung') return null;
    const isOk = Atomics.load(this.#cells, probe.place) === 1;
    return isOk ? probeResponse(request, true, { status: probe.status }) : null;
  }
}
