import type { IndexDefinitions, LackingData } from '@kiwi/commands';
import { operationError } from '@kiwi/kernel';
import type { RdbRecord } from '@kiwi/rdb';

/** A key that the source no longer has. */
export interface Deletion {
  readonly kind: 'deletion';
  readonly database: number;
  readonly key: string;
}

/** Data of the source that could not be read. */
export interface Omission {
  readonly kind: 'omission';
  readonly reason: string;
  /** The name under which the summary lists it. */
  readonly name: string;
}

/** A sentence about something that is left out although it is no data of the user. */
interface Note {
  readonly kind: 'note';
  readonly text: string;
}

/** Data that Kiwi lacks, and for which an RDB file has no record. */
interface Lacking extends LackingData {
  readonly kind: 'lacking';
}

/** All search indexes of the source. They replace those of an earlier record. */
interface Indexes extends IndexDefinitions {
  readonly kind: 'indexes';
}

export type ImportRecord = RdbRecord | Indexes | Lacking | Deletion | Omission | Note;

/** How to read files. */
export interface FileOptions {
  /** Whether to go on without the keys of types that Kiwi lacks. Otherwise one ends the import. */
  readonly skipsUnsupported?: boolean;
  /** Whether to import a file although the files beside it may hold newer data. */
  readonly ignoresOtherFiles?: boolean;
}

/** Data to import. Every source gives it in the form of an RDB file. */
export interface ImportSource {
  /** Each batch must be read to its end before the next. */
  readonly batches: AsyncIterable<Iterable<ImportRecord>>;
  /** Whether another import can continue after the `offset` of a key. */
  readonly canResume?: boolean;
  /** Says for people how far the source was read. */
  progress(): string;
  /** Ends a source that has no end of its own. Returns false if its data would be incomplete. */
  finish?(): boolean;
  close?(): void;
}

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
