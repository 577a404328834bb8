import { hook } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import { foundingOwnership, hasSlot, isInRange } from '@kiwi/sharding';
import type { Ownership, PinnedList, Shard, SlotRange, SlotRanges } from '@kiwi/sharding';
import { MoveHolds } from './move-holds.ts';
import type {
  IncomingMove,
  OutgoingMove,
  SlotChange,
  StoredSlots,
  PendingRequeue,
} from './stored-slots.ts';

/** It is part of the replicated behaviour. Older changes raise the floor. */
const changesMax = 64;

/**
 * Which slots this shard owns, and since when. It is part of the replicated state. `SlotMoves`
 * changes it, and `SlotGate` decides by it.
 */
export class OwnedSlots {
  /** It is 0 without shards. */
  readonly index: number;
  /** See `Ownership`. */
  epoch = 0;
  count = 1;
  slots: SlotRanges = [];
  keepsAllSlots = false;
  /** For a command that was routed at an earlier epoch, all slots count as changed. */
  floor = 0;
  /** For each other shard, the highest of its epochs that a step of this log has followed. */
  follows = new Map<number, number>();
  outgoing: OutgoingMove | null = null;
  incoming: IncomingMove | null = null;
  readonly holds = new MoveHolds();
  strays: readonly PendingRequeue[] = [];
  /** For each other shard, the number of the last requeue that it has sent here. */
  returned = new Map<number, number>();
  /** Called inside `apply` for each new epoch, and after a load. */
  readonly onChanged = hook();
  /** Called inside `apply` when keys may change elsewhere from now on. Null stands for any slot. */
  readonly onReleased = hook<SlotRange | null>();
  /** Called inside `apply` for each logged command or transaction that does not run. */
  readonly onTurnedBack = hook();
  readonly #keyspace: Keyspace;
  readonly #pinned: { readonly list: PinnedList };
  readonly #founding: Ownership;
  readonly #endAllClients: () => void;
  #changes: readonly SlotChange[] = [];

  /**
   * @param shard see `foundingOwnership`
   * @param endAllClients ends all waits and watches
   */
  constructor(
    keyspace: Keyspace,
    shard: Shard | null,
    pinned: { readonly list: PinnedList },
    endAllClients: () => void,
  ) {
    this.index = shard?.index ?? 0;
    this.#keyspace = keyspace;
    this.#pinned = pinned;
    this.#founding = foundingOwnership(shard ?? { index: 0, count: 1 }, []);
    this.#endAllClients = endAllClients;
    this.replaceWith(null);
  }

  get ownership(): Ownership {
    const { epoch, slots, count, outgoing, keepsAllSlots } = this;
    const frozen = outgoing?.phase === 'frozen' ? [rangeOf(outgoing)] : [];
    return {
      epoch,
      slots,
      frozen,
      count,
      pinned: this.pinned,
      ...(keepsAllSlots && { keepsAllSlots }),
    };
  }

  get pinned(): PinnedList {
    return this.#pinned.list;
  }

  /** Whether this is the only shard in use, where everything works as without shards. */
  get isAlone(): boolean {
    return this.index === 0 && this.count === 1;
  }

  /** Whether calls may use any keys together. Feeds have their parts until the shard is alone. */
  get hasAllKeys(): boolean {
    return this.isAlone || this.keepsAllSlots;
  }

  get isMoving(): boolean {
    return this.outgoing !== null || this.incoming !== null;
  }

  /** Whether another shard may still need a word from this one, or the reverse. */
  get isBusy(): boolean {
    return this.isMoving || this.strays.length > 0;
  }

  /** Whether commands may use the keys of a slot, in the databases that are not pinned. */
  isOpen(slot: number, isWrite: boolean): boolean {
    const { outgoing } = this;
    const isFrozen = outgoing?.phase === 'frozen' && isInRange(outgoing, slot);
    return hasSlot(this.slots, slot) && !(isWrite && isFrozen);
  }

  /** Works like {@link isOpen}, for any database. */
  isOpenIn(db: number, slot: number, isWrite: boolean): boolean {
    return this.pinned.includes(db) ? this.index === 0 : this.isOpen(slot, isWrite);
  }

  /** Whether a slot has been frozen, thawed, given up or taken after an epoch above the floor. */
  hasChanged(slot: number, since: number): boolean {
    return this.#changes.some((change) => change.epoch > since && isInRange(change, slot));
  }

  /** Notes that the present step comes after an epoch of another shard. */
  follow(shard: number, epoch: number): void {
    this.follows.set(shard, Math.max(epoch, this.follows.get(shard) ?? 0));
  }

  /** The epoch of the next change, which is above `after` too. */
  nextEpoch(after = 0): number {
    return Math.max(this.epoch, after) + 1;
  }

  /**
   * Ends a change by raising the epoch.
   * @param range the slots whose state has changed
   */
  raise(after = 0, range: SlotRange | null = null): void {
    // Routers take more care of a shard that has an epoch, so its first one concerns all commands.
    if (this.epoch === 0) this.floor = this.nextEpoch(after);
    this.epoch = this.nextEpoch(after);
    // Routers then let a pipeline run on behind FLUSHDB or KEYS, so all of it must be turned back.
    if (this.keepsAllSlots) this.floor = this.epoch;
    if (range !== null) {
      const changes = [...this.#changes, { ...rangeOf(range), epoch: this.epoch }];
      if (changes.length > changesMax) this.floor = Math.max(this.floor, changes[0]?.epoch ?? 0);
      this.#changes = changes.slice(-changesMax);
    }
    this.guardKeys();
    this.onChanged.emit();
  }

  /** Ends a change that concerns all keys. Whatever was routed before it is routed again. */
  changeAll(after = 0): void {
    this.floor = this.nextEpoch(after);
    this.#changes = [];
    this.raise(after);
    this.#endAllClients();
    this.onReleased.emit(null);
  }

  /** Keeps the keys of the present move from expiring, and hides those that are not owned. */
  guardKeys(): void {
    const keyspace = this.#keyspace;
    const move = this.incoming ?? (this.outgoing?.phase === 'cancelled' ? null : this.outgoing);
    const isHidden = move !== null && move.phase !== 'frozen';
    keyspace.moving.resting = move;
    keyspace.moving.shownSlots = isHidden ? (slot) => !isInRange(move, slot) : null;
    keyspace.moving.unmovedDatabases = this.pinned;
  }

  /** Null while the shard is as it was founded. */
  stored(): StoredSlots | null {
    const { epoch, slots, count, floor, outgoing, incoming, strays } = this;
    const { untilMs: heldUntilMs, named: holds } = this.holds;
    if (epoch === 0 && heldUntilMs === 0 && holds.length === 0 && !this.isBusy) return null;
    return {
      epoch,
      slots,
      count,
      floor,
      outgoing,
      incoming,
      heldUntilMs,
      strays,
      changes: this.#changes,
      follows: [...this.follows],
      returned: [...this.returned],
      ...(holds.length > 0 && { holds }),
      ...(this.keepsAllSlots && { keepsAllSlots: true }),
    };
  }

  replaceWith(stored: StoredSlots | null): void {
    ({ epoch: this.epoch, slots: this.slots, count: this.count } = stored ?? this.#founding);
    this.keepsAllSlots = stored?.keepsAllSlots === true;
    this.floor = stored?.floor ?? 0;
    this.#changes = stored?.changes ?? [];
    this.follows = new Map(stored?.follows);
    this.outgoing = stored?.outgoing ?? null;
    this.incoming = stored?.incoming ?? null;
    this.holds.replaceWith(stored?.heldUntilMs, stored?.holds);
    this.strays = stored?.strays ?? [];
    this.returned = new Map(stored?.returned);
    this.guardKeys();
    this.onChanged.emit();
  }
}

export function rangeOf({ first, last }: SlotRange): SlotRange {
  return { first, last };
}
