import type { Ownership, SlotTable } from '@kiwi/sharding';

/** The newest table of slots that a process knows. */
export class KnownSlots {
  readonly #listeners: (() => void)[] = [];
  #table: SlotTable;

  constructor(table: SlotTable) {
    this.#table = table;
  }

  get table(): SlotTable {
    return this.#table;
  }

  onChanged(listener: () => void): void {
    this.#listeners.push(listener);
  }

  learn(shard: number, ownership: Ownership): void {
    this.take(this.#table.with(shard, ownership));
  }

  /** @param table it derives from the present one */
  take(table: SlotTable): void {
    if (table === this.#table) return;
    this.#table = table;
    for (const listener of this.#listeners) listener();
  }
}
