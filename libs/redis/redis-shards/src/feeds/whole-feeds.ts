import {
  beginStream,
  beginStreams,
  CommandError,
  feedRangeOf,
  feedReadOf,
  writeFeedInfo,
} from '@kiwi/commands';
import type { FeedRange, PageRecord } from '@kiwi/commands';
import { compareStreamIds, formatStreamId, streamIdMin } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { feedAddress } from '@kiwi/keyspace';
import { encodedReply, shuttingDown, unblockedError } from '@kiwi/redis-server';
import { allShards } from '@kiwi/sharding';
import { encodeRequest, proxyRequest } from '../proxy/proxy-protocol.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';
import { FeedParts, highestOf } from './feed-parts.ts';
import { mergeRecords } from './merge-records.ts';
import type { MergedRange } from './merge-records.ts';

/** A member that is cut off hears of no record, so a waiting reader asks again this often. */
const askAgainMs = 1000;
/** A read from the floor tries this often, unless it has waited already. */
const firstAttempts = 8;
/** A reader that is further behind gets the rest with its next XREAD. */
const readBytes = 16 * 1024 * 1024;

/** Turns the error of a shard or of an argument into the reply. */
function replying(run: SpanningCommand): SpanningCommand {
  return (call) =>
    run(call).catch((error: unknown) => {
      if (error instanceof CommandError)
        return encodedReply(2, (reply) => reply.error(error.message));
      throw error;
    });
}

/** A range whose start is an id. */
interface Reading {
  readonly key: string;
  readonly feed: FeedParts;
  range: MergedRange;
  /** Whether the client has asked for the oldest records, whichever those are. */
  readonly isFromFloor: boolean;
}

async function beginReading(
  call: SpanningCall,
  { key, after, ...rest }: FeedRange & Pick<MergedRange, 'bytesWanted'>,
): Promise<Reading> {
  const feed = new FeedParts(call, feedAddress(key).name);
  const isFromFloor = typeof after !== 'string' && compareStreamIds(after, streamIdMin) === 0;
  const reading = (id: StreamId) => ({ key, feed, range: { ...rest, after: id }, isFromFloor });
  if (after === '$') return reading((await feed.present()).position);
  if (after !== '+') return reading(isFromFloor ? await floorOf(feed) : after);
  const pages = await feed.firstPages({ after: streamIdMin, count: 1, isReverse: true });
  const newest = highestOf(pages.flatMap(({ records }) => records.map(({ id }) => id)));
  const before = { ms: newest.ms, seq: Math.max(0, Number(newest.seq) - 1) };
  return reading(highestOf([before, ...pages.map(({ floor }) => floor)]));
}

async function floorOf(feed: FeedParts): Promise<StreamId> {
  return highestOf((await feed.firstPages({})).map(({ floor }) => floor));
}

/** The floor may rise between two questions. A feed that is trimmed faster gives its error. */
async function recordsOf(
  { session }: SpanningCall,
  reading: Reading,
  attempts: number,
): Promise<PageRecord[]> {
  for (let left = reading.isFromFloor ? attempts : 1; ;) {
    try {
      const { feed, range } = reading;
      return await feed.inAllParts(() =>
        mergeRecords(feed, range, session.context.clock.wallClock()),
      );
    } catch (error) {
      if (--left === 0 || !(error as Error).message.startsWith('TRIMMED')) throw error;
      reading.range = { ...reading.range, after: await floorOf(reading.feed) };
    }
  }
}

function encodeRecords(records: readonly PageRecord[]): string {
  return records.reduce((text, { encoded }) => text + encoded, `*${records.length}\r\n`);
}

function rangeCommand(isReverse: boolean): SpanningCommand {
  return replying(async (call) => {
    const range = feedRangeOf(call.args, isReverse);
    const records = await recordsOf(call, await beginReading(call, range), firstAttempts);
    return range.count === 0 ? noRecords(call) : encodeRecords(records);
  });
}

function noRecords({ session }: SpanningCall): string {
  return encodedReply(session.reply.protocol, (reply) => reply.nullArray());
}

const xread = replying(async (call) => {
  const { session, ending } = call;
  const { clock } = session.context;
  const { ranges, blockMs, limit } = feedReadOf(call.args);
  const endMs = blockMs === 0 ? Infinity : clock.now() + (blockMs ?? -Infinity);
  const fits = ({ encoded }: PageRecord) => limit.admits(() => encoded.length);
  const bytesWanted = readBytes / ranges.length;
  const readings = await Promise.all(
    ranges.map((range) => beginReading(call, { ...range, bytesWanted })),
  );
  for (let attempts = firstAttempts; ; attempts = 1) {
    const found = await Promise.all(readings.map((one) => recordsOf(call, one, attempts)));
    const streams = readings
      .map(({ key }, i) => ({ key, records: (found[i] ?? []).filter(fits) }))
      .filter(({ records }) => records.length > 0);
    if (streams.length > 0) {
      return encodedReply(session.reply.protocol, (reply) => {
        beginStreams(streams.length, reply);
        for (const { key, records } of streams) {
          beginStream(key, reply);
          reply.raw(encodeRecords(records));
        }
      });
    }
    const leftMs = endMs - clock.now();
    const hasNews =
      leftMs > 0 &&
      ending.reason === null &&
      (await news(call, readings, Math.min(leftMs, askAgainMs)));
    if (ending.reason === 'error') return `-${unblockedError}\r\n`;
    if (ending.reason === 'shutdown') return `-${shuttingDown}\r\n`;
    if (ending.reason !== null || session.closed) return noRecords(call);
    if (!hasNews && leftMs <= askAgainMs) return noRecords(call);
  }
});

/**
 * Waits until a member tells of a record, or for this long. That is only a hint, and costs no log
 * entry. Returns whether one has.
 */
function news(call: SpanningCall, readings: readonly Reading[], waitMs: number): Promise<boolean> {
  const { session, router, ending } = call;
  const { channels } = router;
  const wanted = readings.flatMap(({ feed, range }) => [feed.name, formatStreamId(range.after)]);
  const request = encodeRequest(proxyRequest.feedNews, ...wanted);
  return new Promise((resolve) => {
    const end = (hasNews: boolean) => {
      cancel();
      channels.onFeedNews = ending.onEnd = null;
      resolve(hasNews);
    };
    const cancel = session.context.clock.schedule(waitMs, () => end(false));
    ending.onEnd = () => end(false);
    channels.onFeedNews = (reached) => {
      // All feeds of a shard have the same clock.
      if (reached !== null) for (const one of readings) one.range = { ...one.range, reached };
      end(true);
    };
    const count = Math.max(...readings.map(({ feed }) => feed.shards.length));
    for (const shard of allShards(count)) channels.to(shard).tell(request);
  });
}

const xlen = replying(async (call) => {
  const { length } = await new FeedParts(call, feedAddress(call.args[1] as string).name).summary();
  return `:${length}\r\n`;
});

/** The stream commands that merge the parts of a feed. */
export const wholeFeedCommands = {
  xlen,
  xrange: rangeCommand(false),
  xread,
  xrevrange: rangeCommand(true),
};

export const feedInfo = replying(async (call) => {
  const feed = new FeedParts(call, call.args[2] as string);
  const present = await feed.present();
  const summary = await feed.summary();
  return encodedReply(call.session.reply.protocol, (reply) =>
    writeFeedInfo(summary, present, reply),
  );
});
