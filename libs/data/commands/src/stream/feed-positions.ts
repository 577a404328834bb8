import { compareStreamIds, formatStreamId, streamIdBefore, streamIdMin } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { feedAddress, isFeedKey, isForeignId, isRecordId, revision } from '@kiwi/keyspace';
import type { Feed, Keyspace } from '@kiwi/keyspace';
import { quoted } from '../limits/size-budget.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { idArgument, idArgumentOrNull, intervalStart } from './id-arguments.ts';
import { readArguments, withIds } from './read-arguments.ts';

function noSuchFeed(name: string): CommandError {
  return new CommandError(`ERR There is no feed ${quoted(name)}`);
}

/** The feed with this name, which must belong to the selected database. */
export function feedNamed({ keyspace, db }: CommandContext, name: string): Feed {
  const feed = keyspace.feeds.find(name);
  if (feed === undefined) throw noSuchFeed(name);
  if (feed.definition.db === db.index) return feed;
  const { db: own } = feed.definition;
  throw new CommandError(`ERR The feed '${name}' belongs to database ${own}. Select that first`);
}

/** The feed whose stream in this shard has this key. */
export function feedAt(context: CommandContext, key: string): Feed {
  const { name } = feedAddress(key);
  const feed = feedNamed(context, name);
  if (feed.key === key) return feed;
  throw new CommandError(`ERR The stream of the feed '${name}' is '${feed.key}' here`);
}

export function trimmedError(floor: StreamId): CommandError {
  const id = formatStreamId(floor);
  return new CommandError(`TRIMMED ${id} is the floor of the feed, and older records are gone`);
}

export function beyondClockError(position: StreamId): CommandError {
  const id = formatStreamId(position);
  return new CommandError(`ERR The id is beyond the clock of the feed, which is at ${id}`);
}

/** The id after which a range with this start has its records. */
export function idBeforeRange(text: string): StreamId {
  const start = intervalStart(text);
  if (text.startsWith('(')) return idArgument(text.slice(1));
  return isRecordId(start) ? (streamIdBefore(start) ?? start) : start;
}

/** Whether an argument is a whole id. A mere time holds in any cluster, so it needs no mark. */
export function isWholeId(text: string): boolean {
  return text.indexOf('-') > 0;
}

/** The mark that the ids of readers must have. Earlier revisions ask for none. */
export function markOf(keyspace: Keyspace): number | undefined {
  return keyspace.revision < revision.fifth ? undefined : keyspace.feeds.clock.mark;
}

/** The floor for a reader of the feed's key. A group goes by its own position instead. */
export function floorOf(feed: Feed): StreamId {
  return feed.part === null ? feed.wholeFloor : feed.floor;
}

/** Returns the id after which to read. It throws unless the feed has all records after it. */
function checkedPosition(
  { keyspace, nowMs }: CommandContext,
  feed: Feed,
  id: StreamId,
  text: string,
): StreamId {
  const floor = floorOf(feed);
  // `0` means the oldest record that is kept.
  if (compareStreamIds(id, streamIdMin) === 0) return floor;
  if (compareStreamIds(id, floor) < 0) throw trimmedError(floor);
  const mark = markOf(keyspace);
  if (mark !== undefined && isWholeId(text) && isForeignId(id, mark)) throw trimmedError(floor);
  const { position } = keyspace.feeds.clock;
  if (compareStreamIds(id, position) <= 0) return id;
  // An idle log does not know the time. The read runs again after the next entry.
  if (compareStreamIds(id, { ms: nowMs, seq: 0 }) <= 0) keyspace.clock.tickWanted = true;
  throw beyondClockError(position);
}

/** Checks the start of XRANGE or XREVRANGE, which is at this position of the call. */
export function rangeOnFeed(startAt: number) {
  return (context: CommandContext, args: readonly string[]): readonly string[] => {
    const text = args[startAt] as string;
    const feed = feedAt(context, args[1] as string);
    const after = checkedPosition(context, feed, idBeforeRange(text), text);
    // The stream may keep records below the floor, between which those of other shards are gone.
    const hidesRecords = after === feed.wholeFloor && compareStreamIds(after, feed.floor) > 0;
    return hidesRecords ? args.with(startAt, `(${formatStreamId(after)}`) : args;
  };
}

/** Resolves the ids of XREAD, so that a waiting call notices what is trimmed meanwhile. */
export function readOnFeeds(context: CommandContext, args: readonly string[]): readonly string[] {
  const { keys, ids } = readArguments(args, 'xread', context.keyspace.revision);
  const resolved = ids.map((text, i) => {
    const feed = feedAt(context, keys[i] as string);
    if (text === '+') return feed.hasRecordsAfter(floorOf(feed)) ? text : '$';
    if (text === '$' || text === '>') return text;
    const id = checkedPosition(context, feed, idArgument(text), text);
    // A waiting call is checked again, so a time must become an id of this cluster.
    return formatStreamId(id.seq === 0 ? { ...id, seq: context.keyspace.feeds.clock.mark } : id);
  });
  return withIds(args, resolved);
}

/** Whether an XREAD will find records of a feed. A newer state has them too, or an error. */
export function findsRecords({ feeds }: Keyspace, args: readonly string[]): boolean {
  if (feeds.list.length === 0 || !args.some(isFeedKey)) return false;
  try {
    const { keys, ids } = readArguments(args, 'xread');
    return keys.some((key, i) => {
      const id = idArgumentOrNull(ids[i] as string);
      // After `0`, records that are trimmed meanwhile give no error, so the call may still wait.
      if (id === null || compareStreamIds(id, streamIdMin) === 0) return false;
      return feeds.find(feedAddress(key).name)?.hasRecordsAfter(id) === true;
    });
  } catch (error) {
    if (error instanceof CommandError) return false;
    throw error;
  }
}

/** Refuses new records to a group that has missed some. */
export function groupReadOnFeeds(context: CommandContext, args: readonly string[]) {
  const { keys, ids, group } = readArguments(args, 'xreadgroup', context.keyspace.revision);
  for (const [i, key] of keys.entries()) {
    const { stream, floor } = feedAt(context, key);
    const lastId = ids[i] === '>' ? stream.group(group?.name ?? '')?.lastId : undefined;
    if (lastId !== undefined && compareStreamIds(lastId, floor) < 0) throw trimmedError(floor);
  }
  return args;
}

/** Resolves the id of XGROUP CREATE and XGROUP SETID. */
export function groupPositionOnFeed(context: CommandContext, args: readonly string[]) {
  const [, , key = '', , text = ''] = args;
  if (text === '$') return args;
  const id = text === '-' ? streamIdMin : idArgument(text);
  return args.with(4, formatStreamId(checkedPosition(context, feedAt(context, key), id, text)));
}
