/** Taken items are removed from the array when there are this many, or when no others are left. */
const takenMax = 10_000;

/**
 * A first-in, first-out queue. Unlike `shift` of a long array, `take` does not slow down with the
 * length.
 */
export class Queue<T> {
  #items: T[] = [];
  /** Items before this index have been taken. */
  #first = 0;

  push(item: T): void {
    this.#items.push(item);
  }

  /** The oldest item; undefined when there is none. */
  take(): T | undefined {
    if (this.#first === this.#items.length) return undefined;
    const item = this.#items[this.#first++];
    if (this.#first === this.#items.length || this.#first === takenMax) {
      this.#items.splice(0, this.#first);
      this.#first = 0;
    }
    return item;
  }
}
