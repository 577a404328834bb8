/**
 * One run of a node's program. It dies between two operations or during one, and does nothing
 * afterwards.
 */
export class SimulatedProcess {
  #onDeath: (() => void)[] = [];
  #isAlive = true;
  operations = 0;
  /** The number of the operation during which it dies. */
  dieAt = Infinity;
  /** It dies during the next operation of this kind. */
  dieIn: string | null = null;
  /** The operation during which it died, if any. */
  diedIn = 'none';

  get isAlive(): boolean {
    return this.#isAlive;
  }

  onDeath(listener: () => void): void {
    this.#onDeath.push(listener);
  }

  /**
   * Call it when a disk operation starts. Returns false when the process dies during the operation.
   * Throws when it is already dead.
   */
  operation(what: string): boolean {
    if (!this.#isAlive) throw killed();
    if (++this.operations < this.dieAt && what !== this.dieIn) return true;
    this.diedIn = what;
    this.kill();
    return false;
  }

  kill(): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    for (const listener of this.#onDeath.splice(0)) listener();
  }
}

export function killed(): Error {
  return new Error('the process was killed');
}
