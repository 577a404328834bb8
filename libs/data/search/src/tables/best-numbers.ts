/** Keeps the first few of the numbers that it is offered, by an order without ties. */
export class BestNumbers {
  /** A binary heap with the worst at its root. */
  readonly numbers: number[] = [];
  private readonly count: number;
  private readonly compare: (a: number, b: number) => number;

  /** The count is at least 1. */
  constructor(count: number, compare: (a: number, b: number) => number) {
    this.count = count;
    this.compare = compare;
  }

  /** Returns the number that is out now, which may be the offered one, or -1. */
  offer(number: number): number {
    const { numbers, compare } = this;
    if (numbers.length < this.count) {
      this.rise(number);
      return -1;
    }
    const worst = numbers[0] as number;
    if (compare(number, worst) > 0) return number;
    this.sink(number);
    return worst;
  }

  private rise(number: number): void {
    const { numbers, compare } = this;
    let at = numbers.push(number) - 1;
    for (; at > 0; at = (at - 1) >>> 1) {
      const parent = numbers[(at - 1) >>> 1] as number;
      if (compare(number, parent) < 0) break;
      numbers[at] = parent;
    }
    numbers[at] = number;
  }

  private sink(number: number): void {
    const { numbers, compare } = this;
    let at = 0;
    for (let child = 1; child < numbers.length; child = 2 * at + 1) {
      const hasSibling = child + 1 < numbers.length;
      if (hasSibling && compare(numbers[child + 1] as number, numbers[child] as number) > 0)
        child++;
      if (compare(number, numbers[child] as number) > 0) break;
      numbers[at] = numbers[child] as number;
      at = child;
    }
    numbers[at] = number;
  }
}
