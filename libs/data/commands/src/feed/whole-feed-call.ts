import { streamIdMax } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { idBeforeRange } from '../stream/feed-positions.ts';
import { idArgument, intervalEnd } from '../stream/id-arguments.ts';
import { readArguments } from '../stream/read-arguments.ts';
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
  readonly upTo: StreamId;
  readonly count: number;
  readonly isReverse: boolean;
}

/** Reads a call of XRANGE or XREVRANGE. It throws the errors of these commands. */
export function feedRangeOf(args: readonly string[], isReverse: boolean): FeedRange {
  const after = idBeforeRange(args[isReverse ? 3 : 2] as string);
  const upTo = intervalEnd(args[isReverse ? 2 : 3] as string);
  return { key: args[1] as string, after, upTo, count: countOption(args, 4), isReverse };
}

/** Reads a call of XREAD. It throws the errors of that command. */
export function feedReadOf(args: readonly string[]) {
  const { keys, ids, count, blockMs } = readArguments(args, 'xread');
  if (keys.length > feedsMax) throw tooManyKeys;
  const ranges = ids.map((text, i): FeedRange => {
    if (text === '>') throw newOnlyInGroups;
    const after = text === '$' || text === '+' ? text : idArgument(text);
    return { key: keys[i] as string, after, upTo: streamIdMax, count, isReverse: false };
  });
  return { ranges, blockMs };
}
