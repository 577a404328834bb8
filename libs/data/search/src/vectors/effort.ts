/** Counts the work of a query, in about nanoseconds, and says when a step is over. */
export class Effort {
  #spent = 0;

  add(work: number): void {
    this.#spent += work;
  }

  isStepOver(work: number): boolean {
    this.#spent += work;
    if (this.#spent < 200_000) return false;
    this.#spent = 0;
    return true;
  }
}

/** The work of putting a document into a heap, or of taking it out. */
export const heapWork = 80;
