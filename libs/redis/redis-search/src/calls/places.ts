import type { Task } from './task.ts';

/** Limits how many tasks are within a part of their work. The others wait in order. */
export class Places {
  readonly #count: number;
  readonly #waiting = new Set<() => void>();
  #taken = 0;

  constructor(count: number) {
    this.#count = count;
  }

  *within<T>(task: Task<T>): Task<T> {
    let hasPlace = this.#waiting.size === 0 && this.#taken < this.#count;
    let admit = (): void => undefined;
    if (hasPlace) this.#taken++;
    try {
      if (!hasPlace) {
        yield new Promise<void>((resolve) => {
          admit = () => {
            hasPlace = true;
            this.#taken++;
            resolve();
          };
          this.#waiting.add(admit);
        });
      }
      return yield* task;
    } finally {
      if (hasPlace) this.#leave();
      else this.#waiting.delete(admit);
    }
  }

  #leave(): void {
    this.#taken--;
    for (const admit of this.#waiting) {
      if (this.#taken >= this.#count) return;
      this.#waiting.delete(admit);
      admit();
    }
  }
}
