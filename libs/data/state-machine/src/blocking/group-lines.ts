import { countUnread } from '@kiwi/commands';
import type { ConsumerWant } from '@kiwi/commands';
import { NameMap, streamIdMin } from '@kiwi/datatypes';
import type { GroupChanges, GroupListener, StreamId } from '@kiwi/datatypes';
import { ClaimLine } from './claim-line.ts';
import { feedAt, streamAt } from './line.ts';
import type { Line, LinePlace } from './line.ts';
import { isLower, NeedTree } from './need-tree.ts';
import { isBefore } from './reader-line.ts';
import { Tally } from './tally.ts';
import type { Waiter } from './waiters.ts';

/** The position of a line that must be asked at the next change of its key. */
const unknown: StreamId = { ms: -1, seq: 0 };

/** The consumers of one group that wait in XREADGROUP. */
class GroupLine implements Line {
  readonly order: number;
  readonly name: string;
  /** All need the same: one new entry. */
  readonly waiters = new NeedTree<Waiter, number>(isLower);
  readonly consumers = new Tally();
  readonly claims: ClaimLine;
  readonly #place: LinePlace;
  readonly #positions: NeedTree<GroupLine, StreamId>;

  constructor(place: LinePlace, name: string, positions: NeedTree<GroupLine, StreamId>) {
    this.order = place.host.nextOrder();
    this.name = name;
    this.claims = new ClaimLine(place, name);
    this.#place = place;
    this.#positions = positions;
  }

  /** Forgets that there was nothing for its waiters. */
  reset(): void {
    this.#positions.set(this, unknown);
    this.claims.reset();
  }

  firstAfter(order: number): Waiter | undefined {
    if (this.waiters.isEmpty) return undefined;
    const position = this.#idlePosition();
    if (position === null) return this.waiters.first(() => true, order);
    this.#positions.set(this, position);
    this.claims.reset();
    return undefined;
  }

  /** The id above which a new entry concerns the group. Null: there is an entry or an error. */
  #idlePosition(): StreamId | null {
    const { host, db, key } = this.#place;
    const stream = streamAt(this.#place);
    const group = stream?.group(this.name);
    if (stream === undefined || group === undefined) return null;
    if (isBefore(group.lastId, feedAt(this.#place)?.floor ?? streamIdMin)) return null;
    const reserved = host.reservations.countBefore(db, key, this.name, Infinity);
    if (countUnread(stream, group, reserved + 1) > reserved) return null;
    const { lastId } = stream;
    if (!isBefore(lastId, group.lastId)) return lastId;
    // After XSETID, an XADD may bring back an entry that is still pending, and CLAIM takes that.
    return isBefore(lastId, group.lastPendingId ?? streamIdMin) ? lastId : group.lastId;
  }
}

/**
 * The lines of all groups of one key. A change of the key asks only those whose group has changed,
 * and those that a new entry concerns.
 */
export class GroupLines implements GroupListener {
  readonly #place: LinePlace;
  readonly #byName = new NameMap<GroupLine>();
  /** A line has nothing until the stream gets an id above its position. */
  readonly #positions = new NeedTree<GroupLine, StreamId>(isBefore);
  /** The lines in which a waiter's consumer may have been deleted. */
  readonly #incomplete = new Set<GroupLine>();
  #changes: GroupChanges | undefined;

  constructor(place: LinePlace) {
    this.#place = place;
  }

  get isEmpty(): boolean {
    return this.#byName.size === 0;
  }

  add(waiter: Waiter, { group, consumer, claimAfterMs }: ConsumerWant): void {
    const line = this.#byName.get(group) ?? this.#newLine(group);
    if (line.waiters.needOf(waiter) !== undefined) return;
    line.waiters.set(waiter, 1);
    line.consumers.count(consumer, 1);
    if (claimAfterMs !== null) line.claims.add(waiter, claimAfterMs);
  }

  delete(waiter: Waiter, { group, consumer, claimAfterMs }: ConsumerWant): void {
    const line = this.#byName.get(group);
    if (line?.waiters.needOf(waiter) === undefined) return;
    line.waiters.delete(waiter);
    line.consumers.count(consumer, -1);
    if (claimAfterMs !== null) line.claims.delete(waiter);
    if (!line.waiters.isEmpty) return;
    this.#byName.delete(group);
    this.#positions.delete(line);
    this.#incomplete.delete(line);
    if (this.isEmpty) this.#listenTo(undefined);
  }

  waitersOf(group: string): readonly Waiter[] {
    return this.#byName.get(group)?.waiters.all() ?? [];
  }

  /** The lines for which the key may have something after a change. */
  concerned(): readonly Line[] {
    const stream = streamAt(this.#place);
    // Nobody has reported the changes of another stream, or of one that has come from the disk.
    if (stream?.groupChanges !== this.#changes || this.#changes?.listener !== this) {
      this.#listenTo(stream?.groupChanges);
      this.allGroupsChanged();
      for (const line of this.#byName.values()) this.#incomplete.add(line);
    }
    const lastId = stream?.lastId ?? streamIdMin;
    return this.#positions.all((position) => isBefore(position, lastId));
  }

  /** The waiters whose consumer is gone, in order of arrival. The caller must create these. */
  takeWithoutConsumer(): readonly Waiter[] {
    if (this.#incomplete.size === 0) return [];
    const stream = streamAt(this.#place);
    const found = [...this.#incomplete].flatMap(({ name, waiters }) => {
      const group = stream?.group(name);
      return waiters
        .all()
        .filter(({ want }) => want.kind === 'consumer' && !group?.consumer(want.consumer));
    });
    this.#incomplete.clear();
    return found.sort((a, b) => a.order - b.order);
  }

  groupChanged(group: string): void {
    this.#byName.get(group)?.reset();
  }

  allGroupsChanged(): void {
    for (const line of this.#byName.values()) line.reset();
  }

  consumerDeleted(group: string, consumer: string | null): void {
    const line = this.#byName.get(group);
    if (line !== undefined && (consumer === null || line.consumers.has(consumer)))
      this.#incomplete.add(line);
  }

  #newLine(group: string): GroupLine {
    const line = new GroupLine(this.#place, group, this.#positions);
    this.#byName.set(group, line);
    this.#incomplete.add(line);
    line.reset();
    return line;
  }

  #listenTo(changes: GroupChanges | undefined): void {
    if (this.#changes?.listener === this) this.#changes.listener = null;
    this.#changes = changes;
    if (changes !== undefined) changes.listener = this;
  }
}
