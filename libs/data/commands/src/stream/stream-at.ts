import { StreamValue } from '@kiwi/datatypes';
import type {
  Consumer,
  ConsumerGroup,
  ReadonlyConsumerGroup,
  ReadonlyStreamValue,
} from '@kiwi/datatypes';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import { CommandError, wrongType } from '../table/command-error.ts';

/**
 * A read-only view of the stream at a key, or undefined when the key does not exist. Throws
 * WRONGTYPE for another type.
 */
export function streamAt(db: Database, key: string): ReadonlyStreamValue | undefined {
  const value = db.lookup(key);
  if (value === undefined || isStream(value)) return value;
  throw wrongType;
}

/** Works like {@link streamAt}, for a command that changes the stream. */
export function streamForWrite(db: Database, key: string): StreamValue | undefined {
  const value = db.lookupForWrite(key, 'stream');
  if (value === undefined || value instanceof StreamValue) return value;
  throw wrongType;
}

/** Works like {@link streamForWrite}, but creates the stream if needed. */
export function streamForWriteOrNew(db: Database, key: string): StreamValue {
  const existing = streamForWrite(db, key);
  if (existing !== undefined) return existing;
  const stream = new StreamValue();
  db.putKeepingTtl(key, stream);
  return stream;
}

/**
 * A read-only view of a stream's group. Throws NOGROUP when the key or the group does not exist.
 */
export function groupAt(
  db: Database,
  key: string,
  name: string,
): { stream: ReadonlyStreamValue; group: ReadonlyConsumerGroup } {
  const stream = streamAt(db, key);
  const group = stream?.group(name);
  if (stream !== undefined && group !== undefined) return { stream, group };
  const keyText = cString(key);
  const groupText = cString(name);
  throw new CommandError(`NOGROUP No such key '${keyText}' or consumer group '${groupText}'`);
}

/**
 * Returns a consumer of a group. As in Redis 7.2, its first attempt to read creates it, even when
 * there is nothing to read.
 */
export function consumerOf(
  db: Database,
  key: string,
  group: ConsumerGroup,
  name: string,
  nowMs: number,
): Consumer {
  const existing = group.consumer(name);
  if (existing !== undefined) return existing;
  const created = group.createConsumer(name, nowMs);
  db.notify('t', 'xgroup-createconsumer', key);
  return created;
}

/** The error when an existing stream has no such group. */
export function noSuchGroup(key: string, name: string): CommandError {
  return new CommandError(
    `NOGROUP No such consumer group '${cString(name)}' for key name '${cString(key)}'`,
  );
}

/** The part of a text that C prints in an error: it ends at a NUL byte. */
export function cString(text: string): string {
  const nul = text.indexOf('\0');
  return nul === -1 ? text : text.slice(0, nul);
}

export function isStream(value: ReadonlyValue): value is ReadonlyStreamValue {
  return typeof value === 'object' && value.type === 'stream';
}
