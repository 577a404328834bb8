import { RdbParser } from './rdb-parser.ts';
import type { RdbRecord } from './rdb-record.ts';

/**
 * The records of an RDB file from any source of bytes. Throws `KIWI_RDB_MALFORMED` for another or a
 * damaged file.
 */
export async function* readRdb(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<RdbRecord, void, undefined> {
  for await (const records of readRdbInBatches(chunks)) yield* records;
}

/**
 * Works like {@link readRdb}, but with one promise for each chunk instead of each record. Read a
 * batch to its end before you ask for the next.
 */
export async function* readRdbInBatches(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  parser = new RdbParser(),
): AsyncGenerator<Iterable<RdbRecord>, void, undefined> {
  for await (const chunk of chunks) {
    parser.feed(chunk);
    yield arrivedRecords(parser);
    if (parser.isDone) return;
  }
  parser.end();
}

function* arrivedRecords(parser: RdbParser): Generator<RdbRecord, void, undefined> {
  for (let record = parser.next(); record !== null; record = parser.next()) yield record;
}
