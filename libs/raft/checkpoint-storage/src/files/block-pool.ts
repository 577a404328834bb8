/**
 * Buffers of one size that are used again. New memory costs as much as filling it, and the garbage
 * collector returns it late.
 */
export class BlockPool {
  readonly #blockBytes: number;
  readonly #free: Buffer[] = [];

  constructor(blockBytes: number) {
    this.#blockBytes = blockBytes;
  }

  take(): Buffer {
    return this.#free.pop() ?? Buffer.allocUnsafeSlow(this.#blockBytes);
  }

  giveBack(block: Buffer): void {
    this.#free.push(block);
  }
}
