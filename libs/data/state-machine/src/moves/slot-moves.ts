/**
 * A move takes neighbouring slots from a source to a target. Each step is a frame in the log of one
 * of them. A step that is repeated, or comes too late, has no effect.
 *
 * Steps:
 *
 * 1. FREEZE, at the source: writes are turned back, and waits end. Reads go on.
 * 2. PIECE, at the target: it stages keys, which no command sees.
 * 3. RELEASE, at the source, is the commit point: reads are turned back too, and watches break.
 * 4. ACTIVATE, at the target: it owns the slots.
 * 5. DROP, at the source: it deletes the keys silently, and forgets the move.
 *
 * Instead of step 3, the source may CANCEL. Then the target must DISCARD before the DROP.
 *
 * Invariants:
 *
 * - The source stops before the target starts, so at most one shard serves a slot.
 * - Nothing changes the keys of frozen or staged slots, not even their deadlines.
 * - The target drops a complete copy only on the word of the source.
 */
import { dropSlots, isFeedKey, keySlot, revision, stagePiece } from '@kiwi/keyspace';
import type { FeedId, Keyspace } from '@kiwi/keyspace';
import { allSlots, differenceOf, isInRange, unionOf } from '@kiwi/sharding';
import type { SlotRange } from '@kiwi/sharding';
import type { CommandTime } from '../command-time.ts';
import type { Plan } from '../resharding/plan.ts';
import { rangeOf } from './owned-slots.ts';
import type { OwnedSlots } from './owned-slots.ts';
import type { IncomingMove, MoveHold, OutgoingMove } from './stored-slots.ts';

/** Tells whether the wait or watch of a key must end. */
export type KeyTest = (db: number, key: string) => boolean;

interface SlotMovesHost {
  readonly keyspace: Keyspace;
  readonly executor: { readonly time: CommandTime };
  readonly slots: OwnedSlots;
  readonly resharding: { readonly takesSlots: boolean; readonly plan: Plan | null };
  readonly followed: { readonly isFollowing: boolean };
  readonly waits: { endWaitsOf(isConcerned: KeyTest): void };
  readonly watches: { breakThoseOf(isConcerned: KeyTest): void };
}

/** Names a move at its target. */
interface MoveName {
  readonly from: number;
  readonly number: number;
}

export interface Piece extends MoveName, SlotRange {
  /** See `OutgoingMove.basis`. */
  readonly basis: number;
  /** The first has the index 0. */
  readonly index: number;
  readonly isLast: boolean;
  readonly content: string;
}

export interface Activation extends MoveName {
  /** The epoch and the clocks of the source, at RELEASE or later. */
  readonly after: number;
  readonly clockMs: number;
  readonly feedPosition: FeedId;
}

export class SlotMoves {
  readonly #host: SlotMovesHost;
  readonly #slots: OwnedSlots;

  constructor(host: SlotMovesHost) {
    this.#host = host;
    this.#slots = host.slots;
  }

  /**
   * Returns whether this very step has begun a move.
   * @param epoch the source's own, for which the move was planned
   */
  freeze(to: number, basis: number, epoch: number, range: SlotRange): boolean {
    const slots = this.#slots;
    const isOwned = range.first <= range.last && differenceOf([range], slots.slots).length === 0;
    if (!this.#mayBegin(epoch) || !isOwned || slots.hasAllKeys || to === slots.index) return false;
    const number = slots.nextEpoch(basis);
    slots.outgoing = { ...rangeOf(range), to, number, basis, clockMs: 0, phase: 'frozen' };
    slots.follow(to, basis);
    slots.raise(basis, range);
    this.#host.waits.endWaitsOf(this.#keysOf(range));
    return true;
  }

  /** Returns whether the piece is staged, now or from before. */
  stage({ from, number, basis, index, isLast, content, ...range }: Piece): boolean {
    const slots = this.#slots;
    if (index === 0 && this.#mayBegin(basis) && this.#host.resharding.takesSlots) {
      slots.incoming = { ...rangeOf(range), from, number, pieces: 0, phase: 'staging' };
      slots.follow(from, number);
      slots.guardKeys();
    }
    const move = this.#incoming({ from, number });
    if (move === null || move.phase === 'discarding' || index > move.pieces) return false;
    if (index < move.pieces || move.phase === 'complete') return true;
    if (content !== '') stagePiece(this.#host.keyspace, content);
    slots.incoming = { ...move, pieces: index + 1, phase: isLast ? 'complete' : 'staging' };
    if (isLast) slots.raise(number);
    return true;
  }

  /** @param after the epoch of the target once it had all pieces */
  release(number: number, after: number): void {
    const slots = this.#slots;
    const move = this.#outgoing(number);
    if (move?.phase !== 'frozen') return;
    slots.outgoing = { ...move, clockMs: this.#host.keyspace.clock.appliedMs, phase: 'released' };
    slots.slots = differenceOf(slots.slots, [move]);
    slots.follow(move.to, after);
    slots.raise(after, move);
    this.#host.watches.breakThoseOf(this.#keysOf(move));
    slots.onReleased.emit(rangeOf(move));
  }

  /** The source sends it only after RELEASE. So if the move is not open here, it is done. */
  activate({ after, clockMs, feedPosition, ...name }: Activation): void {
    const slots = this.#slots;
    const move = this.#incoming(name);
    if (move?.phase !== 'complete') return;
    // A key that has expired at the source must not return, and its records must stay in order.
    // Scripts at the source may have seen any microsecond of that millisecond.
    const { feeds } = this.#host.keyspace;
    this.#host.executor.time.advanceTo(clockMs, 1000);
    if (feeds.list.length > 0) feeds.clock.raise(feedPosition);
    slots.incoming = null;
    slots.slots = unionOf(slots.slots, [move]);
    slots.follow(move.from, after);
    slots.raise(after, move);
  }

  cancel(number = this.#slots.outgoing?.number): void {
    const move = this.#outgoing(number);
    if (move?.phase !== 'frozen') return;
    this.#slots.outgoing = { ...move, phase: 'cancelled' };
    this.#slots.raise(0, move);
  }

  /**
   * Deletes some of the staged keys. Returns true when nothing of the move is left or can come.
   * @param after the epoch of the source after CANCEL
   */
  discard({ basis, after, ...name }: MoveName & { basis: number; after: number }): boolean {
    const slots = this.#slots;
    const move = this.#incoming(name);
    if (move === null && slots.epoch !== basis) return true;
    slots.follow(name.from, after);
    if (move !== null) {
      slots.incoming = { ...move, phase: 'discarding' };
      if (!dropSlots(this.#host.keyspace, move)) return false;
      slots.incoming = null;
    }
    // At a new epoch, a first piece that is still on its way is refused.
    slots.raise(after);
    return true;
  }

  /**
   * Deletes some of the released keys, and forgets the move once none is left.
   * @param after the epoch of the target after ACTIVATE or DISCARD
   */
  drop(number: number, after: number): void {
    const slots = this.#slots;
    const move = this.#outgoing(number);
    if (move === null || move.phase === 'frozen') return;
    slots.follow(move.to, after);
    const isOver = move.phase === 'cancelled' || dropSlots(this.#host.keyspace, move);
    slots.outgoing = isOver ? null : { ...move, phase: 'dropping' };
    slots.guardKeys();
    this.followPlan();
  }

  /**
   * Lets shard 0 serve as without shards while it has all slots and none is to leave. The emptied
   * shards stay in use for longer, because of their receipts and feeds.
   */
  followPlan(): void {
    const { slots, keyspace, resharding } = this.#host;
    if (resharding.plan === null || keyspace.revision < revision.sixth) return;
    const { to, phase } = resharding.plan;
    const isStaying = to === 1 || phase === 'stopping' || phase === 'stopped';
    const hasAll = !slots.isMoving && differenceOf(allSlots, slots.slots).length === 0;
    const keepsAll = isStaying && hasAll && !slots.isAlone;
    if (keepsAll === slots.keepsAllSlots) return;
    slots.keepsAllSlots = keepsAll;
    slots.changeAll();
  }

  /** Cancels a move that is not released, and lets none begin for a while. */
  hold(hold: Omit<MoveHold, 'untilMs'> | null): void {
    const { keyspace } = this.#host;
    this.cancel();
    this.#slots.holds.add(
      keyspace.clock.appliedMs,
      keyspace.revision < revision.sixth ? null : hold,
    );
  }

  /** Ends the hold of a holder, and those that have expired. */
  resume(holder?: string): void {
    this.#slots.holds.end(this.#host.keyspace.clock.appliedMs, holder);
  }

  /**
   * The log's clock is about to be set back, so all due keys must go first, also those of a move.
   * That would spoil a copy in progress, so the move ends if this shard can still end it.
   * Returns false while keys are left that belong to another shard.
   */
  clockGoesBack(): boolean {
    const slots = this.#slots;
    this.cancel();
    if (slots.incoming?.phase === 'staging') {
      slots.incoming = { ...slots.incoming, phase: 'discarding' };
    }
    // The keys that have left must not expire here too, or feeds would tell it twice.
    const { outgoing, incoming } = slots;
    const left = incoming?.phase === 'discarding' ? incoming : outgoing;
    slots.holds.replaceWith();
    return left === null || left.phase === 'cancelled' || dropSlots(this.#host.keyspace, left);
  }

  #mayBegin(epoch: number): boolean {
    const { slots, keyspace, followed } = this.#host;
    this.resume();
    const isHeld = slots.holds.isActive(keyspace.clock.appliedMs);
    return epoch === slots.epoch && !slots.isMoving && !isHeld && !followed.isFollowing;
  }

  #outgoing(number: number | undefined): OutgoingMove | null {
    const { outgoing } = this.#slots;
    return outgoing?.number === number ? outgoing : null;
  }

  #incoming({ from, number }: MoveName): IncomingMove | null {
    const { incoming } = this.#slots;
    return incoming?.from === from && incoming.number === number ? incoming : null;
  }

  #keysOf(range: SlotRange): KeyTest {
    const { pinned } = this.#slots;
    return (db, key) => !pinned.includes(db) && !isFeedKey(key) && isInRange(range, keySlot(key));
  }
}
