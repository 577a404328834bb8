import { recordsMax } from '@kiwi/datatypes';
import type { ReadonlyStreamValue } from '@kiwi/datatypes';
import type { Database, Keyspace } from '@kiwi/keyspace';
import { CommandError } from '../../table/command-error.ts';
import { streamForWrite } from '../stream-at.ts';

const tooManyRecords = new CommandError(
  `ERR The stream already remembers ${recordsMax} idempotent messages. Lower its IDMP-DURATION or IDMP-MAXSIZE`,
);

/**
 * Whether the running command comes from a Redis that has executed it. That Redis has already
 * decided whether a message is new, by its own clock.
 */
export function isReplicated(keyspace: Keyspace): boolean {
  return keyspace.clock.keepsExpired;
}

/** Throws unless the stream can take another record. */
export function makeRoomForRecord(
  db: Database,
  key: string,
  { producers }: ReadonlyStreamValue,
  nowMs: number,
): void {
  if (producers === null || producers.size < recordsMax) return;
  if (!producers.hasExpired(nowMs)) throw tooManyRecords;
  streamForWrite(db, key)?.producers?.removeExpired(nowMs);
}
