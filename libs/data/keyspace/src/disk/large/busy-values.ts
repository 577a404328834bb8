import type { HeapValue } from '../../arena/heap-values.ts';
import { residentValueBytes } from '../../memory/table-memory.ts';
import { wholeValueBytesMax } from './huge-keys.ts';

/** The clock keeps a value in use by itself, unless it exceeds both of these. */
const budgetShare = 1 / 4;
const bytesMin = 256 * 1024;
/** `Keyspace.tidy` counts these in about ten seconds. */
const idleTicksMax = 100;

/**
 * Values that are in use and too large for the budget. They stay in memory beyond it, because
 * loading one for each command would stall the node. Together they take up to
 * {@link wholeValueBytesMax}, or as much as the last one.
 */
export class BusyValues {
  bytes = 0;
  /** With 0, no value stays. */
  budgetBytes = 0;
  /** The least recently used one is first. */
  readonly #values = new Map<HeapValue, { readonly bytes: number; readonly tick: number }>();
  #tick = 0;

  has(value: HeapValue): boolean {
    return this.#values.has(value);
  }

  used(value: HeapValue): void {
    this.forget(value);
    const bytes = residentValueBytes(value);
    if (this.budgetBytes === 0 || bytes < Math.max(bytesMin, this.budgetBytes * budgetShare))
      return;
    this.bytes += bytes;
    for (const other of this.#values.keys()) {
      if (this.bytes > wholeValueBytesMax) this.forget(other);
    }
    this.#values.set(value, { bytes, tick: this.#tick });
  }

  forget(value: HeapValue): void {
    this.bytes -= this.#values.get(value)?.bytes ?? 0;
    this.#values.delete(value);
  }

  /** Lets time pass. */
  tick(): void {
    this.#tick++;
    for (const [value, { tick }] of this.#values) {
      if (this.#tick - tick > idleTicksMax) this.forget(value);
    }
  }
}
