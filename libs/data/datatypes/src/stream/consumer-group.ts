import { NameMap } from '../map/name-map.ts';
import {
  arrayBytes,
  mapBytes,
  mapEntryBytes,
  objectBytes,
  stringBytes,
} from '../memory/heap-bytes.ts';
import type { Uint64 } from '../number/int64.ts';
import { CountedTree } from '../part/counted-tree.ts';
import type { LeafPlace } from '../part/counted-tree.ts';
import { leavesInOrder } from '../part/leaf.ts';
import type { PartList } from '../part/part-list.ts';
import type { Part } from '../part/part.ts';
import { Consumer, ConsumerLeaf } from './consumer.ts';
import type { GroupChanges } from './group-changes.ts';
import type { GroupPart } from './group-part.ts';
import { idsPerLeafMax } from './id-leaf.ts';
import { IdTree } from './id-tree.ts';
import { noConsumer, PendingLeaf } from './pending-leaf.ts';
import type { Delivery } from './pending-leaf.ts';
import { compareStreamIds, streamIdMin } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';

/**
 * Memory of a group without its parts, of a consumer with its own index, and of a pending entry:
 * six numbers in the group's leaf, two in the consumer's.
 */
const groupBytes = objectBytes(6) + 2 * mapBytes(0) + 2 * objectBytes(5) + arrayBytes(0);
const consumerBytes = 2 * mapEntryBytes + 640;
const pendingBytes = 80;
/** The place of a pending entry, with the spare room of arrays that have grown. */
const placeBytes = 88;
/** An array takes room for 17 items with its first. */
const firstRoomBytes = arrayBytes(17) - arrayBytes(0);

/** An entry that was delivered to a consumer and not acknowledged yet. */
export interface PendingEntry {
  readonly id: StreamId;
  /** Null if the consumer has released the entry. */
  readonly consumer: Consumer | null;
  /** The time of the last delivery in Unix milliseconds; 0 for a released entry. */
  readonly timeMs: number;
  /** The number of deliveries. */
  readonly count: Uint64;
  /** Orders the deliveries of one millisecond, and the releases; 0 if it is unknown. */
  readonly turn: number;
}

/**
 * The position of a pending entry. Valid until the next change of the pending entries, except for
 * {@link ConsumerGroup.claim}.
 */
export type PendingPlace = LeafPlace<PendingLeaf>;

/** A consumer group of a stream: its position, its consumers and its pending entries. */
export class ConsumerGroup {
  private readonly parts: PartList;
  private readonly part: GroupPart;
  private readonly changes: GroupChanges;
  private readonly consumerTree: CountedTree<ConsumerLeaf>;
  private readonly byName = new NameMap<Consumer>();
  private readonly byNumber = new Map<number, Consumer>();
  private readonly pending: IdTree<PendingLeaf>;
  private released = 0;
  /** The leaves of the pending entries, and the most entries since there were none. */
  private leaves = 1;
  private peak = 0;
  /** Its share of `PartList.furtherBytes`. */
  private spareBytes = 0;

  constructor(parts: PartList, part: GroupPart, changes: GroupChanges) {
    this.changes = changes;
    this.parts = parts;
    this.part = part;
    this.consumerTree = new CountedTree(parts, new ConsumerLeaf(part.number));
    this.pending = new IdTree(parts, new PendingLeaf(part.number));
    parts.contentBytes += groupBytes + stringBytes(part.name.length);
  }

  get name(): string {
    return this.part.name;
  }

  /** The id of the last delivered entry. */
  get lastId(): StreamId {
    return this.part.lastId;
  }

  /**
   * The number of entries up to {@link lastId}, counted from the stream's very first one; null if
   * unknown.
   */
  get entriesRead(): Uint64 | null {
    return this.part.entriesRead;
  }

  get pendingCount(): number {
    return this.pending.size;
  }

  /** The number of pending entries that no consumer holds. */
  get releasedCount(): number {
    return this.released;
  }

  get firstPendingId(): StreamId | null {
    return this.pending.firstId;
  }

  get lastPendingId(): StreamId | null {
    return this.pending.lastId;
  }

  get consumerCount(): number {
    return this.byName.size;
  }

  /** Consumers ordered by the bytes of their names. */
  *consumers(): Generator<Consumer, void, undefined> {
    const tree = this.consumerTree;
    for (let leaf: ConsumerLeaf | null = tree.first; leaf; leaf = tree.next(leaf)) {
      yield* leaf.items;
    }
  }

  consumer(name: string): Consumer | undefined {
    return this.byName.get(name);
  }

  setPosition(lastId: StreamId, entriesRead: Uint64 | null): void {
    this.parts.willChange(this.part);
    this.part.lastId = lastId;
    this.part.entriesRead = entriesRead;
    this.changes.listener?.groupChanged(this.name);
  }

  /** Counts turns from now on, which members of earlier releases cannot store. */
  countTurns(): void {
    if (this.part.nextTurn > 0) return;
    this.parts.willChange(this.part);
    this.part.nextTurn = 1;
  }

  /** Creates a consumer. The name must not exist yet. */
  createConsumer(name: string, nowMs: number): Consumer {
    const { part, consumerTree } = this;
    this.parts.willChange(part);
    const consumer = new Consumer(part.nextConsumer++, name, nowMs, -1);
    const leaf = this.leafOf(name);
    consumerTree.willChange(leaf);
    const at = leaf.items.findIndex((item) => item.name > name);
    leaf.items.splice(at === -1 ? leaf.items.length : at, 0, consumer);
    consumerTree.resized(leaf, 1);
    this.index(consumer);
    return consumer;
  }

  /** Deletes a consumer with its pending entries and returns their number. */
  deleteConsumer(consumer: Consumer): number {
    const { pendingCount } = consumer;
    let place = consumer.pendingFrom(streamIdMin);
    while (place !== null) {
      const found = this.pending.find(place.leaf.idAt(place.offset));
      if (found !== null) this.removeAt(found);
      place = consumer.pendingAfter(place);
    }
    const leaf = this.leafOf(consumer.name);
    this.consumerTree.willChange(leaf);
    leaf.items.splice(leaf.items.indexOf(consumer), 1);
    this.consumerTree.resized(leaf, -1);
    this.byName.delete(consumer.name);
    this.byNumber.delete(consumer.number);
    this.parts.contentBytes -= consumerBytes + stringBytes(consumer.name.length);
    this.parts.contentBytes -= pendingCount * pendingBytes;
    this.countSpare(0);
    this.changes.listener?.consumerDeleted(this.name, consumer.name);
    return pendingCount;
  }

  /** Records an attempt of the consumer, and a success if `isActive`. */
  seen(consumer: Consumer, nowMs: number, isActive: boolean): void {
    this.consumerTree.willChange(this.leafOf(consumer.name));
    consumer.seenMs = nowMs;
    if (isActive) consumer.activeMs = nowMs;
  }

  /** The position of a pending entry; null if the id is not pending. */
  findPending(id: StreamId): PendingPlace | null {
    return this.pending.find(id);
  }

  /** The first pending entry from this id on; null if there is none. */
  pendingFrom(id: StreamId): PendingPlace | null {
    return this.pending.seek(id);
  }

  /** The next pending entry; null at the end. */
  pendingAfter(place: PendingPlace): PendingPlace | null {
    return this.pending.after(place);
  }

  /** The leaves with the pending entries from this id on, for a search for idle ones. */
  pendingLeavesFrom(id: StreamId): Iterable<PendingLeaf> {
    return this.pending.leavesFrom(id);
  }

  pendingAt({ leaf, offset }: PendingPlace): PendingEntry {
    return {
      id: leaf.idAt(offset),
      consumer: this.byNumber.get(leaf.consumers[offset] as number) ?? null,
      timeMs: leaf.times[offset] as number,
      count: leaf.counts[offset] as Uint64,
      turn: leaf.turns[offset] as number,
    };
  }

  /**
   * Records the first delivery of an entry to this consumer. The entry may already be pending if
   * the group was moved back.
   */
  deliver(id: StreamId, consumer: Consumer, nowMs: number): void {
    const place = this.pending.placeToInsert(id);
    if (place.leaf.holds(place.offset, id)) this.claim(place, consumer, nowMs, 1);
    else this.insertAt(place, id, consumer, nowMs, 1);
  }

  /** Makes an entry pending. */
  addPending(id: StreamId, consumer: Consumer, timeMs: number, count: Uint64): void {
    this.insertAt(this.pending.placeToInsert(id), id, consumer, timeMs, count);
  }

  /** Assigns a pending entry to a consumer, possibly the current one, with a new time and count. */
  claim(place: PendingPlace, consumer: Consumer | null, timeMs: number, count: Uint64): void {
    const { leaf, offset } = place;
    this.pending.willChange(leaf);
    const delivery = this.nextDelivery(consumer, timeMs, count);
    const former = leaf.consumers[offset] as number;
    if (former !== delivery.consumer) {
      const id = leaf.idAt(offset);
      this.takeFrom(former, id);
      this.giveTo(consumer, id);
    }
    leaf.update(offset, delivery);
  }

  /** Makes an entry pending without a consumer, so that the next one that claims gets it. */
  release(id: StreamId, count: Uint64): void {
    this.countTurns();
    const place = this.pending.placeToInsert(id);
    if (place.leaf.holds(place.offset, id)) this.claim(place, null, 0, count);
    else this.insertAt(place, id, null, 0, count);
  }

  /** Removes a pending entry. Returns false if it was not pending. */
  acknowledge(id: StreamId): boolean {
    const place = this.pending.find(id);
    if (place === null) return false;
    this.takeFrom(place.leaf.consumers[place.offset] as number, id);
    this.removeAt(place);
    this.parts.contentBytes -= pendingBytes;
    return true;
  }

  /** Removes the group from the list of parts. The object must not be used afterwards. */
  drop(): void {
    this.changes.listener?.consumerDeleted(this.name, null);
    this.changes.listener?.groupChanged(this.name);
    this.consumerTree.drop();
    this.pending.drop();
    this.parts.remove(this.part);
    const { parts, byName } = this;
    parts.contentBytes -= groupBytes + stringBytes(this.name.length);
    for (const name of byName.keys())
      parts.contentBytes -= consumerBytes + stringBytes(name.length);
    parts.contentBytes -= this.pendingCount * pendingBytes;
    parts.furtherBytes -= this.spareBytes;
  }

  /**
   * Restores stored consumers and pending entries, in any order. Throws a RangeError unless they
   * fit together.
   */
  *restore(
    consumerLeaves: readonly ConsumerLeaf[],
    pendingLeaves: readonly PendingLeaf[],
  ): Generator<undefined, void, undefined> {
    const consumers = yield* leavesInOrder(consumerLeaves);
    let formerName: string | null = null;
    for (const leaf of consumers) {
      yield;
      if (leaf.size === 0 && consumers.length > 1) throw new RangeError('a part is empty');
      for (const consumer of leaf.items) {
        if (formerName !== null && formerName >= consumer.name) {
          throw new RangeError('consumers do not ascend');
        }
        formerName = consumer.name;
        this.restoreConsumer(consumer);
      }
    }
    yield* this.consumerTree.restore(consumers);
    const pending = yield* leavesInOrder(pendingLeaves);
    let former: StreamId | null = null;
    for (const leaf of pending) {
      yield;
      if (leaf.size === 0 && pending.length > 1) throw new RangeError('a part is empty');
      for (let offset = 0; offset < leaf.size; offset++) {
        const id = leaf.idAt(offset);
        if (former !== null && compareStreamIds(former, id) >= 0) {
          throw new RangeError('pending ids do not ascend');
        }
        former = id;
        this.restorePending(leaf, offset);
      }
    }
    yield* this.pending.restore(pending);
    this.parts.contentBytes += this.pendingCount * pendingBytes;
    this.countSpare(pending.length - 1);
  }

  /** Its parts, in the order in which {@link appendLeaf} builds a copy. */
  partsInOrder(): Part[] {
    return [this.part, ...this.consumerTree.leaves(), ...this.pending.leaves()];
  }

  /** Appends the next leaf of the group's original. Throws a RangeError unless it fits. */
  appendLeaf(leaf: ConsumerLeaf | PendingLeaf): void {
    if (leaf.group !== this.part.number) throw new RangeError('a group is missing');
    if (leaf instanceof ConsumerLeaf) {
      for (const consumer of leaf.items) this.restoreConsumer(consumer);
      return this.consumerTree.extend(leaf);
    }
    for (let offset = 0; offset < leaf.size; offset++) this.restorePending(leaf, offset);
    const { count: partsBefore } = this.parts;
    this.parts.contentBytes += leaf.size * pendingBytes;
    this.pending.extend(leaf);
    this.countSpare(this.parts.count - partsBefore);
  }

  private restorePending(leaf: PendingLeaf, offset: number): void {
    const number = leaf.consumers[offset] as number;
    const consumer = number === noConsumer ? null : this.byNumber.get(number);
    if (consumer === undefined) throw new RangeError('a pending entry has no consumer');
    this.giveTo(consumer, leaf.idAt(offset));
  }

  private restoreConsumer(consumer: Consumer): void {
    const { number } = consumer;
    if (this.byNumber.has(number) || number >= this.part.nextConsumer) {
      throw new RangeError('a consumer has the wrong number');
    }
    this.index(consumer);
  }

  private index(consumer: Consumer): void {
    this.byName.set(consumer.name, consumer);
    this.byNumber.set(consumer.number, consumer);
    this.parts.contentBytes += consumerBytes + stringBytes(consumer.name.length);
    this.countSpare(0);
  }

  private insertAt(
    place: PendingPlace,
    id: StreamId,
    consumer: Consumer | null,
    timeMs: number,
    count: Uint64,
  ): void {
    place.leaf.insertPending(place.offset, id, this.nextDelivery(consumer, timeMs, count));
    const { count: partsBefore } = this.parts;
    this.pending.inserted(place);
    this.countSpare(this.parts.count - partsBefore);
    this.giveTo(consumer, id);
    this.parts.contentBytes += pendingBytes;
  }

  private removeAt(place: PendingPlace): void {
    const { count: partsBefore } = this.parts;
    this.pending.remove(place);
    this.countSpare(this.parts.count - partsBefore);
  }

  /** A leaf keeps the room of acknowledged entries. It has six arrays, and a consumer two. */
  private countSpare(addedLeaves: number): void {
    const { pendingCount, consumerCount } = this;
    this.leaves += addedLeaves;
    this.peak = pendingCount === 0 ? 0 : Math.max(this.peak, pendingCount);
    const places = Math.min(this.peak, this.leaves * idsPerLeafMax);
    const arrays = places === 0 ? 0 : 6 + 2 * Math.min(consumerCount, places);
    const bytes = places * placeBytes + arrays * firstRoomBytes - pendingCount * pendingBytes;
    this.parts.furtherBytes += bytes - this.spareBytes;
    this.spareBytes = bytes;
  }

  private nextDelivery(consumer: Consumer | null, timeMs: number, count: Uint64): Delivery {
    const { part } = this;
    this.changes.listener?.groupChanged(part.name);
    const turn = part.nextTurn;
    if (turn > 0) {
      this.parts.willChange(part);
      part.nextTurn++;
    }
    return { consumer: consumer?.number ?? noConsumer, timeMs, count, turn };
  }

  private giveTo(consumer: Consumer | null, id: StreamId): void {
    if (consumer === null) this.released++;
    else consumer.addPending(id);
  }

  private takeFrom(consumer: number, id: StreamId): void {
    if (consumer === noConsumer) this.released--;
    else this.byNumber.get(consumer)?.removePending(id);
  }

  /** The leaf where the consumer with this name is or would be. */
  private leafOf(name: string): ConsumerLeaf {
    return this.consumerTree.lastWhere(
      ({ items: [first] }) => first !== undefined && first.name <= name,
    );
  }
}
