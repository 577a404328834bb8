import { randomBytes } from 'node:crypto';
import { Worker } from 'node:worker_threads';
import type { NodeId } from '@kiwi/raft-core';
import type { BusySignOptions, TransportSettings } from '../transport-options.ts';
import type { NodeServices } from '../wire/services.ts';
import type { SignThreadData, SignThreadOrder, SignTarget } from './sign-thread.ts';

const tokenBytes = 24;
/** The thread's program lies beside this module, in the sources, the build and a bundle. */
const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
const program = new URL(`./sign-thread.${extension}`, import.meta.url);

/**
 * Tells the peers that this node is alive while a long computation blocks its event loop. Only
 * another thread can do that. It starts with the first peer.
 */
export class BusySigns {
  readonly #settings: TransportSettings;
  readonly #options: BusySignOptions;
  readonly #method: NodeServices['busy'];
  readonly #targets = new Map<NodeId, SignTarget>();
  /** Counts up while the event loop runs. */
  readonly #beats = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  #thread: Worker | null = null;
  #timer: NodeJS.Timeout | undefined;
  #certificate: SignThreadOrder['certificate'] = null;

  constructor(settings: TransportSettings, options: BusySignOptions, method: NodeServices['busy']) {
    this.#settings = settings;
    this.#options = options;
    this.#method = method;
  }

  /** Returns the token that the peer must get over a stream of this node, to know its signs. */
  add(peer: NodeId, address: string): Buffer {
    const token = randomBytes(tokenBytes);
    const message = this.#method.requestSerialize({ fromId: this.#settings.id, token });
    this.#targets.set(peer, { address, message });
    this.#thread ??= this.#start();
    this.#instruct();
    return token;
  }

  remove(peer: NodeId): void {
    if (this.#targets.delete(peer)) this.#instruct();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#thread?.terminate();
  }

  #start(): Worker {
    const { timing, logger } = this.#settings;
    const workerData: SignThreadData = {
      beats: this.#beats,
      intervalMs: timing.pingIntervalMs,
      busyTimeoutMs: this.#options.busyTimeoutMs,
      path: this.#method.path,
    };
    const resourceLimits = { maxYoungGenerationSizeMb: 1 };
    const thread = new Worker(program, { workerData, resourceLimits });
    // Without the thread, a long computation looks like a failure, which is safe.
    thread.on('error', (error) => logger.error('busy_signs_failed', { error }));
    thread.unref();
    // The thread measures real time, so this timer does not belong to the injected clock.
    this.#timer = setInterval(() => this.#beat(), timing.pingIntervalMs).unref();
    return thread;
  }

  #beat(): void {
    Atomics.add(this.#beats, 0, 1);
    if (this.#certificate !== (this.#options.certificate?.() ?? null)) this.#instruct();
  }

  #instruct(): void {
    const certificate = (this.#certificate = this.#options.certificate?.() ?? null);
    const order: SignThreadOrder = { targets: [...this.#targets.values()], certificate };
    this.#thread?.postMessage(order);
  }
}
