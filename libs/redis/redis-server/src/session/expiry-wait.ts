import type { Barrier } from './input-gate.ts';
import type { Services } from './server-context.ts';

const lookMs = 5;
/** The leader checks its memory ten times a second, and its verdict must reach this node. */
const verdictMs = 250;
/** On a node that is really full, some key may expire at any time. Its refusals must stay quick. */
const quickRefusalsMs = 1_000;

interface Writer {
  readonly context: Services<'clock' | 'coordinator' | 'keyspace'>;
  readonly gate: { barrier: Barrier | null };
  resume(): void;
}

/** Holds back a write for which there is no memory, until the data that had expired are deleted. */
export class ExpiryWait {
  #quickUntilMs = -Infinity;

  /** @param lacksMemory whether the write would be refused now */
  holds(writer: Writer, lacksMemory: () => boolean): boolean {
    const { clock, coordinator, keyspace } = writer.context;
    const { expiry, clocks } = coordinator;
    const startMs = clock.now();
    const arrivalMs = clocks.now();
    if (startMs < this.#quickUntilMs) return false;
    const isVerdictOld = Math.abs(arrivalMs - keyspace.clock.lastExpiryMs) < verdictMs;
    const mayGainMemory = isVerdictOld || expiry.hasExpiredBy(arrivalMs);
    if (!mayGainMemory || !lacksMemory()) return false;
    // Later, the client may have given up, and would send the write again.
    const latestMs = startMs + coordinator.requestTimeoutMs;
    let untilMs = startMs + verdictMs;
    const look = (): void => {
      if (writer.gate.barrier !== 'expiry') return;
      if (!lacksMemory()) return writer.resume();
      const nowMs = clock.now();
      if (expiry.hasExpiredBy(arrivalMs)) untilMs = nowMs + verdictMs;
      if (nowMs < Math.min(untilMs, latestMs)) return void clock.schedule(lookMs, look);
      this.#quickUntilMs = nowMs + quickRefusalsMs;
      writer.resume();
    };
    writer.gate.barrier = 'expiry';
    clock.schedule(lookMs, look);
    return true;
  }
}
