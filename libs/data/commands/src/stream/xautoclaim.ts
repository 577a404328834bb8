import { formatStreamId, streamIdAfter, streamIdMin } from '@kiwi/datatypes';
import type {
  Consumer,
  ConsumerGroup,
  Int64,
  PendingPlace,
  StreamId,
  StreamValue,
} from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { chargeScript } from '../limits/work-limit.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { oneKey } from '../table/definition.ts';
import { beginDeliveries, countAfterDelivery, isIdleFor } from './deliveries.ts';
import { checkClaim, checkDeliveries } from './delivery-limit.ts';
import { groupBefore, groupEffects } from './group-effects.ts';
import { intervalStart } from './id-arguments.ts';
import { consumerOf, groupAt, streamForWrite } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';
import { writeEntryWithId } from './write-entries.ts';

const invalidMinIdle = new CommandError('ERR Invalid min-idle-time argument for XAUTOCLAIM');
const invalidCount = new CommandError('ERR COUNT must be > 0');

const defaultCount = 100;
/** Redis's limit, which follows from the memory that it allocates for deleted ids. */
const countMax = 2n ** 59n - 1n;
/** Checks up to this many pending entries per requested one. */
const attemptsPerCount = 10;
/** Each attempt searches the stream for its entry. */
const unitsPerAttempt = 300;

interface Claim {
  readonly minIdleMs: Int64;
  readonly start: StreamId;
  readonly count: number;
  readonly onlyIds: boolean;
}

function claimArguments(args: readonly string[]): Claim {
  const minIdleMs = integerArgument(args[4] as string, invalidMinIdle);
  const start = intervalStart(args[5] as string);
  let count: Int64 = defaultCount;
  let onlyIds = false;
  for (let i = 6; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'count' && i + 1 < args.length) {
      count = integerArgument(args[++i] as string, invalidCount);
      if (count < 1 || count > countMax) throw invalidCount;
    } else if (option === 'justid') onlyIds = true;
    else throw syntaxError;
  }
  return { minIdleMs, start, count: Number(count), onlyIds };
}

interface Result {
  readonly claimed: readonly StreamId[];
  /** Pending entries that were deleted from the stream. */
  readonly deleted: readonly StreamId[];
  /** The id to continue with. */
  readonly next: StreamId;
}

function claimEntries(
  stream: StreamValue,
  group: ConsumerGroup,
  consumer: Consumer,
  { minIdleMs, start, count, onlyIds }: Claim,
  context: CommandContext,
): Result {
  const { keyspace, nowMs } = context;
  beginDeliveries(keyspace, group);
  const claimed: StreamId[] = [];
  const deleted: StreamId[] = [];
  let attempts = count * attemptsPerCount;
  let place: PendingPlace | null = group.pendingFrom(start);
  while (place !== null && attempts-- > 0 && claimed.length + deleted.length < count) {
    chargeScript(context, unitsPerAttempt);
    const entry = group.pendingAt(place);
    const { id, count: deliveries } = entry;
    if (!stream.has(id)) {
      group.acknowledge(id);
      deleted.push(id);
      const after = streamIdAfter(id);
      place = after === null ? null : group.pendingFrom(after);
      continue;
    }
    if (isIdleFor(entry, minIdleMs, nowMs)) {
      const next = onlyIds ? deliveries : countAfterDelivery(keyspace, deliveries);
      group.claim(place, consumer, nowMs, next);
      claimed.push(id);
    }
    place = group.pendingAfter(place);
  }
  return { claimed, deleted, next: place === null ? streamIdMin : group.pendingAt(place).id };
}

/** The ids that {@link claimEntries} would claim, and perhaps a few more. It changes nothing. */
function* idleIds(
  { db, nowMs }: CommandContext,
  key: string,
  groupName: string,
  { minIdleMs, start, count }: Claim,
): Generator<StreamId, void, undefined> {
  const group = (db.peek(key) as StreamValue).group(groupName) as ConsumerGroup;
  let attempts = count * attemptsPerCount;
  let left = count;
  for (let at = group.pendingFrom(start); at !== null; at = group.pendingAfter(at)) {
    if (attempts-- === 0 || left === 0) return;
    const entry = group.pendingAt(at);
    if (!isIdleFor(entry, minIdleMs, nowMs)) continue;
    left--;
    yield entry.id;
  }
}

function writeIds(ids: readonly StreamId[], reply: ReplySink): void {
  reply.array(ids.length);
  for (const id of ids) reply.bulk(formatStreamId(id));
}

export const xautoclaim = streamCommand({
  name: 'xautoclaim',
  syntax: 'key group consumer min-idle-time start [COUNT count:integer] [JUSTID]',
  history: [['7.0.0', 'Returns the ids of entries that no longer exist.']],
  arity: -6,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'delete'),
  since: '6.2.0',
  onFeeds: true,
  summary: 'Transfers entries that have been pending for some time to another consumer.',
  complexity: 'O(1) if COUNT is small.',
  tips: ['nondeterministic_output'],
  work: 'constant',
  handler: (context, args, reply) => {
    const { db, nowMs, effects } = context;
    const [, key = '', groupName = '', consumerName = ''] = args;
    const claim = claimArguments(args);
    const { pendingCount } = groupAt(db, key, groupName).group;
    checkDeliveries(context, Math.min(claim.count, pendingCount));
    if (!claim.onlyIds) checkClaim(context, key, idleIds(context, key, groupName, claim));
    const stream = streamForWrite(db, key) as StreamValue;
    const group = stream.group(groupName) as ConsumerGroup;
    const before = groupBefore(group, consumerName);
    const consumer = consumerOf(db, key, group, consumerName, nowMs);
    const { claimed, deleted, next } = claimEntries(stream, group, consumer, claim, context);
    group.seen(consumer, nowMs, claimed.length > 0);
    effects?.replaceAll(groupEffects(key, group, consumerName, before, claimed, deleted));
    reply.array(3);
    reply.bulk(formatStreamId(next));
    if (claim.onlyIds) writeIds(claimed, reply);
    else {
      reply.array(claimed.length);
      for (const id of claimed) writeEntryWithId(stream, id, reply);
    }
    writeIds(deleted, reply);
  },
});
