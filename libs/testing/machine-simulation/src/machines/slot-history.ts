import type { Cancel } from '@kiwi/kernel';
import { keySlot } from '@kiwi/keyspace';
import { SlotTable } from '@kiwi/sharding';
import type { Ownership, SlotRange } from '@kiwi/sharding';
import type { Scheduler } from '../time/scheduler.ts';

/** The steps that raise an epoch. `PIECE` is the last piece, and `SHARDS` a new number in use. */
export const moveSteps = ['FREEZE', 'PIECE', 'RELEASE', 'ACTIVATE', 'CANCEL', 'SHARDS'] as const;
export type MoveStep = (typeof moveSteps)[number];

interface AppliedStep {
  readonly name: MoveStep;
  readonly shard: number;
  readonly move: SlotRange | null;
}

/** Moves whose steps are less than this apart belong together. */
const restMs = 100;

/** Which shard has owned each slot at each time. A change counts once any member has applied it. */
export class SlotHistory {
  readonly #scheduler: Scheduler;
  readonly #periods: { readonly table: SlotTable; readonly untilMs: number }[] = [];
  readonly #listeners = new Set<(step: AppliedStep) => void>();
  /** By shard: the times at which it has given up its last slot. */
  readonly #emptiedMs = new Map<number, number[]>();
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
    if (this.#table.hasSlots(shard) && !table.hasSlots(shard))
      this.#emptiedMs.set(shard, [...(this.#emptiedMs.get(shard) ?? []), this.#scheduler.now]);
    this.#periods.push({ table: this.#table, untilMs: this.#scheduler.now });
    this.#table = table;
  }

  /** Whether no step of a move has just happened. */
  get isAtRest(): boolean {
    return this.#scheduler.now - (this.#periods.at(-1)?.untilMs ?? -Infinity) > restMs;
  }

  /** The earliest time at which a shard may have been given up. It may be infinite. */
  get retiringFromMs(): number {
    // The clock of the log may jump, so the wait for the retirement may take no time.
    return Math.min(...[...this.#emptiedMs.values()].flat());
  }

  /** The last time at which a shard with this index has given up its last slot, or else 0. */
  lastOwnedMs(shard: number): number {
    return this.#emptiedMs.get(shard)?.at(-1) ?? 0;
  }

  announce(step: AppliedStep): void {
    for (const listener of this.#listeners) listener(step);
  }

  /** The listener is called inside the apply of a member, so it must not touch any process. */
  onStep(listener: (step: AppliedStep) => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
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

  /** Whether a resharding has taken a step before this time. */
  hasChangedBefore(atMs: number): boolean {
    return this.#periods.some(({ untilMs }) => untilMs < atMs);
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
