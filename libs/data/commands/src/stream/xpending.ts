import { compareStreamIds, formatStreamId, idleTime } from '@kiwi/datatypes';
import type {
  Consumer,
  Int64,
  PendingEntry,
  PendingPlace,
  ReadonlyConsumerGroup,
  StreamId,
} from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { chargeScript } from '../limits/work-limit.ts';
import { integerArgument } from '../table/arguments.ts';
import { syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { oneKey } from '../table/definition.ts';
import { isIdleFor } from './deliveries.ts';
import { intervalEnd, intervalStart } from './id-arguments.ts';
import { groupAt } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';
import { unitsPerLookup } from './stream-work.ts';
import { signed } from './write-entries.ts';

/** The requested pending entries. */
interface Wanted {
  readonly start: StreamId;
  readonly end: StreamId;
  readonly count: number;
  /** 0 means any idle time. */
  readonly minIdleMs: Int64;
  readonly consumer: string | undefined;
}

/** Reads the arguments of the extended form. Null for the summary form. */
function wantedEntries(args: readonly string[]): Wanted | null {
  if (args.length === 3) return null;
  if (args.length < 6 || args.length > 9) throw syntaxError;
  let at = 3;
  let minIdleMs: Int64 = 0;
  if (args[3]?.toLowerCase() === 'idle') {
    minIdleMs = integerArgument(args[4] as string);
    if (args.length < 8) throw syntaxError;
    at = 5;
  }
  const count = Math.max(0, Number(integerArgument(args[at + 2] as string)));
  const start = intervalStart(args[at] as string);
  const end = intervalEnd(args[at + 1] as string);
  return { start, end, count, minIdleMs, consumer: args[at + 3] };
}

function writeSummary(
  context: CommandContext,
  group: ReadonlyConsumerGroup,
  reply: ReplySink,
): void {
  reply.array(4);
  reply.integer(group.pendingCount);
  const { firstPendingId, lastPendingId } = group;
  if (firstPendingId === null || lastPendingId === null) {
    reply.null();
    reply.null();
    reply.nullArray();
    return;
  }
  reply.bulk(formatStreamId(firstPendingId));
  reply.bulk(formatStreamId(lastPendingId));
  const consumers: Consumer[] = [];
  for (const consumer of group.consumers()) {
    chargeScript(context, unitsPerLookup);
    if (consumer.pendingCount > 0) consumers.push(consumer);
  }
  reply.array(consumers.length);
  for (const { name, pendingCount } of consumers) {
    reply.array(2);
    reply.bulk(name);
    reply.bulk(String(pendingCount));
  }
}

/** The pending entries of a group, or of one of its consumers. */
function pendingEntries(
  group: ReadonlyConsumerGroup,
  { start, end, count, minIdleMs, consumer: name }: Wanted,
  context: CommandContext,
): PendingEntry[] {
  const found: PendingEntry[] = [];
  const add = (place: PendingPlace): boolean => {
    chargeScript(context, unitsPerLookup);
    const entry = group.pendingAt(place);
    if (compareStreamIds(entry.id, end) > 0) return false;
    if (isIdleFor(entry, minIdleMs, context.nowMs)) found.push(entry);
    return found.length < count;
  };
  if (count === 0) return found;
  if (name === undefined) {
    let place = group.pendingFrom(start);
    while (place !== null && add(place)) place = group.pendingAfter(place);
    return found;
  }
  const consumer = group.consumer(name);
  let own = consumer?.pendingFrom(start) ?? null;
  while (own !== null) {
    const place = group.findPending(own.leaf.idAt(own.offset));
    if (place !== null && !add(place)) break;
    own = consumer?.pendingAfter(own) ?? null;
  }
  return found;
}

export const xpending = streamCommand({
  name: 'xpending',
  syntax:
    'key group [filters{[IDLE min-idle-time:integer@6.2.0] start end count:integer [consumer]}]',
  history: [['6.2.0', 'Accepts IDLE and ranges without their ends.']],
  arity: -3,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '5.0.0',
  onFeeds: true,
  summary:
    'Returns the entries that were delivered to the consumers of a group and are not acknowledged.',
  complexity: 'O(N) for N visited entries, or for N consumers in the summary.',
  tips: ['nondeterministic_output'],
  work: 'constant',
  handler: (context, args, reply) => {
    const { db, nowMs } = context;
    const wanted = wantedEntries(args);
    const { group } = groupAt(db, args[1] as string, args[2] as string);
    if (wanted === null) return writeSummary(context, group, reply);
    const entries = pendingEntries(group, wanted, context);
    reply.array(entries.length);
    for (const { id, consumer, timeMs, count } of entries) {
      reply.array(4);
      reply.bulk(formatStreamId(id));
      reply.bulk(consumer?.name ?? '');
      reply.integer(consumer === null ? -1 : idleTime(timeMs, nowMs));
      reply.integer(signed(count));
    }
  },
});
