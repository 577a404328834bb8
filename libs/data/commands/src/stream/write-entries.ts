import type { EntryCursor, ReadonlyStreamValue, StreamId, Uint64 } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { stringOverheadBytes } from '../limits/reserving.ts';
import { ReplyBudget } from '../limits/size-budget.ts';
import type { CommandContext } from '../table/command-context.ts';

export function entriesBudget(context: CommandContext): ReplyBudget {
  return new ReplyBudget(context, 'Ask for fewer entries with COUNT.');
}

/** Writes an array of up to `countMax` entries from the cursor on. */
export function writeEntries(
  cursor: EntryCursor,
  countMax: number,
  budget: ReplyBudget,
  reply: ReplySink,
): void {
  const count = cursor.countUpTo(countMax);
  reply.array(count);
  for (let i = 0; i < count && cursor.next(); i++) {
    budget.check();
    budget.add(writeEntry(cursor, reply));
  }
}

/** Writes the entry at the cursor. Returns what its strings count in a budget. */
export function writeEntry(cursor: EntryCursor, reply: ReplySink): number {
  reply.array(2);
  const idBytes = cursor.writeId(reply) + stringOverheadBytes;
  return idBytes + cursor.writeFields(reply, stringOverheadBytes);
}

export function writeFields(fields: readonly string[], reply: ReplySink): void {
  reply.array(fields.length);
  for (const text of fields) reply.bulk(text);
}

/** Writes the entry with this id. Returns false and writes nothing when it does not exist. */
export function writeEntryWithId(
  stream: ReadonlyStreamValue,
  id: StreamId,
  reply: ReplySink,
): boolean {
  const cursor = stream.entries(id, id);
  if (!cursor.next()) return false;
  writeEntry(cursor, reply);
  return true;
}

/**
 * Begins the reply of XREAD for `count` streams: a map or, in RESP2, an array of key-value arrays.
 */
export function beginStreams(count: number, reply: ReplySink): void {
  if (reply.protocol === 3) reply.map(count);
  else reply.array(count);
}

/** Begins the reply of one stream. Its entries follow. */
export function beginStream(key: string, reply: ReplySink): void {
  if (reply.protocol === 2) reply.array(2);
  reply.bulk(key);
}

/**
 * Converts an unsigned integer to the signed one with the same 64 bits, as Redis does in replies.
 */
export function signed(value: Uint64): number | bigint {
  return typeof value === 'number' ? value : BigInt.asIntN(64, value);
}

/** Writes fields of a map that has begun, in their order. */
export function writeFacts(
  reply: ReplySink,
  facts: Record<string, string | number | bigint | null>,
): void {
  for (const [name, value] of Object.entries(facts)) {
    reply.bulk(name);
    if (typeof value === 'string' || value === null) reply.bulkOrNull(value);
    else reply.integer(value);
  }
}
