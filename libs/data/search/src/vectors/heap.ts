/** Documents with a key each. The smallest key is on top. */
export class Heap {
  readonly #keys: number[] = [];
  readonly #documents: number[] = [];

  get size(): number {
    return this.#keys.length;
  }

  get topKey(): number {
    return this.#keys[0] as number;
  }

  push(key: number, document: number): void {
    const keys = this.#keys;
    const documents = this.#documents;
    let at = keys.length;
    while (at > 0 && (keys[(at - 1) >> 1] as number) > key) {
      const parent = (at - 1) >> 1;
      keys[at] = keys[parent] as number;
      documents[at] = documents[parent] as number;
      at = parent;
    }
    keys[at] = key;
    documents[at] = document;
  }

  /** Removes the top, and returns its document. */
  pop(): number {
    const top = this.#documents[0] as number;
    const key = this.#keys.pop() as number;
    const document = this.#documents.pop() as number;
    if (this.#keys.length > 0) this.#replaceTop(key, document);
    return top;
  }

  #replaceTop(key: number, document: number): void {
    const keys = this.#keys;
    const documents = this.#documents;
    let at = 0;
    for (let child = 1; child < keys.length; child = 2 * at + 1) {
      if (child + 1 < keys.length)
        child += +((keys[child + 1] as number) < (keys[child] as number));
      if ((keys[child] as number) >= key) break;
      keys[at] = keys[child] as number;
      documents[at] = documents[child] as number;
      at = child;
    }
    keys[at] = key;
    documents[at] = document;
  }
}
