/** The distance beyond which nothing is among the nearest, given the distances so far. */
export class Limit {
  value: number;
  readonly #count: number;
  /** The best distances, as a binary heap with the largest at its root. */
  readonly #best: number[] = [];

  /** Either may be infinite. */
  constructor(count: number, radius: number) {
    this.value = radius;
    this.#count = count;
  }

  /** Notes a further document that is at most so far away. */
  note(distance: number): void {
    if (this.#count === Infinity || !(distance < this.value)) return;
    const best = this.#best;
    const count = this.#count;
    let at = best.length;
    if (at < count) {
      for (; at > 0 && (best[(at - 1) >> 1] as number) < distance; at = (at - 1) >> 1) {
        best[at] = best[(at - 1) >> 1] as number;
      }
    } else {
      at = 0;
      for (let child = 1; child < count; child = 2 * at + 1) {
        if (child + 1 < count) child += +((best[child + 1] as number) > (best[child] as number));
        if ((best[child] as number) <= distance) break;
        best[at] = best[child] as number;
        at = child;
      }
    }
    best[at] = distance;
    if (best.length === count) this.value = best[0] as number;
  }
}
