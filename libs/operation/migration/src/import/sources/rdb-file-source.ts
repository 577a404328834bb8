import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { operationError } from '@kiwi/kernel';
import { RdbParser, readRdbInBatches } from '@kiwi/rdb';
import type { RdbRecord } from '@kiwi/rdb';
import type { ImportSource } from './import-source.ts';

const pieceBytes = 1024 * 1024;

export async function rdbFileSource(name: string): Promise<ImportSource> {
  const { size } = await stat(name);
  const parser = new RdbParser({ splitsValues: true });
  return {
    batches: batchesOf(name, size, parser),
    canResume: true,
    progress: () => `${Math.floor((100 * parser.offset) / Math.max(1, size))} %`,
  };
}

async function* batchesOf(
  name: string,
  size: number,
  parser: RdbParser,
): AsyncGenerator<Iterable<RdbRecord>, void, undefined> {
  yield* readRdbInBatches(createReadStream(name, { highWaterMark: pieceBytes }), parser);
  // The rest may begin with a piece that nobody has read.
  if (parser.offset < size) {
    throw operationError(
      `${name} goes on after its end at byte ${parser.offset}. ` +
        'If it is an append-only file, give it a name that ends in ".aof".',
    );
  }
}
