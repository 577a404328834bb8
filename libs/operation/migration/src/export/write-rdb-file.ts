import { rename, rm } from 'node:fs/promises';
import { decodeCheckpointMeta, readLists } from '@kiwi/checkpoint';
import type { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { definitionsAux, definitionsText, dialectParameter } from '@kiwi/commands';
import type { IndexDefinitions } from '@kiwi/commands';
import { operationError } from '@kiwi/kernel';
import { createPrivateFile } from '@kiwi/kernel/files';
import { databaseCount, LargeValue, readKeys, typeOf, walkValue } from '@kiwi/keyspace';
import type { ReadonlyValue, StoredKey } from '@kiwi/keyspace';
import { RdbFileWriter } from '@kiwi/rdb';
import { pinnedAux, slotsAux, slotsText } from '@kiwi/sharding';
import { Pace } from './pace.ts';

/** Bytes to collect before they are written. */
const pieceBytes = 1024 * 1024;
/** A list or stream with more parts is not loaded. It is read twice instead. */
const loadedPartsMax = 64;

export interface WrittenFile {
  readonly keys: number;
  readonly bytes: number;
  /** The position in the log that the file shows. */
  readonly index: number;
  /** The keys of the streams that lack what Redis 7 cannot hold. */
  readonly incompleteStreams: readonly string[];
  readonly moduleKeys: ModuleKeys;
  /** The search indexes, which only Kiwi reads from the file. Null if there never were any. */
  readonly definitions: IndexDefinitions | null;
}

/**
 * Writes a checkpoint as an RDB file. Keeps a few pages in memory, and one large value unless that
 * is a list, a stream or indexed. The file gets its name when it is complete and durable.
 */
export async function writeRdbFile(
  checkpoint: CheckpointStorage,
  path: string,
  onKeys: (keys: number) => void,
  pace = new Pace(),
  hasWholeStreams = false,
): Promise<WrittenFile> {
  const { current } = checkpoint;
  if (current === null) throw operationError('The node has no checkpoint yet.');
  const unfinished = `${path}.${process.pid}.tmp`;
  const file = await createPrivateFile(unfinished);
  const pages = checkpoint.openPages();
  try {
    const record = decodeCheckpointMeta(current.meta);
    const { snapshot, following, slots, pinnedDatabases, catalog, parameters } = record;
    const wanted = record.paged.filter((list) => list === 'scripts');
    const { scripts } = record.withLists((await readLists(wanted, pages)).lists);
    if (following?.data === 'partial') {
      throw operationError(
        'The cluster is still copying its data from a Redis. Export them later.',
      );
    }
    // It may have keys that belong to another shard, before or after their move.
    if (slots !== null && (slots.incoming ?? slots.outgoing) !== null) {
      throw operationError('Slots are moving between shards. Export the data when that has ended.');
    }
    const writer = new RdbFileWriter({ hasWholeStreams });
    writer.aux('kiwi-log-index', String(snapshot.index));
    if (slots !== null) writer.aux(slotsAux, slotsText(slots.slots));
    if (pinnedDatabases.length > 0) writer.aux(pinnedAux, pinnedDatabases.join());
    const dialect = Number(parameters.find(({ name }) => name === dialectParameter)?.value);
    const definitions = catalog !== null && dialect > 1 ? { ...catalog, dialect } : catalog;
    if (definitions !== null) writer.aux(definitionsAux, definitionsText(definitions));
    for (const { kind, source } of scripts) if (kind === 'library') writer.function(source);
    const writePiece = async () => {
      await file.appendFile(writer.take());
      await pace.yield();
    };
    const batches = readKeys(current.header, pages);
    const { keys, moduleKeys } = await writeKeys(batches, writer, writePiece, onKeys);
    await file.appendFile(writer.end());
    await file.sync();
    const { size } = await file.stat();
    await file.close();
    await rename(unfinished, path);
    const { incompleteStreams } = writer;
    const content = { keys, incompleteStreams, moduleKeys, definitions };
    return { ...content, bytes: size, index: snapshot.index };
  } catch (error) {
    await file.close();
    await rm(unfinished, { force: true });
    throw error;
  } finally {
    await pages.release();
  }
}

async function writeKeys(
  batches: AsyncIterable<readonly StoredKey[]>,
  writer: RdbFileWriter,
  writePiece: () => Promise<void>,
  onKeys: (keys: number) => void,
): Promise<Pick<WrittenFile, 'keys' | 'moduleKeys'>> {
  let keys = 0;
  const moduleKeys = new ModuleKeys();
  const write = ({ database, key, deadlineMs }: StoredKey, value: ReadonlyValue) => {
    writer.key(database, key, value, deadlineMs);
    keys++;
    const type = typeOf(value);
    if (type === 'ReJSON-RL' || type === 'MBbloom--' || type === 'trietype0') moduleKeys.add(key);
  };
  const flush = async () => {
    onKeys(keys);
    if (writer.length >= pieceBytes) await writePiece();
  };
  const writeLarge = async (stored: StoredKey, value: LargeValue) => {
    const walked = value.partCount > loadedPartsMax ? await walkValue(value) : null;
    const indexed = value.openIndexed?.();
    if (indexed !== undefined && indexed.memoryBytes > pieceBytes) {
      for (const steps = writer.indexedKey(stored, indexed); !steps.next().done;) await flush();
      keys++;
    } else if (walked === null) write(stored, await value.load());
    else {
      await writer.walkedKey(stored, walked, flush);
      keys++;
    }
    await flush();
  };
  for await (const batch of batches) {
    for (const stored of batch) {
      const { database, value } = stored;
      // The records of feeds and of ONCE are in databases that Redis does not have.
      if (database >= databaseCount) continue;
      if (value instanceof LargeValue) await writeLarge(stored, value);
      else write(stored, value);
    }
    await flush();
  }
  onKeys(keys);
  return { keys, moduleKeys };
}

/** Counts the values of modules' types in a file, which only some servers can load. */
export class ModuleKeys {
  count = 0;
  /** The name of one of them. */
  example = '';

  add(key: string): void {
    if (this.count++ === 0) this.example = key;
  }
}
