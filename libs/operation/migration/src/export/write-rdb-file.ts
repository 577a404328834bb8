import { open, rename, rm } from 'node:fs/promises';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import type { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { operationError } from '@kiwi/kernel';
import { KeyReader, LargeValue, largeValueOfPage, typeOf } from '@kiwi/keyspace';
import type { ReadonlyValue, StoredKey } from '@kiwi/keyspace';
import { RdbFileWriter } from '@kiwi/rdb';
import { ModuleKeys } from './module-keys.ts';
import { Pace } from './pace.ts';
import { PageSpool } from './page-spool.ts';

/** Bytes to collect before they are written. */
const pieceBytes = 1024 * 1024;

export interface WrittenFile {
  readonly keys: number;
  readonly bytes: number;
  /** The position in the log that the file shows. */
  readonly index: number;
  /** The keys of the streams that lack what Redis 7 cannot hold. */
  readonly incompleteStreams: readonly string[];
  readonly moduleKeys: ModuleKeys;
}

/**
 * Writes a checkpoint as an RDB file. Keeps one page or one large value in memory. The file gets
 * its name when it is complete and durable.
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
  const file = await open(unfinished, 'w');
  const spool = await PageSpool.create(`${unfinished}.pages`);
  try {
    const { snapshot, scripts, following } = decodeCheckpointMeta(current.meta);
    if (following?.data === 'partial') {
      throw operationError(
        'The cluster is still copying its data from a Redis. Export them later.',
      );
    }
    const writer = new RdbFileWriter({ hasWholeStreams });
    writer.aux('kiwi-log-index', String(snapshot.index));
    for (const { kind, source } of scripts) if (kind === 'library') writer.function(source);
    const writePiece = async () => {
      await file.appendFile(writer.take());
      await pace.rest();
    };
    const { keys, moduleKeys } = await writeKeys(
      checkpoint,
      new KeyReader(current.header),
      spool,
      writer,
      writePiece,
      onKeys,
    );
    await file.appendFile(writer.end());
    await file.sync();
    const { size } = await file.stat();
    await file.close();
    await rename(unfinished, path);
    return {
      keys,
      bytes: size,
      index: snapshot.index,
      incompleteStreams: writer.incompleteStreams,
      moduleKeys,
    };
  } catch (error) {
    await file.close();
    await rm(unfinished, { force: true });
    throw error;
  } finally {
    await spool.remove();
  }
}

async function writeKeys(
  checkpoint: CheckpointStorage,
  reader: KeyReader,
  spool: PageSpool,
  writer: RdbFileWriter,
  writePiece: () => Promise<void>,
  onKeys: (keys: number) => void,
): Promise<Pick<WrittenFile, 'keys' | 'moduleKeys'>> {
  const large: (StoredKey & { readonly value: LargeValue })[] = [];
  let keys = 0;
  const moduleKeys = new ModuleKeys();
  const write = ({ database, key, deadlineMs }: StoredKey, value: ReadonlyValue) => {
    writer.key(database, key, value, deadlineMs);
    keys++;
    const type = typeOf(value);
    if (type === 'ReJSON-RL' || type === 'MBbloom--') moduleKeys.add(key);
  };
  const flush = async () => {
    onKeys(keys);
    if (writer.length >= pieceBytes) await writePiece();
  };
  for await (const pages of checkpoint.pages()) {
    await spool.add(pages);
    for (const page of pages) {
      // Pages of other kinds hold commands that are still arriving.
      if (!page.key.startsWith('k') || largeValueOfPage(page.key) !== null) continue;
      for (const stored of reader.keysOf(page)) {
        const { value } = stored;
        if (value instanceof LargeValue) large.push({ ...stored, value });
        else write(stored, value);
      }
      await flush();
    }
  }
  reader.end();
  for (const stored of large) {
    const { value } = stored;
    write(stored, reader.readLargeValue(value, await spool.pagesOf(value.id)));
    await flush();
  }
  onKeys(keys);
  return { keys, moduleKeys };
}
