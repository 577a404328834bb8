import { compareStreamIds, streamIdAfter, streamIdMax, streamIdMin } from '@kiwi/datatypes';
import type { ReadonlyStreamValue, StreamId, StreamValue } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import type { FeedId } from './feed-clock.ts';
import { feedKey } from './feed-key.ts';

/** The kinds of records. */
export const feedEvents = ['set', 'del', 'expired', 'evicted', 'reset'] as const;

export type FeedEvent = (typeof feedEvents)[number];

/** What FEED CREATE and FEED ALTER decide. */
export interface FeedDefinition {
  readonly name: string;
  readonly db: number;
  readonly prefix: string;
  readonly events: readonly FeedEvent[];
  /** A record has no value if that is longer. */
  readonly valueBytesMax: number;
  readonly bytesMax: number;
  /** With 0, records do not age. */
  readonly ageMaxSeconds: number;
  /** The feed is dropped this long after it was created or renewed. With 0, it stays. */
  readonly ttlSeconds: number;
}

/** Whole steps that are trimmed together, so that trimming need not read their records. */
export type FeedSegment = [firstMs: number, lastMs: number, lastSeq: number, bytes: number];

export interface StoredFeed {
  readonly definition: FeedDefinition;
  /** See `FeedAddress`. */
  readonly part: number | null;
  readonly segments: readonly FeedSegment[];
  /** When it was created or renewed, by the log's clock. */
  readonly renewedMs: number;
  /** See {@link Feed.recordsLeft}. It is left out until that happens. */
  readonly leftUpTo?: FeedId;
}

/** A segment ends at this share of the limits, or at this size, which takes about 1 ms to trim. */
const segmentsPerFeed = 64;
const segmentBytesMax = 4 * 1024 * 1024;
const exactly = { isApproximate: false, limit: 0 };

/** What a record counts towards the limit of its feed. It follows from the content alone. */
export function recordBytes(fields: readonly string[]): number {
  let bytes = 0;
  for (const { length } of fields) bytes += length + 2;
  return bytes;
}

/** The records of one feed in this shard. They are a stream in the hidden database. */
export class Feed {
  definition: FeedDefinition;
  readonly part: number | null;
  /** The key of its stream. */
  readonly key: string;
  /** The sum of {@link recordBytes}. */
  bytes = 0;
  renewedMs: number;
  readonly #database: Database;
  #segments: FeedSegment[];
  #leftUpTo: FeedId | undefined;

  constructor(database: Database, { definition, part, segments, renewedMs, leftUpTo }: StoredFeed) {
    this.#database = database;
    this.#leftUpTo = leftUpTo;
    this.definition = definition;
    this.part = part;
    this.renewedMs = renewedMs;
    this.key = feedKey({ name: definition.name, part });
    this.#segments = segments.map((segment) => [...segment]);
    for (const [, , , bytes] of segments) this.bytes += bytes;
  }

  get stream(): ReadonlyStreamValue {
    return this.#database.peek(this.key) as ReadonlyStreamValue;
  }

  /** The feed has every record after this id. It is that of the last trimmed one, or the first. */
  get floor(): StreamId {
    return this.stream.maxDeletedId;
  }

  /** The floor for a reader of the whole feed, who also needs the parts that are gone. */
  get wholeFloor(): StreamId {
    const { floor } = this;
    const left = this.#leftUpTo;
    return left !== undefined && compareStreamIds(left, floor) > 0 ? left : floor;
  }

  /** The time at which the oldest records must go, in Unix ms. */
  get nextTrimMs(): number {
    const { ageMaxSeconds, bytesMax } = this.definition;
    if (this.bytes > bytesMax) return 0;
    const [first] = this.#segments;
    return first === undefined || ageMaxSeconds === 0 ? Infinity : first[1] + ageMaxSeconds * 1000;
  }

  /** The time at which the feed is dropped, in Unix ms. */
  get endMs(): number {
    const { ttlSeconds } = this.definition;
    return ttlSeconds === 0 ? Infinity : this.renewedMs + ttlSeconds * 1000;
  }

  /** The id of the newest record, or null. It reads no disk. */
  get newestId(): FeedId | null {
    const last = this.#segments.at(-1);
    return last === undefined ? null : { ms: last[1], seq: last[2] };
  }

  hasRecordsAfter(id: StreamId): boolean {
    const { newestId } = this;
    return newestId !== null && compareStreamIds(newestId, id) > 0;
  }

  covers(db: number, key: string): boolean {
    return this.definition.db === db && key.startsWith(this.definition.prefix);
  }

  /** Adds a record. Call {@link endStep} after the last one of its step. */
  append(id: FeedId, fields: readonly string[]): void {
    this.#streamForWrite.append(id, fields, 0);
  }

  /**
   * Completes a step that ends with this id, and keeps the feed from growing beyond `bytesMax`.
   * Returns whether the step has begun a segment.
   */
  endStep({ ms, seq }: FeedId, bytes: number, bytesMax: number): boolean {
    // A lowered limit is reached over several entries, but a step that exceeds it goes at once.
    const keptMax = bytes > bytesMax ? 0 : Math.max(bytesMax, this.bytes);
    const last = this.#segments[this.#segments.length - 1];
    const isNew = last === undefined || !this.#hasRoom(last, ms, bytes, bytesMax);
    if (isNew) this.#segments.push([ms, ms, seq, bytes]);
    else {
      last[1] = ms;
      last[2] = seq;
      last[3] += bytes;
    }
    this.bytes += bytes;
    while (this.bytes > keptMax) this.trimOldest();
    return isNew;
  }

  trimOldest(): void {
    const [, ms, seq, bytes] = this.#segments.shift() as FeedSegment;
    this.bytes -= bytes;
    this.raiseFloor({ ms, seq });
  }

  /** Removes the records up to this id. */
  raiseFloor(floor: StreamId): void {
    const stream = this.#streamForWrite;
    stream.trimBefore(streamIdAfter(floor) ?? streamIdMax, exactly);
    stream.setCounts(
      compareStreamIds(floor, stream.lastId) > 0 ? floor : stream.lastId,
      null,
      floor,
    );
  }

  /**
   * Another shard gives up its part, which has records up to this id. This part keeps its own for
   * its groups. The clock must have reached the id.
   * @param groups those that have not finished the other part. They get `-TRIMMED` here.
   */
  recordsLeft(upTo: FeedId, groups: readonly string[]): void {
    const stream = this.#streamForWrite;
    if (compareStreamIds(upTo, this.wholeFloor) > 0) this.#leftUpTo = upTo;
    // `$` stands for the last id, which must not be below the floor.
    if (compareStreamIds(upTo, stream.lastId) > 0) stream.setCounts(upTo, null, null);
    for (const name of groups) stream.group(name)?.setPosition(streamIdMin, null);
  }

  stored(): StoredFeed {
    const { definition, part, renewedMs } = this;
    const segments = this.#segments.map((segment): FeedSegment => [...segment]);
    const leftUpTo = this.#leftUpTo;
    return { definition, part, segments, renewedMs, ...(leftUpTo && { leftUpTo }) };
  }

  get #streamForWrite(): StreamValue {
    return this.#database.lookupForWrite(this.key) as StreamValue;
  }

  #hasRoom(segment: FeedSegment, ms: number, bytes: number, bytesMax: number): boolean {
    const { ageMaxSeconds } = this.definition;
    return (
      segment[3] + bytes <= Math.min(bytesMax / segmentsPerFeed, segmentBytesMax) &&
      (ageMaxSeconds === 0 || ms - segment[0] <= (ageMaxSeconds * 1000) / segmentsPerFeed)
    );
  }
}
