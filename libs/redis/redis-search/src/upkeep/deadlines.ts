import { mapEntryBytes, NameMap, stringBytes, unshared } from '@kiwi/datatypes';

interface Deadline {
  readonly key: string;
  timeMs: number;
  position: number;
}

/** The object with its time, and its place in the heap. */
const deadlineBytes = 72;

/**
 * When the documents of an index expire, as a binary heap. The keyspace knows that too, but only
 * among all other keys, and partly on disk.
 */
export class Deadlines {
  bytes = 0;
  readonly #byKey = new NameMap<Deadline>();
  readonly #heap: Deadline[] = [];

  /** It is Infinity if there is none. */
  get firstMs(): number {
    return this.#heap[0]?.timeMs ?? Infinity;
  }

  /** Removes and returns the key of `firstMs`. */
  takeFirst(): string {
    const first = this.#heap[0] as Deadline;
    this.#remove(first);
    return first.key;
  }

  /** Infinity removes the key. */
  set(key: string, timeMs: number): void {
    let deadline = this.#heap.length === 0 ? undefined : this.#byKey.get(key);
    if (timeMs === Infinity) return deadline && this.#remove(deadline);
    if (deadline === undefined) {
      deadline = { key: unshared(key), timeMs, position: this.#heap.length };
      this.#byKey.set(deadline.key, deadline);
      this.#heap.push(deadline);
      this.bytes += bytesOf(key);
    }
    deadline.timeMs = timeMs;
    this.#sift(deadline, deadline.position);
  }

  #remove(deadline: Deadline): void {
    this.#byKey.delete(deadline.key);
    this.bytes -= bytesOf(deadline.key);
    const last = this.#heap.pop() as Deadline;
    if (last !== deadline) this.#sift(last, deadline.position);
  }

  /** Puts a deadline where it belongs, starting from a free position. */
  #sift(deadline: Deadline, from: number): void {
    const heap = this.#heap;
    const timeAt = (position: number) => heap[position]?.timeMs ?? Infinity;
    let free = from;
    const fillFrom = (position: number): void => {
      (heap[free] = heap[position] as Deadline).position = free;
      free = position;
    };
    while (free > 0 && timeAt((free - 1) >> 1) > deadline.timeMs) fillFrom((free - 1) >> 1);
    while (free >= from) {
      const left = 2 * free + 1;
      const child = timeAt(left + 1) < timeAt(left) ? left + 1 : left;
      if (timeAt(child) >= deadline.timeMs) break;
      fillFrom(child);
    }
    (heap[free] = deadline).position = free;
  }
}

function bytesOf(key: string): number {
  return deadlineBytes + mapEntryBytes + stringBytes(key.length);
}
