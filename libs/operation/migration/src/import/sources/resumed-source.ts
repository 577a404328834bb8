import { operationError } from '@kiwi/kernel';
import type { ImportRecord, ImportSource } from './import-source.ts';

/** What a source has after the key at a position that an interrupted import has printed. */
export function resumedSource(source: ImportSource, position: string): ImportSource {
  if (source.canResume !== true) {
    throw operationError('--resume needs an RDB file. Repeat other imports with --replace.');
  }
  const offset = Number(position);
  let isFound = false;

  function* restOf(records: Iterable<ImportRecord>): Generator<ImportRecord, void, undefined> {
    for (const record of records) {
      // The interrupted import may have ended before it could name what Kiwi lacks.
      if (isFound || record.kind === 'module' || record.kind === 'unsupported') yield record;
      else isFound = record.kind === 'key' && record.offset === offset;
    }
  }

  async function* batches(): AsyncGenerator<Iterable<ImportRecord>, void, undefined> {
    for await (const records of source.batches) yield isFound ? records : restOf(records);
    if (!isFound)
      throw operationError(`--resume ${position}: the file has no key at this position.`);
  }

  return { ...source, batches: batches() };
}
