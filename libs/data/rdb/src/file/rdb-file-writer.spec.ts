import { expect, it } from '@jest/globals';
import { StreamValue } from '@kiwi/datatypes';
import { decodeValue } from './decode-value.ts';
import { incompleteStreamAux, RdbFileWriter } from './rdb-file-writer.ts';
import { readRdb } from './rdb-parser.ts';

/** Writes a plain stream and one with a producer. Returns what a reader finds. */
async function written(writer: RdbFileWriter): Promise<unknown[]> {
  const idempotent = new StreamValue();
  idempotent.producersOrNew().record('producer', 'message', { ms: 1, seq: 0 });
  writer.key(0, 'plain', new StreamValue(), null);
  writer.key(0, 'idempotent', idempotent, null);
  const found: unknown[] = [];
  for await (const record of readRdb([writer.take(), writer.end()])) {
    if (record.kind === 'aux') found.push([record.name, record.value]);
    if (record.kind !== 'key') continue;
    found.push([record.key, record.type, (decodeValue(record) as StreamValue).producers?.size]);
  }
  return found;
}

it('writes streams for Redis 7.0, and names those that lose something', async () => {
  const writer = new RdbFileWriter();
  expect(await written(writer)).toEqual([
    ['plain', 19, undefined],
    ['idempotent', 19, undefined],
    [incompleteStreamAux, 'idempotent'],
  ]);
  expect(writer.incompleteStreams).toEqual(['idempotent']);
});

it('keeps streams whole on request, with the type of Redis 8.8 where they need it', async () => {
  const writer = new RdbFileWriter({ hasWholeStreams: true });
  expect(await written(writer)).toEqual([
    ['plain', 19, undefined],
    ['idempotent', 27, 1],
  ]);
  expect(writer.incompleteStreams).toEqual([]);
});

it('never says that a group has read more than was added, because Redis 8.10 would refuse the file', async () => {
  const stream = new StreamValue();
  stream.createGroup('g', { ms: 3, seq: 0 }, 3);
  stream.setCounts({ ms: 3, seq: 0 }, 1, null);
  const writer = new RdbFileWriter();
  writer.key(0, 's', stream, null);
  const counts: unknown[] = [];
  for await (const record of readRdb([writer.take(), writer.end()])) {
    if (record.kind !== 'key') continue;
    counts.push((decodeValue(record) as StreamValue).group('g')?.entriesRead);
  }
  expect(counts).toEqual([1]);
});
