import type { Condition } from '@kiwi/admin-api';
import { onSharedTimer, withTimeout } from '@kiwi/kernel';
import type { Cancel, Clock } from '@kiwi/kernel';
import { acceptLine, handleOf, offerLine, socketOf } from '../io-threads/descriptors.ts';
import type { SendHandle } from '../io-threads/descriptors.ts';
import type { StartThread } from '../io-threads/thread-link.ts';
import type { SystemListener } from '../network/network.ts';
import { cell, createCells, pulseMs } from './shared-state.ts';
import type { ProbeOrder } from './shared-state.ts';

const refreshMs = 5 * pulseMs;
/** A thread that goes on running has closed its duplicates by then. */
const closeMs = 1_000;

/** What answers the probes on the main thread. */
export interface Probed {
  health(): Condition;
  ready(): Promise<Condition>;
  /** The listener hears the result of every `ready`, whoever has asked. */
  onReadiness(listener: (isReady: boolean) => void): void;
}

export interface BusyProbesOptions {
  /** It must run `answerBusyProbes`. */
  readonly thread: ReturnType<StartThread>;
  readonly probed: Probed;
  readonly listeners: readonly SystemListener[];
  readonly busyTimeoutMs: number;
  /** Returns how many more connections the node accepts. */
  readonly connectionsLeft: () => number;
  readonly clock: Clock;
}

/**
 * Lets another thread answer probes while a slow command blocks this one. That thread gets a
 * duplicate of each listening socket, and sends back every connection that it does not answer.
 */
export class BusyProbes {
  /** It resolves when the thread has ended, and so holds the port no longer. */
  readonly ended: Promise<unknown>;
  readonly #options: BusyProbesOptions;
  readonly #cells = createCells();
  #stopTimers: Cancel[] = [];
  /** The thread has got new duplicates after this many takeovers. */
  #suppliedTakeovers = -1;
  #isAsking = false;
  #isClosed = false;

  constructor(options: BusyProbesOptions) {
    this.#options = options;
    this.ended = new Promise((done) => options.thread.once('exit', done));
    void this.ended.then(() => this.close());
    options.probed.onReadiness((isReady) => this.#store(cell.isReady, Number(isReady)));
  }

  async start(): Promise<void> {
    const { thread, busyTimeoutMs, clock } = this.#options;
    const line = await offerLine((path) => {
      const order: ProbeOrder = { cells: this.#cells, path, busyTimeoutMs };
      thread.postMessage(order);
      return this.ended;
    });
    if (line === null || this.#isClosed) return void line?.destroy();
    const send = acceptLine(line, (text, handle) => this.#takeBack(text, handle));
    this.#stopTimers = [
      onSharedTimer(clock, pulseMs, () => this.#pulse(send)),
      onSharedTimer(clock, refreshMs, () => this.#refresh()),
    ];
    this.#pulse(send);
    this.#refresh();
  }

  /** Makes the thread close its duplicates, which would keep the port open. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const stop of this.#stopTimers) stop();
    this.#options.thread.postMessage(null);
    await withTimeout(this.#options.clock, closeMs, this.ended).catch(() => undefined);
  }

  #pulse(send: SendHandle): void {
    Atomics.add(this.#cells, cell.pulses, 1);
    this.#store(cell.connectionsLeft, Math.min(this.#options.connectionsLeft(), 2 ** 31 - 1));
    const takeovers = Atomics.load(this.#cells, cell.takeovers);
    if (takeovers === this.#suppliedTakeovers) return;
    // Only closing a duplicate ends its listening, so each takeover uses up one.
    this.#suppliedTakeovers = takeovers;
    for (const [index, { server }] of this.#options.listeners.entries())
      send(handleOf(server), String(index), () => undefined);
  }

  /** Readiness costs a round trip, so the node asks itself only if no probe may do it in time. */
  #refresh(): void {
    const { probed } = this.#options;
    this.#store(cell.isHealthy, Number(probed.health().ok));
    const isReady = Atomics.load(this.#cells, cell.isReady) === 1;
    if (this.#isAsking || (isReady && Atomics.load(this.#cells, cell.isTakenOver) === 0)) return;
    this.#isAsking = true;
    void Promise.allSettled([probed.ready()]).then(() => (this.#isAsking = false));
  }

  #takeBack(text: string, handle: object | null): void {
    if (handle === null) return;
    const [index, input = ''] = text.split(' ');
    const socket = socketOf(handle);
    if (this.#isClosed) return void socket.destroy();
    socket.unshift(Buffer.from(input, 'base64'));
    this.#options.listeners[Number(index)]?.accept(socket);
  }

  #store(place: number, value: number): void {
    Atomics.store(this.#cells, place, value);
  }
}
