import { compareStreamIds, keyOfRecord, streamIdMin } from '@kiwi/datatypes';
import type {
  ReadonlyConsumerGroup,
  ReadonlyProducers,
  ReadonlyStreamValue,
  StreamId,
} from '@kiwi/datatypes';
import { elementsPerPage } from './content-visitor.ts';
import type { ContentCursor, ContentVisitor } from './content-visitor.ts';

/**
 * A page of a stream; see `visitContent`. Section 0 has the entries. Each group has two more: its
 * consumers, and its pending entries. Idempotent producers have the last one. The cursor holds the
 * section, the last id of the walk, and the next id or position in the section.
 */
export function streamContent(
  stream: ReadonlyStreamValue,
  cursor: ContentCursor,
  visitor: ContentVisitor,
): ContentCursor | null {
  const section = Number(cursor[0] ?? 0);
  const end = idAt(cursor, 1) ?? stream.lastId;
  const from = idAt(cursor, 3) ?? streamIdMin;
  const group = stream.groups[(section - 1) >> 1];
  let rest: StreamId | null = null;
  if (section === 0) rest = entries(stream, from, end, visitor);
  else if (group !== undefined) {
    rest = section % 2 === 1 ? consumers(group, from, visitor) : pending(group, from, end, visitor);
  } else if (stream.producers !== null) rest = records(stream.producers, from, end, visitor);
  if (rest !== null) return [section, end.ms, end.seq, rest.ms, rest.seq].map(String);
  const lastSection = 2 * stream.groups.length + (stream.producers === null ? 0 : 1);
  return section < lastSection ? [section + 1, end.ms, end.seq].map(String) : null;
}

function entries(
  stream: ReadonlyStreamValue,
  from: StreamId,
  end: StreamId,
  visitor: ContentVisitor,
): StreamId | null {
  const { length, lastId, maxDeletedId, entriesAdded, groups } = stream;
  visitor.detail(length, textOf(lastId), textOf(maxDeletedId), entriesAdded, groups.length);
  if (compareStreamIds(from, end) > 0) return null;
  const cursor = stream.entries(from, end);
  for (let count = 0; cursor.next();) {
    if (count >= elementsPerPage) return cursor.id;
    visitor.element(textOf(cursor.id));
    const fields = cursor.fields();
    for (const text of fields) visitor.element(text);
    count += 1 + fields.length;
  }
  return null;
}

/** The position among the consumers takes the place of an id's first half. */
function consumers(
  group: ReadonlyConsumerGroup,
  from: StreamId,
  visitor: ContentVisitor,
): StreamId | null {
  const { lastId, entriesRead, consumerCount, pendingCount } = group;
  visitor.detail(group.name, textOf(lastId), entriesRead ?? -1, consumerCount, pendingCount);
  const first = Number(from.ms);
  let position = 0;
  for (const { name, seenMs, activeMs } of group.consumers()) {
    if (position >= first + elementsPerPage) return { ms: position, seq: 0 };
    if (position++ >= first) visitor.detail(name, seenMs, activeMs);
  }
  return null;
}

function pending(
  group: ReadonlyConsumerGroup,
  from: StreamId,
  end: StreamId,
  visitor: ContentVisitor,
): StreamId | null {
  let place = group.pendingFrom(from);
  for (let visited = 0; place !== null; visited++, place = group.pendingAfter(place)) {
    const { id, consumer, timeMs, count, turn } = group.pendingAt(place);
    if (compareStreamIds(id, end) > 0) break;
    if (visited === elementsPerPage) return id;
    visitor.detail(textOf(id), consumer?.name ?? -1, timeMs, count, turn);
  }
  return null;
}

function records(
  producers: ReadonlyProducers,
  from: StreamId,
  end: StreamId,
  visitor: ContentVisitor,
): StreamId | null {
  const { retention, added, duplicates, size } = producers;
  visitor.detail(retention.seconds, retention.recordsPerProducer, added, duplicates, size);
  let visited = 0;
  for (const record of producers.recordsFrom(from)) {
    if (record.id.ms > end.ms) break;
    if (visited++ === elementsPerPage) return keyOfRecord(record);
    visitor.detail(record.producer, record.message, textOf(record.id), record.number);
  }
  return null;
}

function textOf({ ms, seq }: StreamId): string {
  return `${ms}.${seq}`;
}

function idAt(cursor: ContentCursor, at: number): StreamId | undefined {
  const ms = cursor[at];
  const seq = cursor[at + 1];
  return ms === undefined || seq === undefined ? undefined : { ms: uint(ms), seq: uint(seq) };
}

function uint(text: string): number | bigint {
  return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
}
