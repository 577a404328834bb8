import { BloomFilter, decodeBloomHeader, encodeBloomHeader } from '@kiwi/datatypes';
import type { BloomLayout } from '@kiwi/datatypes';
import { byDemand } from '../limits/work.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import {
  bloomAt,
  bloomForWrite,
  demandOfAdding,
  existingBloomAt,
  notFound,
  readsBloom,
  writesBloom,
} from './bloom-command.ts';

// An iterator is the number of bytes up to the end of its chunk, plus one. The header has none.
const headerIterator = 1;
/** A chunk becomes an entry of the log when it is loaded, and a long entry delays other clients. */
const chunkBytesMax = 1024 * 1024;

const badScanIterator = new CommandError('Second argument must be numeric');
const badLoadIterator = new CommandError('ERR Second argument must be numeric');
const badData = new CommandError('ERR received bad data');
const badOffset = new CommandError('ERR invalid offset - no link found');
const chunkTooLong = new CommandError('ERR invalid chunk - Too big for current filter');

/** The end of the layer that holds a byte. Null if none holds it. */
function layerEndAfter({ layers }: BloomLayout, offset: number): number | null {
  let end = 0;
  for (const { bytes } of layers) {
    end += bytes;
    if (offset >= 0 && offset < end) return end;
  }
  return null;
}

function layoutIn(header: string): BloomLayout {
  try {
    return decodeBloomHeader(header);
  } catch (error) {
    throw error instanceof RangeError ? badData : error;
  }
}

export const bfScandump: DataCommand = {
  ...readsBloom,
  name: 'bf.scandump',
  syntax: 'key iterator:integer',
  arity: 3,
  since: '8.0.0',
  summary: 'Returns the next chunk of a Bloom filter, for BF.LOADCHUNK.',
  complexity: 'O(N) where N is the size of the chunk.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const filter = existingBloomAt(db, args[1] as string);
    const iterator = Number(integerArgument(args[2] as string, badScanIterator));
    const from = iterator - headerIterator;
    const layerEnd = layerEndAfter(filter, from);
    reply.array(2);
    if (layerEnd === null) {
      reply.integer(iterator === 0 ? headerIterator : 0);
      reply.bulk(iterator === 0 ? encodeBloomHeader(filter) : '');
      return;
    }
    const end = Math.min(layerEnd, from + chunkBytesMax);
    reply.integer(end + headerIterator);
    reply.bulk(filter.read(from, end));
  },
};

export const bfLoadchunk: DataCommand = {
  ...writesBloom,
  name: 'bf.loadchunk',
  syntax: 'key iterator:integer data',
  arity: 4,
  since: '8.0.0',
  summary: 'Restores a chunk of a Bloom filter that BF.SCANDUMP returned.',
  complexity: 'O(N) where N is the size of the chunk.',
  demandOf: (db, args) =>
    demandOfAdding(db, args[1] as string, 0, () => layoutIn(args[3] as string)),
  work: byDemand,
  handler: ({ db }, args, reply) => {
    const [, key = '', iteratorText = '', data = ''] = args;
    const iterator = Number(integerArgument(iteratorText, badLoadIterator));
    const filter = bloomAt(db, key);
    if (filter === undefined) {
      if (iterator !== headerIterator) throw notFound;
      db.put(key, new BloomFilter(layoutIn(data)));
    } else {
      if (data === '' || iterator < data.length) throw badData;
      const from = iterator - headerIterator - data.length;
      const layerEnd = layerEndAfter(filter, from);
      if (layerEnd === null) throw badOffset;
      if (from + data.length > layerEnd) throw chunkTooLong;
      bloomForWrite(db, key)?.write(from, data);
    }
    db.notify('g', 'bloom.loadchunk', key);
    reply.ok();
  },
};
