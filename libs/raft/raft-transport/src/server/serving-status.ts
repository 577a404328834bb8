import type { Clock } from '@kiwi/raft-core';
import { HealthImplementation } from 'grpc-health-check';

/**
 * Whether the server as a whole is ready. Called for each request to the health service. Must not
 * reject.
 */
export type ReadinessProbe = () => Promise<boolean>;

type AnyMethod = (...args: unknown[]) => void;

type HealthServer = Parameters<HealthImplementation['addToServer']>[0];
type HealthMethods = Parameters<HealthServer['addService']>[1];

interface WatchCall {
  readonly cancelled: boolean;
  once(event: 'cancelled', listener: () => void): unknown;
}

/** How often the probe is called for watching clients. */
const watchIntervalMs = 1_000;

/**
 * The status reported by the standard health service (`grpc.health.v1.Health`). A single service
 * has the status that was set for it. The server as a whole, whose name is empty, has the status
 * returned by its probe, if any.
 */
export class ServingStatus {
  readonly #clock: Clock;
  readonly #health = new HealthImplementation();
  readonly #isServing = new Map<string, boolean>();
  readonly #watching = new Set<unknown>();
  #probe: ReadinessProbe | null = null;
  #isPolling = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.set('', false);
  }

  /** Watching clients are notified only of changes. */
  set(serviceName: string, isServing: boolean): void {
    if (this.#isServing.get(serviceName) === isServing) return;
    this.#isServing.set(serviceName, isServing);
    this.#health.setStatus(serviceName, isServing ? 'SERVING' : 'NOT_SERVING');
  }

  follow(probe: ReadinessProbe): void {
    this.#probe = probe;
  }

  /** Reports that nothing is served any more. */
  end(): void {
    this.#probe = null;
    for (const serviceName of this.#isServing.keys()) this.set(serviceName, false);
  }

  /** The library implements the protocol. The status is updated before each answer. */
  addTo(server: HealthServer): void {
    this.#health.addToServer({
      addService: (service, methods) => {
        const { check, list, watch } = methods as Record<string, AnyMethod>;
        const current: HealthMethods = {
          check: (...call: unknown[]) => void this.#refresh().then(() => check?.(...call)),
          list: (...call: unknown[]) => void this.#refresh().then(() => list?.(...call)),
          watch: (call: WatchCall) =>
            void this.#refresh().then(() => {
              if (call.cancelled) return;
              watch?.(call);
              this.#watch(call);
            }),
        };
        server.addService(service, current);
      },
    });
  }

  async #refresh(): Promise<void> {
    const probe = this.#probe;
    const isServing = await probe?.();
    // The status may have ended in the meantime.
    if (isServing !== undefined && probe === this.#probe) this.set('', isServing);
  }

  #watch(call: WatchCall): void {
    this.#watching.add(call);
    call.once('cancelled', () => this.#watching.delete(call));
    if (!this.#isPolling) this.#poll();
  }

  #poll(): void {
    this.#isPolling = this.#watching.size > 0 && this.#probe !== null;
    if (!this.#isPolling) return;
    this.#clock.schedule(watchIntervalMs, () => void this.#refresh().then(() => this.#poll()));
  }
}
