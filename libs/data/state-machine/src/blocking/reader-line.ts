import { floorOf } from '@kiwi/commands';
import { compareStreamIds, streamIdMin } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { isFeedKey } from '@kiwi/keyspace';
import { feedAt, streamAt } from './line.ts';
import type { Line, LinePlace } from './line.ts';
import { NeedTree } from './need-tree.ts';
import type { Waiter } from './waiters.ts';

export const isBefore = (a: StreamId, b: StreamId): boolean => compareStreamIds(a, b) < 0;

/** Those who wait in XREAD. */
export class ReaderLine implements Line {
  readonly order: number;
  /** Each needs an entry above an id. */
  readonly waiters = new NeedTree<Waiter, StreamId>(isBefore);
  readonly #place: LinePlace;

  constructor(place: LinePlace) {
    this.order = place.host.nextOrder();
    this.#place = place;
  }

  /** A call may name a key twice. */
  add(waiter: Waiter, after: StreamId): void {
    const other = this.waiters.needOf(waiter);
    if (other === undefined || isBefore(after, other)) this.waiters.set(waiter, after);
  }

  firstAfter(order: number): Waiter | undefined {
    const { waiters } = this;
    const { least } = waiters;
    if (least === undefined) return undefined;
    const feed = feedAt(this.#place);
    // The readers of a feed that is gone get an error, and so do those below its floor.
    if (feed === undefined && isFeedKey(this.#place.key)) return waiters.first(() => true, order);
    const floor = feed === undefined ? streamIdMin : floorOf(feed);
    const stream = streamAt(this.#place);
    // Only `lastEntryId` knows of deleted entries, but it may have to read the disk.
    const last = stream && isBefore(least, stream.lastId) ? stream.lastEntryId : streamIdMin;
    return waiters.first((after) => isBefore(after, last) || isBefore(after, floor), order);
  }
}
