import { compareStreamIds, formatStreamId, streamIdMin } from '@kiwi/datatypes';
import type {
  Consumer,
  ConsumerGroup,
  Int64,
  ReadonlyStreamValue,
  StreamId,
  StreamValue,
  Uint64,
} from '@kiwi/datatypes';
import { stringOverheadBytes } from '../limits/reserving.ts';
import { checkRepeatedBytes } from '../limits/work-limit.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { oneKey } from '../table/definition.ts';
import { beginDeliveries, countAfterDelivery, isIdleFor } from './deliveries.ts';
import { checkClaim } from './delivery-limit.ts';
import { groupBefore, groupEffects } from './group-effects.ts';
import { idArgument, idArgumentOrNull } from './id-arguments.ts';
import { consumerOf, cString, groupAt, streamForWrite } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';
import { writeEntryWithId } from './write-entries.ts';

const invalid = (what: string) => new CommandError(`ERR Invalid ${what} argument for XCLAIM`);
const invalidMinIdle = invalid('min-idle-time');
const invalidIdle = invalid('IDLE option');
const invalidTime = invalid('TIME option');
const invalidRetryCount = invalid('RETRYCOUNT option');

const firstId = 5;

/** The arguments of XCLAIM. */
interface Claim {
  readonly ids: readonly StreamId[];
  readonly minIdleMs: Int64;
  /** The new delivery time of the entries. */
  readonly timeMs: number;
  /** Null: increment the old count. */
  readonly retryCount: Uint64 | null;
  readonly isForced: boolean;
  readonly onlyIds: boolean;
  readonly lastId: StreamId;
}

function claimArguments(args: readonly string[], nowMs: number): Claim {
  const minIdleMs = integerArgument(args[4] as string, invalidMinIdle);
  const ids: StreamId[] = [];
  let at = firstId;
  for (; at < args.length; at++) {
    const id = idArgumentOrNull(args[at] as string);
    if (id === null) break;
    ids.push(id);
  }
  let timeMs: Int64 | null = null;
  let retryCount: Uint64 | null = null;
  let isForced = false;
  let onlyIds = false;
  let lastId = streamIdMin;
  for (; at < args.length; at++) {
    const option = (args[at] as string).toLowerCase();
    const value = args[at + 1];
    if (option === 'force') isForced = true;
    else if (option === 'justid') onlyIds = true;
    else if (value === undefined) throw unknownOption(args[at] as string);
    else if (option === 'idle') timeMs = nowMs - Number(integerArgument(value, invalidIdle));
    else if (option === 'time') timeMs = integerArgument(value, invalidTime);
    else if (option === 'retrycount') retryCount = countOrNull(value);
    else if (option === 'lastid') lastId = idArgument(value);
    else throw unknownOption(args[at] as string);
    if (option !== 'force' && option !== 'justid') at++;
  }
  // As in Redis, an impossible time is not an error and means now.
  const isPast = timeMs !== null && timeMs >= 0 && timeMs <= nowMs;
  const delivered = isPast ? Number(timeMs) : nowMs;
  return { ids, minIdleMs, timeMs: delivered, retryCount, isForced, onlyIds, lastId };
}

function countOrNull(text: string): Uint64 | null {
  const count = integerArgument(text, invalidRetryCount);
  return count < 0 ? null : count;
}

function unknownOption(option: string): CommandError {
  return new CommandError(`ERR Unrecognized XCLAIM option '${cString(option)}'`);
}

/** What the reply takes for ids that come again. It reads each such entry once. */
function repeatedBytesOf(stream: ReadonlyStreamValue, ids: readonly StreamId[]): number {
  let total = 0;
  let previous: StreamId | null = null;
  let bytes: number | null = null;
  for (const id of ids.toSorted(compareStreamIds)) {
    if (previous !== null && compareStreamIds(previous, id) === 0)
      total += bytes ??= bytesOfEntry(stream, id);
    else bytes = null;
    previous = id;
  }
  return total;
}

function bytesOfEntry(stream: ReadonlyStreamValue, id: StreamId): number {
  const cursor = stream.entries(id, id);
  const fields = cursor.next() ? cursor.fields() : [];
  return fields.reduce((sum, { length }) => sum + length + stringOverheadBytes, 0);
}

/** Assigns the entries to the consumer. Returns the ids of the claimed ones. */
function claimEntries(
  stream: StreamValue,
  group: ConsumerGroup,
  consumer: Consumer,
  claim: Claim,
  { keyspace, nowMs }: CommandContext,
): StreamId[] {
  const { minIdleMs, timeMs, retryCount, isForced, onlyIds } = claim;
  const claimed: StreamId[] = [];
  beginDeliveries(keyspace, group);
  for (const id of claim.ids) {
    if (!stream.has(id)) {
      group.acknowledge(id);
      continue;
    }
    const place = group.findPending(id);
    if (place === null) {
      if (!isForced) continue;
      group.addPending(id, consumer, timeMs, retryCount ?? (onlyIds ? 1 : 2));
    } else {
      const entry = group.pendingAt(place);
      if (!isIdleFor(entry, minIdleMs, nowMs)) continue;
      const next = onlyIds ? entry.count : countAfterDelivery(keyspace, entry.count);
      group.claim(place, consumer, timeMs, retryCount ?? next);
    }
    claimed.push(id);
  }
  return claimed;
}

export const xclaim = streamCommand({
  name: 'xclaim',
  syntax:
    'key group consumer min-idle-time id... [IDLE ms:integer] [TIME ' +
    'unix-time-milliseconds:unix-time] [RETRYCOUNT count:integer] [FORCE] [JUSTID] [LASTID ' +
    'lastid]',
  arity: -6,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'update'),
  since: '5.0.0',
  onFeeds: true,
  summary: 'Transfers pending entries to another consumer of the group.',
  complexity: 'O(log N) per ID, for N pending entries.',
  tips: ['nondeterministic_output'],
  work: 'constant',
  handler: (context, args, reply) => {
    const { db, nowMs, effects } = context;
    const [, key = '', groupName = '', consumerName = ''] = args;
    const found = groupAt(db, key, groupName);
    const claim = claimArguments(args, nowMs);
    if (!claim.onlyIds && claim.ids.length > 1) {
      checkRepeatedBytes(context, repeatedBytesOf(found.stream, claim.ids));
      checkClaim(context, key, claim.ids);
    }
    const stream = streamForWrite(db, key) as StreamValue;
    const group = stream.group(groupName) as ConsumerGroup;
    const before = groupBefore(group, consumerName);
    if (compareStreamIds(claim.lastId, group.lastId) > 0) {
      group.setPosition(claim.lastId, group.entriesRead);
    }
    const consumer = consumerOf(db, key, group, consumerName, nowMs);
    const claimed = claimEntries(stream, group, consumer, claim, context);
    group.seen(consumer, nowMs, claimed.length > 0);
    if (effects != null) {
      const dropped = claim.ids.filter((id) => !stream.has(id));
      effects.replaceAll(groupEffects(key, group, consumerName, before, claimed, dropped));
    }
    reply.array(claimed.length);
    for (const id of claimed) {
      if (claim.onlyIds) reply.bulk(formatStreamId(id));
      else writeEntryWithId(stream, id, reply);
    }
  },
});
