import { sumOf } from '@kiwi/kernel';
import type { Clock, Randomness } from '@kiwi/kernel';
import type { Barrier } from './input-gate.ts';

/** A connection may still write at this rate, so that a much lower `maxmemory` is no outage. */
const bytesPerMs = 100;
const waitMsMax = 4_000;
const lookMsMin = 10;

interface Writer {
  readonly context: {
    readonly clock: Pick<Clock, 'now' | 'schedule'>;
    readonly random: Randomness;
    readonly coordinator: { readonly memory: { readonly isOverloaded: boolean } };
  };
  readonly gate: { barrier: Barrier | null };
  resume(): void;
}

/**
 * Holds a write back while eviction is behind. Limiting pipelines is not enough: one large value
 * from each connection takes more memory than the eviction between them frees.
 */
export class EvictionWait {
  #hasWaited = false;

  holds(writer: Writer, args: readonly string[]): boolean {
    if (this.#hasWaited) return (this.#hasWaited = false);
    const { clock, random } = writer.context;
    const waitMs = Math.min(waitMsMax, sumOf(args, ({ length }) => length) / bytesPerMs);
    const untilMs = clock.now() + waitMs;
    // The jitter keeps large writes from all going on at once.
    const lookMs = lookMsMin + Math.floor((random.next() * waitMs) / 8);
    const look = (): void => {
      if (writer.gate.barrier !== 'eviction') return;
      const { isOverloaded } = writer.context.coordinator.memory;
      if (isOverloaded && clock.now() < untilMs) return void clock.schedule(lookMs, look);
      this.#hasWaited = isOverloaded;
      writer.resume();
    };
    writer.gate.barrier = 'eviction';
    clock.schedule(lookMs, look);
    return true;
  }
}
