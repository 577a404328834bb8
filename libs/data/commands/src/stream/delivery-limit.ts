import {
  compareStreamIds,
  idleEntries,
  nextIdleMs,
  streamIdAfter,
  streamIdMax,
} from '@kiwi/datatypes';
import type {
  IdleSearch,
  ReadonlyConsumerGroup,
  ReadonlyStreamValue,
  StreamId,
} from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { harmlessBytes, needMemory } from '../limits/reserving.ts';
import { obeysSizeLimits, SizeBudget, tooManyElements } from '../limits/size-budget.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { ReadArguments } from './read-arguments.ts';
import { isStream } from './stream-at.ts';

/** Counts the entries that no consumer of a group has received, up to `countMax`. */
export function countUnread(
  stream: ReadonlyStreamValue,
  { lastId }: ReadonlyConsumerGroup,
  countMax: number,
): number {
  const start = compareStreamIds(lastId, stream.lastId) < 0 ? streamIdAfter(lastId) : null;
  return start === null ? 0 : stream.entries(start, streamIdMax).countUpTo(countMax);
}

/** Up to `count` pending entries that CLAIM takes, in the order in which it does. */
export function claimableEntries(
  stream: ReadonlyStreamValue,
  group: ReadonlyConsumerGroup,
  minIdleMs: number,
  nowMs: number,
  count: number,
): StreamId[] {
  if (stream.length === 0) return [];
  const leaves = group.pendingLeavesFrom(stream.firstId);
  return idleEntries(leaves, searchIn(stream, minIdleMs, nowMs), count);
}

/** The first time from `nowMs` on when CLAIM finds an entry, unless the stream changes before. */
export function nextClaimMs(
  stream: ReadonlyStreamValue,
  group: ReadonlyConsumerGroup,
  minIdleMs: number,
  nowMs: number,
): number {
  if (stream.length === 0) return Infinity;
  return nextIdleMs(group.pendingLeavesFrom(stream.firstId), searchIn(stream, minIdleMs, nowMs));
}

function searchIn(stream: ReadonlyStreamValue, minIdleMs: number, nowMs: number): IdleSearch {
  const exists = (id: StreamId) => compareStreamIds(id, stream.firstId) >= 0 && stream.has(id);
  return { nowMs, minIdleMs, exists };
}

// A command that delivers entries changes its group, so it cannot fail halfway through its reply.
// These functions measure the entries before, and throw if they would not fit.

/** Outside a script, a long reply leaves the heap while it is written. */
function isMeasured(context: CommandContext): boolean {
  return (
    obeysSizeLimits(context) ||
    (context.isInScript === true && context.keyspace.revision >= revision.fifth)
  );
}

/** Checks the entries that XCLAIM or XAUTOCLAIM may return. */
export function checkClaim(context: CommandContext, key: string, ids: Iterable<StreamId>): void {
  const stream = isMeasured(context) ? context.db.peek(key) : undefined;
  if (stream === undefined || !isStream(stream)) return;
  const budget = new SizeBudget(context, () => tooManyElements(key));
  for (const id of ids) spendEntry(budget, stream, id);
}

/** @param after for each stream, the id after which pending entries are read, or null */
export function checkGroupRead(
  context: CommandContext,
  request: ReadArguments,
  after: readonly (StreamId | null)[],
): void {
  const { keys, group: wanted, count, claimAfterMs } = request;
  if ((count === 1 && keys.length === 1) || wanted === null) return;
  if (keys.length * count * deliveryBytes > harmlessBytes) {
    checkDeliveries(context, deliveriesMax(context, request, after));
  }
  if (!isMeasured(context)) return;
  let key = '';
  const budget = new SizeBudget(context, () => tooManyElements(key));
  for (const [i, afterId] of after.entries()) {
    key = keys[i] as string;
    const stream = context.db.peek(key) as ReadonlyStreamValue;
    const group = stream.group(wanted.name) as ReadonlyConsumerGroup;
    let left = count;
    if (afterId !== null) {
      const consumer = group.consumer(wanted.consumer);
      let own = consumer?.pendingFrom(streamIdAfter(afterId) ?? streamIdMax) ?? null;
      for (; own !== null && left-- > 0; own = consumer?.pendingAfter(own) ?? null) {
        spendEntry(budget, stream, own.leaf.idAt(own.offset));
      }
      continue;
    }
    if (claimAfterMs !== null) {
      const claimed = claimableEntries(stream, group, claimAfterMs, context.nowMs, count);
      for (const id of claimed) spendEntry(budget, stream, id);
      left -= claimed.length;
    }
    const start = streamIdAfter(group.lastId);
    if (start === null) continue;
    const cursor = stream.entries(start, streamIdMax);
    while (left-- > 0 && cursor.next()) budget.spendAll(cursor.fields());
  }
}

/** What a delivery takes while its command runs: the pending entry, its id and its effect. */
const deliveryBytes = 256;

/** Throws unless a command can keep track of so many deliveries. */
export function checkDeliveries(context: CommandContext, count: number): void {
  needMemory(context, count * deliveryBytes);
}

function deliveriesMax(
  { db }: CommandContext,
  { keys, group: wanted, count, claimAfterMs }: ReadArguments,
  after: readonly (StreamId | null)[],
): number {
  return keys.reduce((sum, key, i) => {
    const stream = db.peek(key) as ReadonlyStreamValue;
    const group = stream.group(wanted?.name ?? '') as ReadonlyConsumerGroup;
    if (after[i] !== null) {
      return sum + Math.min(count, group.consumer(wanted?.consumer ?? '')?.pendingCount ?? 0);
    }
    const unread = countUnread(stream, group, count);
    return sum + Math.min(count, unread + (claimAfterMs === null ? 0 : group.pendingCount));
  }, 0);
}

function spendEntry(budget: SizeBudget, stream: ReadonlyStreamValue, id: StreamId): void {
  const cursor = stream.entries(id, id);
  budget.spendAll(cursor.next() ? cursor.fields() : []);
}
