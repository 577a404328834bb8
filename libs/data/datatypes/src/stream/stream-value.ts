import { NameMap } from '../map/name-map.ts';
import { arrayBytes, heapNumberBytes, mapBytes, objectBytes } from '../memory/heap-bytes.ts';
import { incrementUint64 } from '../number/int64.ts';
import type { Uint64 } from '../number/int64.ts';
import { rootBytes } from '../part/branch.ts';
import { Leaf, leavesInOrder } from '../part/leaf.ts';
import type { PageableValue, Pager } from '../part/pager.ts';
import { PartList } from '../part/part-list.ts';
import type { NumberedPart } from '../part/part-list.ts';
import { atOnce } from '../part/part.ts';
import type { Part, PartTracker } from '../part/part.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { ConsumerLeaf } from './consumer.ts';
import type { Consumer } from './consumer.ts';
import type { EntryCursor } from './entry-cursor.ts';
import { EntryLog } from './entry-log.ts';
import type { TrimOptions } from './entry-log.ts';
import type { GroupChanges } from './group-changes.ts';
import { GroupPart } from './group-part.ts';
import { entriesReadAfter, entriesUpTo, lagOf } from './group-progress.ts';
import { PendingLeaf } from './pending-leaf.ts';
import { ProducersPart } from './producers/producers-part.ts';
import { Producers } from './producers/producers.ts';
import type { ReadonlyProducers } from './producers/producers.ts';
import { RecordLeaf } from './producers/record-leaf.ts';
import { sortedParts } from './sorted-parts.ts';
import { compareStreamIds, streamIdMin } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';
import { StreamNode } from './stream-node.ts';
import { writeStreamHeader } from './stream-part.ts';
import type { StreamHeader, StreamPart } from './stream-part.ts';

/** Memory of the list of parts, the log with its tree, and the empty map and list of groups. */
const structureBytes =
  2 * objectBytes(5) + objectBytes(4) + mapBytes(0) + arrayBytes(0) + arrayBytes(1);
/** Memory of two field names and of unjoined pieces of the last node. */
const averageBytes = 200;
/** Memory of a stream without its parts. */
const streamBytes = objectBytes(10) + structureBytes + averageBytes;
/** Memory of a part with a string and two ids, without its content. Nearly all parts are nodes. */
const idBytes = objectBytes(2) + heapNumberBytes;
const partBytes = objectBytes(17) + 16 + 2 * idBytes;
/** What a part takes beyond that, above all if it comes from a checkpoint. */
const partSpareBytes = 160;

/**
 * The value of a Redis stream: entries ordered by id, and consumer groups. Entries and pending
 * entries are found by id in O(log n), groups and consumers by name in O(1). Unlike other
 * collections, an empty stream remains in the database.
 */
export class StreamValue implements PageableValue {
  readonly type = 'stream' as const;
  readonly groupChanges: GroupChanges = { listener: null };
  private readonly list = new PartList(this, precedingLeaf);
  private readonly log = new EntryLog(this.list);
  private last: StreamId = streamIdMin;
  private maxDeleted: StreamId = streamIdMin;
  private added: Uint64 = 0;
  private nextGroup = 0;
  private readonly groupsByName = new NameMap<ConsumerGroup>();
  /** Ordered by name. */
  private readonly groupList: ConsumerGroup[] = [];
  private knownProducers: Producers | null = null;

  countedBytes = 0;

  /** Estimated memory in bytes. */
  get memoryBytes(): number {
    return streamBytes + this.list.count * partBytes + this.list.contentBytes;
  }

  /** The memory on this node. A pager counts the names of fields with their nodes. */
  get heapBytes(): number {
    const names = this.pager === null ? this.log.nameBytes : 0;
    const { count, furtherBytes } = this.list;
    const structure = count * partSpareBytes + (count > 1 ? rootBytes : 0);
    return this.memoryBytes + structure + furtherBytes + names;
  }

  /** Number of entries. */
  get length(): number {
    return this.log.length;
  }

  /** The highest id so far, even if its entry was deleted; 0-0 at first. */
  get lastId(): StreamId {
    return this.last;
  }

  /** The id of the first entry; 0-0 if there is none. */
  get firstId(): StreamId {
    return this.log.firstId;
  }

  /** The id of the last entry; 0-0 if there is none. */
  get lastEntryId(): StreamId {
    return this.log.lastId;
  }

  /** The highest id removed by {@link delete}; 0-0 if there is none. */
  get maxDeletedId(): StreamId {
    return this.maxDeleted;
  }

  /** The number of entries ever added. */
  get entriesAdded(): Uint64 {
    return this.added;
  }

  /** The number of nodes, and of nodes in the radix tree that Redis would have. */
  get nodeCount(): number {
    return this.log.nodeCount;
  }

  get radixNodeCount(): number {
    return this.log.radixNodeCount;
  }

  /**
   * Adds an entry with an id above {@link lastId}. `args` contains alternating fields and values,
   * starting at `from`.
   */
  append(id: StreamId, args: readonly string[], from: number): void {
    this.headerWillChange();
    this.log.append(id, args, from);
    this.last = id;
    this.added = incrementUint64(this.added) ?? 0;
  }

  has(id: StreamId): boolean {
    return this.log.has(id);
  }

  /** Iterates from `start` to `end`, both included; from `end` to `start` if reversed. */
  entries(start: StreamId, end: StreamId, isReverse = false): EntryCursor {
    return this.log.cursor(start, end, isReverse);
  }

  /** Returns true if the entry existed. */
  delete(id: StreamId): boolean {
    if (!this.log.delete(id)) return false;
    if (compareStreamIds(id, this.maxDeleted) > 0) {
      this.headerWillChange();
      this.maxDeleted = id;
    }
    return true;
  }

  /**
   * Removes the first entries until at most `length` are left. Returns the number of removed
   * entries.
   */
  trimToLength(length: number, options: TrimOptions): number {
    return this.log.trimToLength(length, options);
  }

  /** Removes the entries below an id. Returns their number. */
  trimBefore(id: StreamId, options: TrimOptions): number {
    return this.log.trimBefore(id, options);
  }

  /**
   * Sets the stream's counters; null keeps the current value. `lastId` must not be below the last
   * entry's id.
   */
  setCounts(lastId: StreamId, entriesAdded: Uint64 | null, maxDeletedId: StreamId | null): void {
    this.headerWillChange();
    const isGapHigher = compareStreamIds(maxDeletedId ?? streamIdMin, this.maxDeleted) > 0;
    if (isGapHigher || compareStreamIds(lastId, this.last) < 0)
      this.groupChanges.listener?.allGroupsChanged();
    this.last = lastId;
    if (entriesAdded !== null) this.added = entriesAdded;
    if (maxDeletedId !== null) this.maxDeleted = maxDeletedId;
  }

  /** Groups ordered by the bytes of their names. */
  get groups(): readonly ConsumerGroup[] {
    return this.groupList;
  }

  group(name: string): ConsumerGroup | undefined {
    return this.groupsByName.get(name);
  }

  /** Creates a group. The name must not exist yet. */
  createGroup(name: string, lastId: StreamId, entriesRead: Uint64 | null): ConsumerGroup {
    this.headerWillChange();
    const part = new GroupPart(this.nextGroup++, name, lastId, entriesRead);
    this.list.add(part);
    const group = new ConsumerGroup(this.list, part, this.groupChanges);
    this.insertGroup(group);
    return group;
  }

  /** Returns true if the group existed. */
  destroyGroup(name: string): boolean {
    const group = this.groupsByName.get(name);
    if (group === undefined) return false;
    group.drop();
    this.groupsByName.delete(name);
    this.groupList.splice(this.groupList.indexOf(group), 1);
    return true;
  }

  /** Null until the stream gets an idempotent message, or settings for them. */
  get producers(): Producers | null {
    return this.knownProducers;
  }

  /** Works like {@link producers}, but creates them if needed. */
  producersOrNew(): Producers {
    if (this.knownProducers !== null) return this.knownProducers;
    const part = new ProducersPart();
    this.list.add(part);
    return (this.knownProducers = new Producers(this.list, part));
  }

  /** Whether the stream has idempotent producers or released entries, which Redis 7 lacks. */
  get hasLaterState(): boolean {
    return this.producers !== null || this.groups.some(({ releasedCount }) => releasedCount > 0);
  }

  /** The number of entries ever added up to this id; null if unknown. */
  entriesUpTo(id: StreamId): Uint64 | null {
    return entriesUpTo(this, id);
  }

  /** The number of entries that a group has yet to read; null if unknown. */
  lagOf(
    group: Pick<ConsumerGroup, 'lastId' | 'entriesRead'>,
    countsGaps = true,
  ): bigint | number | null {
    return lagOf(this, group, countsGaps);
  }

  /**
   * Delivers an entry that is new to the group. The consumer must acknowledge it; null means that
   * no acknowledgement is needed.
   * @param countsGaps false counts the group's entries as Redis 7.2 does
   */
  deliver(
    group: ConsumerGroup,
    consumer: Consumer | null,
    id: StreamId,
    nowMs: number,
    countsGaps = true,
  ): void {
    if (compareStreamIds(id, group.lastId) > 0) {
      group.setPosition(id, entriesReadAfter(this, group, id, countsGaps));
    }
    if (consumer !== null) group.deliver(id, consumer, nowMs);
  }

  /** An independent copy. */
  clone(): StreamValue {
    const copy = new StreamValue();
    const parts = this.parts().map((part) => (part as CopiedPart).copy());
    (parts[0] as StreamPart).header = this.header;
    atOnce(copy.restore(parts));
    return copy;
  }

  get partCount(): number {
    return this.list.count;
  }

  get isTracked(): boolean {
    return this.list.isTracked;
  }

  trackBy(tracker: PartTracker): void {
    this.list.trackBy(tracker);
  }

  parts(): readonly Part[] {
    return this.list.all();
  }

  partAt(index: number): Part | undefined {
    return this.list.at(index);
  }

  get pager(): Pager | null {
    return this.list.pager;
  }

  /** The length of its packed entries, which is less than they take in RESP. It reads no disk. */
  get textLength(): number {
    return this.log.textBytes;
  }

  get pagedBytes(): number {
    return this.pager === null ? 0 : this.log.textBytes;
  }

  pageBy(pager: Pager): void {
    this.list.pageBy(pager);
  }

  /** The header for part 0; then 1 and the outline of a node, or 0 for any other part. */
  outlineOf(part: Part): readonly number[] {
    const outline: number[] = [];
    if (part.index === 0) writeStreamHeader(this.header, outline);
    outline.push(Number(part instanceof StreamNode));
    if (part instanceof StreamNode) part.writeOutline(outline);
    return outline;
  }

  contentOf(part: Part, number = part.index): readonly unknown[] {
    const content: (number | string)[] = [];
    if (number === 0) writeStreamHeader(this.header, content);
    (part as StreamPart).writeContent(content);
    return content;
  }

  /**
   * Restores stored parts in steps. The first one has the header. Throws a RangeError unless they
   * fit together.
   */
  *restore(parts: readonly StreamPart[]): Generator<undefined, void, undefined> {
    const header = parts[0]?.header ?? null;
    if (header === null) throw new RangeError('the header is missing');
    this.takeHeader(header);
    const { nodes, groups, consumers, pending, producers, records } = yield* sortedParts(parts);
    const inOrder = yield* leavesInOrder(nodes);
    yield* this.log.restore(inOrder);
    if (compareStreamIds(inOrder[inOrder.length - 1]?.lastKnownId ?? streamIdMin, this.last) > 0) {
      throw new RangeError('the last id is too small');
    }
    for (const part of groups) {
      yield;
      this.checkGroup(part);
      const group = new ConsumerGroup(this.list, part, this.groupChanges);
      yield* group.restore(consumers.get(part.number) ?? [], pending.get(part.number) ?? []);
      consumers.delete(part.number);
      pending.delete(part.number);
      this.insertGroup(group);
    }
    if (consumers.size + pending.size > 0) throw new RangeError('a group is missing');
    if (producers.length !== Math.min(records.length, 1)) {
      throw new RangeError('the producers do not fit their records');
    }
    for (const part of producers) {
      this.knownProducers = new Producers(this.list, part);
      yield* this.knownProducers.restore(records);
    }
    yield* this.list.restore(parts);
    (parts[0] as StreamPart).header = null;
  }

  /** The numbers of all parts, in the order in which {@link appendPart} builds a copy. */
  partOrder(): number[] {
    const others = [...this.groupList, this.knownProducers].flatMap(
      (one) => one?.partsInOrder() ?? [],
    );
    return [...this.log.nodes(), ...others].map(({ index }) => index);
  }

  /**
   * Appends the next stored part of an original; the first one has the header. The copy is a valid
   * stream after each, so it may be stored or paged meanwhile. Throws a RangeError unless it fits.
   */
  appendPart(part: StreamPart): void {
    if (part.header !== null) {
      this.headerWillChange();
      this.takeHeader(part.header);
      part.header = null;
    }
    const group = this.groupList.at(-1);
    const producers = this.knownProducers;
    if (part instanceof StreamNode) this.log.appendNode(part);
    else if (part instanceof GroupPart) {
      this.checkGroup(part);
      this.list.add(part);
      this.insertGroup(new ConsumerGroup(this.list, part, this.groupChanges));
    } else if (part instanceof ProducersPart && producers === null) {
      this.list.add(part);
      this.knownProducers = new Producers(this.list, part);
    } else if (part instanceof RecordLeaf && producers !== null) producers.appendLeaf(part);
    else if ((part instanceof ConsumerLeaf || part instanceof PendingLeaf) && group !== undefined) {
      group.appendLeaf(part);
    } else throw new RangeError('a part of a stream is out of turn');
  }

  private takeHeader(header: StreamHeader): void {
    this.last = header.lastId;
    this.maxDeleted = header.maxDeletedId;
    this.added = header.entriesAdded;
    this.nextGroup = header.nextGroup;
  }

  private checkGroup({ name, number }: GroupPart): void {
    if (this.groupsByName.has(name) || number >= this.nextGroup) {
      throw new RangeError('a group has the wrong name or number');
    }
  }

  private get header(): StreamHeader {
    const { last, maxDeleted, added, nextGroup } = this;
    return { lastId: last, maxDeletedId: maxDeleted, entriesAdded: added, nextGroup };
  }

  /** The header is stored with part 0. */
  private headerWillChange(): void {
    this.list.willChange(this.list.at(0) as Part);
  }

  private insertGroup(group: ConsumerGroup): void {
    const list = this.groupList;
    let low = 0;
    let high = list.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((list[middle] as ConsumerGroup).name < group.name) low = middle + 1;
      else high = middle;
    }
    list.splice(low, 0, group);
    this.groupsByName.set(group.name, group);
  }
}

/** Parts that can be copied. */
type CopiedPart = StreamNode | GroupPart | ConsumerLeaf | PendingLeaf | ProducersPart | RecordLeaf;

/** A part's content contains the number of the next leaf. */
function precedingLeaf(part: NumberedPart): Part | null {
  return part instanceof Leaf ? part.previous : null;
}

/** A consumer group that may be read but not changed. */
export type ReadonlyConsumerGroup = Pick<
  ConsumerGroup,
  | 'name'
  | 'lastId'
  | 'entriesRead'
  | 'pendingCount'
  | 'releasedCount'
  | 'pendingLeavesFrom'
  | 'firstPendingId'
  | 'lastPendingId'
  | 'consumerCount'
  | 'consumers'
  | 'consumer'
  | 'findPending'
  | 'pendingFrom'
  | 'pendingAfter'
  | 'pendingAt'
>;

/** A stream that may be read but not changed. */
export type ReadonlyStreamValue = Pick<
  StreamValue,
  | 'type'
  | 'memoryBytes'
  | 'heapBytes'
  | 'length'
  | 'lastId'
  | 'firstId'
  | 'lastEntryId'
  | 'maxDeletedId'
  | 'entriesAdded'
  | 'nodeCount'
  | 'textLength'
  | 'radixNodeCount'
  | 'has'
  | 'entries'
  | 'lagOf'
  | 'clone'
  | 'hasLaterState'
  | 'groupChanges'
> & {
  readonly producers: ReadonlyProducers | null;
  readonly groups: readonly ReadonlyConsumerGroup[];
  group(name: string): ReadonlyConsumerGroup | undefined;
};
