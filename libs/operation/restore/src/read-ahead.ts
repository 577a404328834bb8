import type { Entry } from '@kiwi/raft-core';

/**
 * A skip entry follows the entry that it is about closely, because the cluster stands still in
 * between.
 */
const aheadBytes = 32 << 20;
/** The memory of an entry besides its data. */
const entryBytes = 200;

const bytesOf = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { data }) => sum + entryBytes + data.byteLength, 0);

/**
 * Yields the same entries, but shows them to `onRead` well before. An error of the source comes
 * only after the entries before it, because the reader may not need more.
 */
export async function* readAhead(
  source: AsyncIterable<readonly Entry[]>,
  onRead: (entries: readonly Entry[]) => void,
): AsyncGenerator<readonly Entry[], void, undefined> {
  const waiting: (readonly Entry[])[] = [];
  let bytes = 0;
  try {
    for await (const entries of source) {
      onRead(entries);
      waiting.push(entries);
      bytes += bytesOf(entries);
      for (
        let [first] = waiting;
        first && bytes - bytesOf(first) >= aheadBytes;
        [first] = waiting
      ) {
        waiting.shift();
        bytes -= bytesOf(first);
        yield first;
      }
    }
  } catch (error) {
    yield* waiting;
    throw error;
  }
  yield* waiting;
}
