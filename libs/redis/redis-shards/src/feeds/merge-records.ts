/**
 * A reader of a whole feed gets the records of all shards in the order of their ids. So one id is
 * its whole position.
 *
 * Steps:
 *
 * 1. Every shard gives its clock, its floor and a page of records.
 * 2. The last record of the reply is the target. A shard that may have more up to it gives another
 *    page, and a shard whose clock is below it raises that clock with a log entry.
 * 3. Step 2 repeats until all shards are complete up to the target.
 *
 * Invariants:
 *
 * - No shard can add a record below an id that a reader has got, or has read after.
 * - That includes a shard that comes into use later; see `FeedParts`.
 * - A shard that has trimmed a record of the range makes the call fail.
 */
import { beyondClockError, CommandError, trimmedError } from '@kiwi/commands';
import type { FeedPage, FeedRange, PageRecord } from '@kiwi/commands';
import { compareStreamIds, streamIdBefore, streamIdMin } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { isForeignId, wholeValueBytesMax } from '@kiwi/keyspace';
import { highestOf } from './feed-parts.ts';
import type { FeedParts } from './feed-parts.ts';

export interface MergedRange extends Pick<FeedRange, 'upTo' | 'count' | 'isReverse' | 'needsMark'> {
  readonly after: StreamId;
  /** An id that some shard's clock has reached. The others may raise theirs to it at once. */
  readonly reached?: StreamId;
  /** Lets the reply end at this size, for a reader that goes on from its last record. */
  readonly bytesWanted?: number;
}

/** The records wait on the heap, which may be small beside feeds that are on disk. */
const tooLarge = new CommandError(
  `ERR the reply would take more than ${wholeValueBytesMax / 2 ** 20} MiB of memory. Ask for fewer entries with COUNT.`,
);

type Parts = Pick<FeedParts, 'shards' | 'page' | 'pages'>;

/** What is known of one shard. */
interface Part {
  readonly shard: number;
  page: FeedPage;
  records: PageRecord[];
}

const isBelow = (a: StreamId, b: StreamId): boolean => compareStreamIds(a, b) < 0;

/** @param nowMs the time of this process. A reader may ask for what comes after an earlier time. */
export async function mergeRecords(
  feed: Parts,
  range: MergedRange,
  nowMs: number,
): Promise<PageRecord[]> {
  const { after, upTo, isReverse, reached: clockMin = streamIdMin } = range;
  // Most pages have about their share of the records.
  const count = Math.min(range.count, Math.ceil((1.2 * range.count) / feed.shards.length) + 4);
  const pages = await feed.pages({ after, upTo, count, isReverse, clockMin });
  const mark = range.needsMark === true ? pages[0]?.mark : undefined;
  if (mark !== undefined && isForeignId(after, mark)) throw trimmedError(floorOf(pages));
  const position = highestOf(pages.map((page) => page.position));
  if (isBelow(highestOf([position, { ms: nowMs, seq: 0 }]), after))
    throw beyondClockError(position);
  checkFloor(pages, after);
  const parts = pages.map((page, shard): Part => ({ shard, page, records: [...page.records] }));
  // What is written during the call can wait for the next one.
  const end = isBelow(position, upTo) ? position : upTo;
  for (;;) {
    const { records, isFull } = firstOf(parts, range);
    const newest = isReverse ? records[0] : records.at(-1);
    const target = newest?.id ?? after;
    const asked = parts.map((part) => {
      if (isBelow(part.page.position, target) && (isReverse || !part.page.hasMore))
        return readAgain(feed, part, { ...range, upTo: target, count });
      const edge = part.records.at(-1)?.id;
      if (!part.page.hasMore || edge === undefined) return null;
      // The shard can have at most the places of the reply that come after its page.
      const known = records.findLastIndex(({ id }) => id === edge) + 1;
      if (known === 0 || (isFull && known === records.length)) return null;
      // The target of a full reply can only fall.
      const last = isFull && !isReverse ? target : end;
      return readOn(feed, part, edge, { ...range, upTo: last, count: range.count - known });
    });
    if (asked.every((one) => one === null)) return records;
    await Promise.all(asked.filter((one) => one !== null));
  }
}

function floorOf(pages: readonly FeedPage[]): StreamId {
  return highestOf(pages.map((page) => page.floor));
}

function checkFloor(pages: readonly FeedPage[], after: StreamId): void {
  const floor = floorOf(pages);
  if (isBelow(after, floor)) throw trimmedError(floor);
}

/** The records that the reply would have if the shards had no others. */
function firstOf(
  parts: readonly Part[],
  { count, isReverse, bytesWanted = Infinity }: MergedRange,
) {
  const order = isReverse ? -1 : 1;
  const taken = parts.map(() => 0);
  const records: PageRecord[] = [];
  let bytes = 0;
  const isFull = () => records.length === count || bytes >= bytesWanted;
  while (!isFull()) {
    let first: PageRecord | undefined;
    let from = 0;
    for (const { shard, records: own } of parts) {
      const next = own[taken[shard] as number];
      if (next === undefined) continue;
      if (
        first !== undefined &&
        order * (next.id.ms - first.id.ms || next.id.seq - first.id.seq) > 0
      )
        continue;
      first = next;
      from = shard;
    }
    if (first === undefined) break;
    (taken[from] as number)++;
    records.push(first);
    bytes += first.encoded.length;
  }
  if (bytes > wholeValueBytesMax) throw tooLarge;
  return { records, isFull: isFull() };
}

/** Takes the next page of a shard. */
async function readOn(feed: Parts, part: Part, edge: StreamId, range: MergedRange) {
  const { count, isReverse } = range;
  const [after, upTo] = isReverse
    ? [range.after, streamIdBefore(edge) ?? edge]
    : [edge, range.upTo];
  const page = await feed.page(part.shard, { after, upTo, count, isReverse });
  checkFloor([page], after);
  // Going back, the records above the first page stay unknown, however far the clock has moved.
  part.page = isReverse ? { ...page, position: part.page.position } : page;
  part.records = part.records.concat(page.records);
}

/** Raises the clock of a shard to the end of the range, and takes what it has added before. */
async function readAgain(feed: Parts, part: Part, range: MergedRange) {
  const { upTo, count, isReverse } = range;
  if (isReverse) part.records = [];
  const after = part.records.at(-1)?.id ?? range.after;
  const page = await feed.page(part.shard, { after, upTo, count, isReverse, clockMin: upTo });
  checkFloor([page], after);
  // The shard may have more records behind the range, so its part is known only up to there.
  part.page = { ...page, position: upTo };
  part.records = part.records.concat(page.records);
}
