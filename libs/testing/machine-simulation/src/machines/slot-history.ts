import { keySlot } from '@kiwi/keyspace';
import { SlotTable } from '@kiwi/sharding';
import type { Ownership } from '@kiwi/sharding';
import type { Scheduler } from '../time/scheduler.ts';

/** Which shard has owned each slot at each time. A change counts once any member has applied it. */
export class SlotHistory {
  readonly #scheduler: Scheduler;
  readonly #periods: { readonly table: SlotTable; readonly untilMs: number }[] = [];
  #table: SlotTable;

  /** @param shards the number with which the cluster is founded */
  constructor(scheduler: Scheduler, shards: number) {
    this.#scheduler = scheduler;
    this.#table = SlotTable.founding(shards);
  }

  /** No process knows a newer one. */
  get table(): SlotTable {
    return this.#table;
  }

  learn(shard: number, ownership: Ownership): void {
    const table = this.#table.with(shard, ownership);
    if (table === this.#table) return;
    this.#periods.push({ table: this.#table, untilMs: this.#scheduler.now });
    this.#table = table;
  }

  ownerOf(key: string): number {
    return this.#table.ownerOf(keySlot(key));
  }

  /** The shards that have owned any of these keys at some time between the two. */
  ownersOf(keys: readonly string[], fromMs: number, toMs: number): ReadonlySet<number> {
    const slots = keys.map((key) => keySlot(key));
    const owners = new Set<number>();
    for (const { table, untilMs } of [
      ...this.#periods,
      { table: this.#table, untilMs: Infinity },
    ]) {
      if (untilMs < fromMs) continue;
      for (const slot of slots) owners.add(table.ownerOf(slot));
      if (untilMs > toMs) break;
    }
    return owners;
  }

  /** A key that begins with the prefix for each shard that has slots, by shard. */
  keyPerShard(prefix: string): ReadonlyMap<number, string> {
    const keys = new Map<number, string>();
    // A shard may have so few slots that no key is found soon.
    for (let i = 0; keys.size < this.#table.count && i < 200; i++)
      keys.set(this.ownerOf(`${prefix}:${i}`), `${prefix}:${i}`);
    return keys;
  }
}
