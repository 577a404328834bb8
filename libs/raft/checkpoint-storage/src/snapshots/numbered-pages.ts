import { StorageError } from '@kiwi/kernel';
import type { CheckpointPage } from '../segments/page-scanner.ts';

/** The size of a snapshot's pages, which is also the memory needed at once. */
const pageBytes = 1024 * 1024;

/** The key of page `number`, counted from 0. */
export function pageKey(number: number): string {
  return `bytes-${number}`;
}

/** Splits bytes into pages. Each is valid until the next one is requested. */
export async function* pagesOf(
  pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const page = Buffer.allocUnsafeSlow(pageBytes);
  let filled = 0;
  for await (const piece of pieces) {
    for (let taken = 0; taken < piece.byteLength;) {
      const part = piece.subarray(taken, taken + pageBytes - filled);
      page.set(part, filled);
      taken += part.byteLength;
      filled += part.byteLength;
      if (filled < pageBytes) continue;
      yield page;
      filled = 0;
    }
  }
  if (filled > 0) yield page.subarray(0, filled);
}

/**
 * The bytes of numbered pages.
 *
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT` if the pages do not belong to a snapshot
 */
export async function* bytesOf(
  batches: AsyncIterable<readonly CheckpointPage[]>,
  place: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  let number = 0;
  for await (const batch of batches) {
    for (const { key, data } of batch) {
      if (key !== pageKey(number)) throw unexpectedPage(place, key, number);
      number++;
      yield data;
    }
  }
}

function unexpectedPage(place: string, key: string, number: number): StorageError {
  return new StorageError(
    'KIWI_CHECKPOINT_CORRUPT',
    `The snapshot in ${place} has page "${key}" where page "${pageKey(number)}" belongs. ` +
      'Was it written by another application?',
    { details: { path: place, page: key } },
  );
}
