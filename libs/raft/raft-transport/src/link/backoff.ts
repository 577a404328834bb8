import type { Random } from '@kiwi/raft-core';

/**
 * Delays between dials. The first retry after a working connection is immediate. Then delays double
 * from `minMs` to `maxMs`. Each is randomly shortened by up to half, so that the nodes of a cluster
 * do not dial at the same time.
 */
export class Backoff {
  readonly #minMs: number;
  readonly #maxMs: number;
  readonly #random: Random;
  #failures = 0;

  constructor(minMs: number, maxMs: number, random: Random) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
    this.#random = random;
  }

  /** Milliseconds to wait before the next dial. */
  nextDelayMs(): number {
    const failures = this.#failures++;
    if (failures === 0) return 0;
    const fullMs = Math.min(this.#maxMs, this.#minMs * 2 ** (failures - 1));
    return fullMs * (1 - this.#random.next() / 2);
  }

  /**
   * How long the next dial may take. It doubles up to `4 * timeoutMs`, so that nodes on a busy
   * machine do not cut connections that are nearly complete.
   */
  dialTimeoutMs(timeoutMs: number): number {
    return timeoutMs * 2 ** Math.min(2, Math.max(0, this.#failures - 1));
  }

  /** Call it when a dial succeeded, or when the next one will probably succeed. */
  reset(): void {
    this.#failures = 0;
  }
}
