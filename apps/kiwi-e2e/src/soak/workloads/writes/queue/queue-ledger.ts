/**
 * Records the operations on a list into which one client pushes numbers and from which others pop
 * them with blocking commands. Together with the remaining list, the replies show whether the
 * result is valid: no number is lost or duplicated, and all are popped in the order in which they
 * were pushed.
 */
export class QueueLedger {
  /** The key of the list. */
  readonly key: string;
  /** If set, a script pushes, and writes a value of its own making to this key. */
  readonly scriptKey: string | null;
  readonly #pushed: number[] = [];
  /** Pushes with an unknown outcome. */
  readonly #unknownPushes = new Set<number>();
  readonly #popped: number[] = [];
  /** Number of pops with an unknown outcome. Each may have removed a number, or given it back. */
  #unknownPops = 0;
  /** Numbers that may be out of order since the last check, because pops gave numbers back. */
  #givenBack: ReadonlySet<number> = new Set();
  #next = 1;
  /** Total number of popped numbers according to the replies. */
  delivered = 0;

  constructor(key: string, { isScripted = false } = {}) {
    this.key = key;
    this.scriptKey = isScripted ? `{${key}}:script` : null;
  }

  /** False while the outcome of a push is unknown. Then nothing may be pushed. */
  get certain(): boolean {
    return this.#unknownPushes.size === 0;
  }

  /** The next number to push. */
  next(): number {
    return this.#next++;
  }

  pushed(number: number): void {
    this.#pushed.push(number);
  }

  pushLost(number: number): void {
    this.#pushed.push(number);
    this.#unknownPushes.add(number);
  }

  popAnswered(number: number): void {
    this.#popped.push(number);
    this.delivered++;
  }

  popLost(): void {
    this.#unknownPops++;
  }

  /**
   * Compares the records with the remaining list when no client pushes or pops, and starts over
   * with this list. Returns descriptions of all errors.
   * @param left numbers in the list, beginning at the end from which they are popped
   */
  settle(left: readonly number[]): string[] {
    const faults: string[] = [];
    const seen = new Set<number>();
    const all = [...this.#popped, ...left];
    const known = new Set(this.#pushed);
    for (const number of all) {
      if (!known.has(number)) faults.push(`${this.key}: ${number} was never pushed`);
      if (seen.has(number)) faults.push(`${this.key}: ${number} is there twice`);
      seen.add(number);
    }
    const lastPopped = Math.max(0, ...this.#popped);
    const givenBack = left.slice(0, startOfOrder(left, lastPopped));
    const gone = this.#pushed.filter((n) => !seen.has(n) && !this.#unknownPushes.has(n));
    const touched = [...gone, ...givenBack.filter((number) => !this.#givenBack.has(number))];
    if (touched.length > this.#unknownPops) {
      faults.push(
        `${this.key}: ${touched.slice(0, 10).join(' ')} gone or out of order, and only ` +
          `${this.#unknownPops} pops have no answer; ${left.join(' ')} is left behind ${lastPopped}`,
      );
    }
    const lastGivenBack = Math.max(0, ...givenBack);
    this.#givenBack = new Set(left.filter((number) => number <= lastGivenBack));
    this.#pushed.splice(0, Infinity, ...left);
    this.#unknownPushes.clear();
    this.#popped.length = 0;
    this.#unknownPops = 0;
    return faults;
  }
}

/**
 * Where the numbers begin that were never popped: they are in order, and behind the last popped
 * one. A pop that takes a number after its client was answered gives it back, at the beginning of
 * the list. Meanwhile others may have popped the next numbers, or given them back before.
 */
function startOfOrder(left: readonly number[], lastPopped: number): number {
  let start = left.length;
  let next = Infinity;
  for (let number = left[start - 1]; number !== undefined; number = left[start - 1]) {
    if (number >= next || number <= lastPopped) break;
    next = number;
    start--;
  }
  return start;
}
