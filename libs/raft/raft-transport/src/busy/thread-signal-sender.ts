import { Worker } from 'node:worker_threads';
import { onSharedTimer, realClock } from '@kiwi/kernel';
import type { Cancel } from '@kiwi/kernel';
import type { SignSender, SignSenderOptions, SignTarget } from '../network/grpc-network.ts';
import type { SignalThreadData, SignalThreadOrder } from './busy-signal-thread.ts';

/** The thread's program lies beside this module, in the sources, the build and a bundle. */
const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
const program = new URL(`./busy-signal-thread.${extension}`, import.meta.url);

/**
 * Sends the signals from another thread, because nothing else runs while the event loop is busy.
 */
export class ThreadSignalSender implements SignSender {
  readonly #certificate: SignSenderOptions['certificate'];
  /** It counts up while the event loop runs. */
  readonly #pulses = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #thread: Worker;
  readonly #stopPulses: Cancel;
  #order: SignalThreadOrder = { targets: [], certificate: null };

  constructor({ path, intervalMs, busyTimeoutMs, certificate, logger }: SignSenderOptions) {
    this.#certificate = certificate;
    const workerData: SignalThreadData = { pulses: this.#pulses, intervalMs, busyTimeoutMs, path };
    const resourceLimits = { maxYoungGenerationSizeMb: 1, codeRangeSizeMb: 64 };
    this.#thread = new Worker(program, { workerData, resourceLimits });
    // Without the thread, a long computation looks like a failure, which is safe.
    this.#thread.on('error', (error) => logger.error('busy_signs_failed', { error }));
    this.#thread.unref();
    this.#stopPulses = onSharedTimer(realClock, intervalMs, () => this.#pulse());
  }

  setTargets(targets: readonly SignTarget[]): void {
    this.#order = { targets, certificate: this.#certificate() };
    this.#thread.postMessage(this.#order);
  }

  async stop(): Promise<void> {
    this.#stopPulses();
    await this.#thread.terminate();
  }

  #pulse(): void {
    Atomics.add(this.#pulses, 0, 1);
    if (this.#order.certificate !== this.#certificate()) this.setTargets(this.#order.targets);
  }
}
