import { formatStreamId } from '@kiwi/datatypes';
import type { EntryCursor, ReadonlyStreamValue, StreamId } from '@kiwi/datatypes';
import { newestRevision, revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import type { ReadArguments } from './read-arguments.ts';

/**
 * MAXCOUNT and MAXSIZE of one read, which all its streams share in their order. The size is that of
 * the entries in RESP2, so that it is the same on every member. The entry that reaches this size is
 * the last one. Before the eighth revision, only the first entry may exceed it.
 */
export class ReadLimit {
  #countLeft: number;
  #bytesLeft: number;
  readonly #isSoft: boolean;
  #isFirst = true;

  constructor(
    { maxCount, maxBytes }: Pick<ReadArguments, 'maxCount' | 'maxBytes'>,
    rules = newestRevision,
  ) {
    this.#countLeft = maxCount;
    this.#bytesLeft = maxBytes;
    this.#isSoft = rules >= revision.eighth;
  }

  /** Null for a call without these options. */
  static of(request: ReadArguments, rules: Revision): ReadLimit | null {
    const isLimited = request.maxCount !== Infinity || request.maxBytes !== Infinity;
    return isLimited ? new ReadLimit(request, rules) : null;
  }

  /** It is 0 once the size has been reached. */
  get countLeft(): number {
    return this.#countLeft;
  }

  /** Whether the next entry of the reply fits. If so, it is counted. */
  admits(bytesOf: () => number): boolean {
    if (this.#countLeft === 0) return false;
    if (this.#bytesLeft !== Infinity) this.#bytesLeft -= bytesOf();
    const fits = this.#isSoft || this.#bytesLeft >= 0 || this.#isFirst;
    const isFull = this.#isSoft ? this.#bytesLeft <= 0 : !fits;
    this.#countLeft = isFull ? 0 : this.#countLeft - 1;
    this.#isFirst = false;
    return fits;
  }

  admitsAt(cursor: EntryCursor): boolean {
    return this.admits(() => entryBytes(cursor.id, cursor.fields()));
  }

  /** Admits up to so many entries from a cursor, which it uses up. Returns their number. */
  countFitting(cursor: EntryCursor, countMax: number): number {
    let count = 0;
    while (count < countMax && cursor.next() && this.admitsAt(cursor)) count++;
    return count;
  }

  /** A pending entry may have left its stream. */
  admitsId(stream: ReadonlyStreamValue, id: StreamId): boolean {
    return this.admits(() => {
      const cursor = stream.entries(id, id);
      return entryBytes(id, cursor.next() ? cursor.fields() : []);
    });
  }
}

const headerBytes = (length: number) => String(length).length + 3;
const bulkBytes = ({ length }: string) => headerBytes(length) + length + 2;

function entryBytes(id: StreamId, fields: readonly string[]): number {
  const frame = headerBytes(2) + bulkBytes(formatStreamId(id)) + headerBytes(fields.length);
  return fields.reduce((sum, field) => sum + bulkBytes(field), frame);
}
