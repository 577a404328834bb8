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
import { feedNamed, markOf } from '../stream/feed-positions.ts';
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
  /** See `markOf`. */
  readonly mark?: number;
  /** How many parts the feed has, as of `position`. Only shard 0 knows, unless it is older. */
  readonly parts?: number;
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
    reply.bulk(encodePage(feed, request, context.keyspace));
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

/** The index has the two numbers of each record's id, and its length. */
const indexBytesPerRecord = 20;

/** A line of JSON comes first, then the index, and then the records. */
function encodePage(feed: Feed, request: PageRequest, keyspace: Keyspace): string {
  const { after, upTo, count, isReverse, wantsSummary } = request;
  const cursor = feed.stream.entries(streamIdAfter(after) ?? streamIdMax, upTo, isReverse);
  const found: [id: StreamId, bytes: number][] = [];
  const records = new ReplyEncoder();
  let hasMore = cursor.next();
  while (hasMore && found.length < count && records.length < pageBytesMax) {
    const before = records.length;
    writeEntry(cursor, records);
    found.push([cursor.id, records.length - before]);
    hasMore = cursor.next();
  }
  // Numbers of this size are slow to print and to parse.
  const index = Buffer.allocUnsafe(found.length * indexBytesPerRecord);
  let at = 0;
  for (const [{ ms, seq }, bytes] of found) {
    at = index.writeDoubleLE(Number(ms), at);
    at = index.writeDoubleLE(Number(seq), at);
    at = index.writeUInt32LE(bytes, at);
  }
  const summary = wantsSummary ? summarizeFeed(feed) : undefined;
  const { position } = keyspace.feeds.clock;
  const mark = markOf(keyspace);
  const parts = feed.part === null ? 1 : keyspace.feeds.layout.partCount();
  const head = { position, floor: feed.wholeFloor, mark, parts, hasMore, summary, indexBytes: at };
  return `${JSON.stringify(head)}\n${index.toString('latin1')}${textOf(records.take())}`;
}

/** @param text the content of the reply to {@link feedPage} */
export function decodePage(text: string): FeedPage {
  let at = text.indexOf('\n') + 1;
  const head = JSON.parse(text.slice(0, at)) as FeedPage & { indexBytes: number };
  const index = Buffer.from(text.slice(at, (at += head.indexBytes)), 'latin1');
  const records: PageRecord[] = [];
  for (let i = 0; i < index.length; i += indexBytesPerRecord) {
    const id = { ms: index.readDoubleLE(i), seq: index.readDoubleLE(i + 8) };
    records.push({ id, encoded: text.slice(at, (at += index.readUInt32LE(i + 16))) });
  }
  return { ...head, records };
}
