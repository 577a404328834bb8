import {
  compareStreamIds,
  formatStreamId,
  streamIdAfter,
  streamIdMax,
  streamIdMin,
} from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { summarizeFeed } from '@kiwi/keyspace';
import type { Feed, FeedId, FeedSummary, Keyspace } from '@kiwi/keyspace';
import { ReplyEncoder, textOf } from '@kiwi/resp-protocol';
import { feedNamed } from '../stream/feed-positions.ts';
import { idArgument } from '../stream/id-arguments.ts';
import { writeEntry } from '../stream/write-entries.ts';
import type { DataCommand } from '../table/command.ts';

/** What a reader of a whole feed asks of one shard. */
export interface PageRequest {
  readonly name: string;
  /** The records are above `after`, and not above `upTo`. */
  readonly after: StreamId;
  readonly upTo: StreamId;
  readonly count: number;
  readonly isReverse: boolean;
  /** The shard first raises its feed clock to this id. */
  readonly clockMin: StreamId;
  readonly wantsSummary: boolean;
}

export interface PageRecord {
  readonly id: FeedId;
  /** The entry in RESP, as XRANGE has it. */
  readonly encoded: string;
}

export interface FeedPage {
  readonly position: StreamId;
  readonly floor: FeedId;
  /** Whether further records are in the range. */
  readonly hasMore: boolean;
  readonly summary?: FeedSummary;
  readonly records: readonly PageRecord[];
}

/** A page ends with the record that takes it beyond this size. */
const pageBytesMax = 1024 * 1024;

/** A shard reads its part of a feed with this command. It is logged only to raise the clock. */
export const feedPage: DataCommand = {
  name: 'feedpage',
  arity: 8,
  group: 'server',
  flags: ['noscript'],
  categories: [],
  keys: [],
  since: '8.8.0',
  summary: 'Returns records of the part of a feed that this shard has.',
  complexity: 'O(N) where N is the number of records.',
  isLogged: true,
  work: 'constant',
  handler: (context, args, reply) => {
    const request = readPageRequest(args);
    const feed = feedNamed(context, request.name);
    const { clock } = context.keyspace.feeds;
    if (compareStreamIds(request.clockMin, clock.position) > 0) clock.raise(request.clockMin);
    reply.bulk(encodePage(feed, request, clock.position));
  },
};

export function pageArguments(request: PageRequest): string[] {
  const { name, after, upTo, clockMin, count, isReverse, wantsSummary } = request;
  const ids = [after, upTo, clockMin].map(formatStreamId);
  const numbers = [count, isReverse, wantsSummary].map((one) => String(Number(one)));
  return [feedPage.name, name, ...ids, ...numbers];
}

/**
 * Whether a call of {@link feedPage} must be logged. A read runs on a later state, whose clock is
 * no lower. That holds only from the first feed on.
 */
export function raisesFeedClock({ feeds: { clock } }: Keyspace, args: readonly string[]): boolean {
  const reached = clock.hasRun ? clock.position : streamIdMin;
  return compareStreamIds(readPageRequest(args).clockMin, reached) > 0;
}

function readPageRequest(args: readonly string[]): PageRequest {
  const [, name = '', after = '', upTo = '', clockMin = '', count, isReverse, wantsSummary] = args;
  return {
    name,
    after: idArgument(after),
    upTo: idArgument(upTo),
    clockMin: idArgument(clockMin),
    count: Number(count),
    isReverse: isReverse === '1',
    wantsSummary: wantsSummary === '1',
  };
}

/** A line of JSON comes first. It has three numbers for each record: its id and its length. */
function encodePage(feed: Feed, request: PageRequest, position: FeedId): string {
  const { after, upTo, count, isReverse, wantsSummary } = request;
  const cursor = feed.stream.entries(streamIdAfter(after) ?? streamIdMax, upTo, isReverse);
  const index: number[] = [];
  const records = new ReplyEncoder();
  let hasMore = cursor.next();
  while (hasMore && index.length < 3 * count && records.length < pageBytesMax) {
    const before = records.length;
    writeEntry(cursor, records);
    index.push(Number(cursor.id.ms), Number(cursor.id.seq), records.length - before);
    hasMore = cursor.next();
  }
  const summary = wantsSummary ? summarizeFeed(feed) : undefined;
  const head = JSON.stringify({ position, floor: feed.floor, hasMore, summary, index });
  return `${head}\n${textOf(records.take())}`;
}

/** @param text the content of the reply to {@link feedPage} */
export function decodePage(text: string): FeedPage {
  let at = text.indexOf('\n') + 1;
  const { index, ...head } = JSON.parse(text.slice(0, at)) as FeedPage & { index: number[] };
  const records: PageRecord[] = [];
  for (let i = 0; i < index.length; i += 3) {
    const id = { ms: index[i] as number, seq: index[i + 1] as number };
    records.push({ id, encoded: text.slice(at, (at += index[i + 2] as number)) });
  }
  return { ...head, records };
}
