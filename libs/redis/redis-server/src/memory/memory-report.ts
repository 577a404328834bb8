import type { Logger } from '@kiwi/kernel';
import type { MemoryGuard } from '@kiwi/replica';

/**
 * Memory counts as available again after this many calls without rejections. A single deleted key
 * is not enough.
 */
const calmLooks = 10;

/** Logs when writes start and stop being rejected for lack of memory. */
export class MemoryReport {
  readonly #memory: MemoryGuard;
  readonly #logger: Logger;
  #isFull = false;
  #looksSinceFull = 0;

  constructor(memory: MemoryGuard, logger: Logger) {
    this.#memory = memory;
    this.#logger = logger;
  }

  /** Call it once a second. */
  look(): void {
    const { isFull, exceededLimit, usedBytes } = this.#memory;
    this.#looksSinceFull = isFull ? 0 : this.#looksSinceFull + 1;
    if (isFull && !this.#isFull) {
      this.#isFull = true;
      const { fullDisk } = this.#memory;
      const limit =
        fullDisk === null ? (exceededLimit ?? 'another member') : `disk of member ${fullDisk}`;
      this.#logger.warn('memory_full', { limit, usedBytes: Math.round(usedBytes) });
    } else if (this.#isFull && this.#looksSinceFull >= calmLooks) {
      this.#isFull = false;
      this.#logger.info('memory_available', { usedBytes: Math.round(usedBytes) });
    }
  }
}
