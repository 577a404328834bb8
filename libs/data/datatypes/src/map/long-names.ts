/**
 * V8 hashes a longer string by its length alone. A Map or Set of many such strings becomes a list,
 * and filling it takes quadratic time.
 */
export const hashedLengthMax = 16_383;

/** Stands in for a long name as the key of a Map or Set, which hashes an object by its identity. */
export interface LongName {
  readonly name: string;
}

/** The name that a key of such a Map or Set stands for. */
export function nameOf(key: string | LongName): string {
  return typeof key === 'string' ? key : key.name;
}

/**
 * The stand-ins for the long names of one Map or Set, sorted for binary search. A dozen comparisons
 * in the engine cost less than one hash in JavaScript, and no choice of names makes them collide.
 * Insertion moves references, but memory holds too few names of this length for that to matter.
 */
export class LongNames {
  readonly #sorted: LongName[] = [];

  find(name: string): LongName | undefined {
    const found = this.#sorted[this.#positionOf(name)];
    return found?.name === name ? found : undefined;
  }

  /** Returns the stand-in of a name, which is new unless the name is known. */
  add(name: string): LongName {
    const position = this.#positionOf(name);
    if (this.#sorted[position]?.name !== name) this.#sorted.splice(position, 0, { name });
    return this.#sorted[position] as LongName;
  }

  /** Forgets a name and returns its stand-in; undefined if it is not known. */
  takeOut(name: string): LongName | undefined {
    const position = this.#positionOf(name);
    return this.#sorted[position]?.name === name ? this.#sorted.splice(position, 1)[0] : undefined;
  }

  /** The number of names that sort before this one. */
  #positionOf(name: string): number {
    let low = 0;
    let high = this.#sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#sorted[middle] as LongName).name < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
