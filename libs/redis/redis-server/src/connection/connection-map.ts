/** A class, because V8 would allocate a literal that always survives in the old generation. */
class Cell<Value> {
  value: Value | undefined;

  constructor(value: Value) {
    this.value = value;
  }
}

/**
 * A map for what lives as long as a connection.
 *
 * When V8 rebuilds the table of a `Map`, the former table keeps its content and points to the new
 * one. Once one of them is in the old generation, all that passes through the map survives until a
 * major collection. So this map holds each value in a cell, which it empties on deletion.
 */
export class ConnectionMap<Value extends object> {
  readonly #cells = new Map<number, Cell<Value>>();

  get size(): number {
    return this.#cells.size;
  }

  get(id: number): Value | undefined {
    return this.#cells.get(id)?.value;
  }

  set(id: number, value: Value): void {
    this.#cells.set(id, new Cell(value));
  }

  delete(id: number): boolean {
    const cell = this.#cells.get(id);
    if (cell !== undefined) cell.value = undefined;
    return this.#cells.delete(id);
  }

  /** It may change during the iteration, as a `Map` may. A generator would be slower. */
  [Symbol.iterator](): Iterator<Value> {
    const cells = this.#cells.values();
    return {
      next: () => {
        const { done, value: cell } = cells.next();
        return { done, value: cell?.value } as IteratorResult<Value>;
      },
    };
  }
}
