/** Powers of two. */
const capacityMin = 16;
const idleCapacityMax = 256;

/** First in, first out, in a ring. A steady pipeline reuses it, and allocates nothing. */
export class Queue<T> {
  /** Only the queue changes it. */
  length = 0;
  private ring = emptyRing<T>(capacityMin);
  private head = 0;

  at(position: number): T | undefined {
    return position < this.length ? this.ring[this.indexOf(position)] : undefined;
  }

  push(item: T): void {
    if (this.length === this.ring.length) this.grow();
    this.ring[this.indexOf(this.length++)] = item;
  }

  /** The queue must not be empty. */
  shift(): T {
    const item = this.ring[this.head] as T;
    this.ring[this.head] = undefined;
    this.head = this.indexOf(1);
    if (--this.length > 0) return item;
    this.head = 0;
    if (this.ring.length > idleCapacityMax) this.ring = emptyRing(capacityMin);
    return item;
  }

  takeAll(): T[] {
    return Array.from({ length: this.length }, () => this.shift());
  }

  private indexOf(position: number): number {
    return (this.head + position) & (this.ring.length - 1);
  }

  private grow(): void {
    const ring = emptyRing<T>(2 * this.length);
    for (let i = 0; i < this.length; i++) ring[i] = this.at(i);
    this.ring = ring;
    this.head = 0;
  }
}

function emptyRing<T>(capacity: number): (T | undefined)[] {
  return new Array<T | undefined>(capacity).fill(undefined);
}
