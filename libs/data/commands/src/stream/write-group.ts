import { formatStreamId, streamIdMin } from '@kiwi/datatypes';
import type {
  Consumer,
  PendingEntry,
  ReadonlyConsumerGroup,
  ReadonlyStreamValue,
} from '@kiwi/datatypes';
import type { Keyspace } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { CommandContext } from '../table/command-context.ts';
import { followsRedis8 } from '../table/later-commands.ts';
import { signed, writeFacts } from './write-entries.ts';

/** Returns what tells the seen-time of each consumer of a group, including those that wait. */
export function seenTimesOf({ db, keyspace }: CommandContext, key: string, group: string) {
  const waiting = keyspace.waitingConsumers?.seenTimes(db.index, key, group);
  return ({ name, seenMs }: Consumer): number => Math.max(seenMs, waiting?.get(name) ?? seenMs);
}

/** Writes three fields of a map that describe how far a group has read. */
export function writeProgress(
  keyspace: Keyspace,
  stream: ReadonlyStreamValue,
  group: ReadonlyConsumerGroup,
  reply: ReplySink,
): void {
  const { lastId, entriesRead } = group;
  writeFacts(reply, {
    'last-delivered-id': formatStreamId(lastId),
    'entries-read': entriesRead === null ? null : signed(entriesRead),
    lag: stream.lagOf(group, followsRedis8(keyspace)),
  });
}

/**
 * Writes a group as XINFO STREAM FULL shows it, with a limited number of pending entries of the
 * group and of each consumer.
 */
export function writeFullGroup(
  context: CommandContext,
  key: string,
  stream: ReadonlyStreamValue,
  group: ReadonlyConsumerGroup,
  countMax: number,
  reply: ReplySink,
): void {
  const hasLaterFields = stream.hasLaterState;
  reply.map(hasLaterFields ? 8 : 7);
  writeFacts(reply, { name: group.name });
  writeProgress(context.keyspace, stream, group, reply);
  writeFacts(reply, { 'pel-count': group.pendingCount });
  if (hasLaterFields) {
    writeFacts(reply, { 'nacked-count': group.releasedCount });
  }
  reply.bulk('pending');
  const pending = pendingOfGroup(group, countMax);
  reply.array(pending.length);
  for (const entry of pending) {
    reply.array(4);
    reply.bulk(formatStreamId(entry.id));
    reply.bulk(entry.consumer?.name ?? '');
    writeDelivery(entry, reply);
  }
  reply.bulk('consumers');
  reply.array(group.consumerCount);
  const seenMsOf = seenTimesOf(context, key, group.name);
  for (const consumer of group.consumers())
    writeFullConsumer(group, consumer, seenMsOf(consumer), countMax, reply);
}

function writeFullConsumer(
  group: ReadonlyConsumerGroup,
  consumer: Consumer,
  seenMs: number,
  countMax: number,
  reply: ReplySink,
): void {
  reply.map(5);
  writeFacts(reply, {
    name: consumer.name,
    'seen-time': seenMs,
    'active-time': consumer.activeMs,
    'pel-count': consumer.pendingCount,
  });
  reply.bulk('pending');
  const pending = pendingOfConsumer(group, consumer, countMax);
  reply.array(pending.length);
  for (const entry of pending) {
    reply.array(3);
    reply.bulk(formatStreamId(entry.id));
    writeDelivery(entry, reply);
  }
}

function writeDelivery({ timeMs, count }: PendingEntry, reply: ReplySink): void {
  reply.integer(timeMs);
  reply.integer(signed(count));
}

function pendingOfGroup(group: ReadonlyConsumerGroup, countMax: number): PendingEntry[] {
  const entries: PendingEntry[] = [];
  let place = group.pendingFrom(streamIdMin);
  while (place !== null && entries.length < countMax) {
    entries.push(group.pendingAt(place));
    place = group.pendingAfter(place);
  }
  return entries;
}

function pendingOfConsumer(
  group: ReadonlyConsumerGroup,
  consumer: Consumer,
  countMax: number,
): PendingEntry[] {
  const entries: PendingEntry[] = [];
  let own = consumer.pendingFrom(streamIdMin);
  while (own !== null && entries.length < countMax) {
    const place = group.findPending(own.leaf.idAt(own.offset));
    if (place !== null) entries.push(group.pendingAt(place));
    own = consumer.pendingAfter(own);
  }
  return entries;
}
