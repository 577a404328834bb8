import { createReadStream } from 'node:fs';
import { isIndexedCollection } from '@kiwi/keyspace';
import { RdbFileWriter, RdbParser, readRdbInBatches } from '@kiwi/rdb';
import { CommandReplay } from './command-replay.ts';
import type { FileOptions, ImportRecord, ImportSource } from './import-source.ts';
import { recordsOfIndexes } from './source-indexes.ts';
import { partsOf } from './manifest.ts';
import { compareWithDumps } from './newer-dumps.ts';
import { ScratchDisk } from './scratch-disk.ts';
import type { ScratchOptions } from './scratch-disk.ts';

const pieceBytes = 1024 * 1024;

/**
 * Executes the commands of an append-only file on its own and returns the resulting keys. So the
 * file's FLUSHALL or INCR cannot harm what Kiwi already holds, and an import can be repeated.
 */
export async function appendOnlySource(
  name: string,
  {
    skipsUnsupported,
    ignoresOtherFiles,
    directory,
  }: FileOptions & { readonly directory?: string | undefined },
  scratchOptions: ScratchOptions = {},
): Promise<ImportSource> {
  const replay = new CommandReplay(skipsUnsupported);
  const files = await partsOf(name);
  const scratch = new ScratchDisk(replay.keyspace, scratchOptions);
  try {
    for (const [i, file] of files.entries()) {
      for await (const piece of createReadStream(file, { highWaterMark: pieceBytes })) {
        replay.feed(piece as Buffer, file);
        await scratch.keepUp();
      }
      // Only the last file can have been cut off by a crash.
      replay.endFile(file, i === files.length - 1);
    }
    if (ignoresOtherFiles !== true) {
      replay.leftOut.push(...(await compareWithDumps(files, replay, directory)));
    }
  } catch (error) {
    scratch.close();
    throw error;
  }
  let written = 0;
  const keyspace = replay.keyspace;
  const total = keyspace.databases.reduce((sum, { size }) => sum + size, 0);

  function* rdbFile(): Generator<Buffer, void, undefined> {
    const writer = new RdbFileWriter({ hasWholeStreams: true });
    for (const source of replay.functions.values()) writer.function(source);
    for (const database of keyspace.databases) {
      for (const key of database.keys()) {
        const value = database.peek(key);
        if (value === undefined) continue;
        const deadlineMs = database.deadline(key);
        if (isIndexedCollection(value)) {
          const steps = writer.indexedKey({ database: database.index, key, deadlineMs }, value);
          while (!steps.next().done) yield writer.take();
        } else writer.key(database.index, key, value, deadlineMs);
        written++;
        if (writer.length >= pieceBytes) yield writer.take();
      }
    }
    yield writer.take();
    yield writer.end();
  }

  async function* batches(): AsyncGenerator<Iterable<ImportRecord>, void, undefined> {
    yield replay.leftOut;
    yield [...replay.lackingKeys].map(([, key, what]) => ({
      kind: 'lacking',
      what,
      keys: key === null ? [] : [key],
    }));
    yield recordsOfIndexes(replay.indexes);
    yield* readRdbInBatches(rdbFile(), new RdbParser({ splitsValues: true }));
  }

  return {
    batches: batches(),
    progress: () => `${Math.floor((100 * written) / Math.max(1, total))} %`,
    close: () => scratch.close(),
  };
}
