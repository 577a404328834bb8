import { NameMap } from './name-map.ts';

/** The Set for names that clients choose; see `NameMap`. */
export class NameSet implements Iterable<string> {
  readonly #names = new NameMap<true>();

  constructor(names: Iterable<string> = []) {
    for (const name of names) this.add(name);
  }

  get size(): number {
    return this.#names.size;
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  add(name: string): this {
    this.#names.set(name, true);
    return this;
  }

  delete(name: string): boolean {
    return this.#names.delete(name);
  }

  clear(): void {
    this.#names.clear();
  }

  [Symbol.iterator](): IterableIterator<string> {
    return this.#names.keys();
  }
}

/** A `NameSet` that may be read but not changed. */
export type ReadonlyNameSet = Omit<NameSet, 'add' | 'delete' | 'clear'>;
