/** Keeps the newest items, each with its own time. */
export class History<Item extends { readonly atMs: number }> {
  readonly #countMax: number;
  #items: Item[] = [];

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /** Drops items that are not newer than the newest one. */
  add(items: readonly Item[]): void {
    for (const item of items) if (item.atMs > this.newestMs) this.#items.push(item);
    if (this.#items.length > this.#countMax) this.#items = this.#items.slice(-this.#countMax);
  }

  /** 0 without items. */
  get newestMs(): number {
    return this.#items.at(-1)?.atMs ?? 0;
  }

  /** The items later than `atMs`, the oldest first. */
  after(atMs: number): readonly Item[] {
    const first = this.#items.findIndex((item) => item.atMs > atMs);
    return first < 0 ? [] : this.#items.slice(first);
  }

  clear(): void {
    this.#items = [];
  }
}
