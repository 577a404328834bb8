import { streamIdMax } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { idBeforeRange, isWholeId } from '../stream/feed-positions.ts';
import { idArgument, intervalEnd } from '../stream/id-arguments.ts';
import { readArguments } from '../stream/read-arguments.ts';
import { ReadLimit } from '../stream/read-limit.ts';
import { countOption, newOnlyInGroups } from '../stream/xrange-and-xread.ts';
import { CommandError } from '../table/command-error.ts';
import { feedsMax } from './feed-command.ts';

/** A merged read holds a page of every shard for each key. */
const tooManyKeys = new CommandError(`ERR With shards, one XREAD reads up to ${feedsMax} feeds`);

/** The records of one feed that a call asks for. */
export interface FeedRange {
  readonly key: string;
  /** With `$` there are none yet, and with `+` there is the newest. 0-0 means the floor. */
  readonly after: StreamId | '$' | '+';
  /** Whether `after` must have the mark of this cluster. */
  readonly needsMark?: boolean;
  readonly upTo: StreamId;
  readonly count: number;
  readonly isReverse: boolean;
}

/** Reads a call of XRANGE or XREVRANGE. It throws the errors of these commands. */
export function feedRangeOf(args: readonly string[], isReverse: boolean): FeedRange {
  const start = args[isReverse ? 3 : 2] as string;
  const after = idBeforeRange(start);
  const needsMark = isWholeId(start);
  const upTo = intervalEnd(args[isReverse ? 2 : 3] as string);
  return { key: args[1] as string, after, needsMark, upTo, count: countOption(args, 4), isReverse };
}

/** Reads a call of XREAD. It throws the errors of that command. */
export function feedReadOf(args: readonly string[]) {
  const request = readArguments(args, 'xread');
  const { keys, ids, count, blockMs } = request;
  if (keys.length > feedsMax) throw tooManyKeys;
  const ranges = ids.map((text, i): FeedRange => {
    if (text === '>') throw newOnlyInGroups;
    const after = text === '$' || text === '+' ? text : idArgument(text);
    const key = keys[i] as string;
    const needsMark = isWholeId(text);
    return { key, after, needsMark, upTo: streamIdMax, count, isReverse: false };
  });
  return { ranges, blockMs, limit: new ReadLimit(request) };
}
