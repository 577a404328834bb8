import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { RdbFileWriter } from '@kiwi/rdb';
import { rdbFileSource } from './rdb-file-source.ts';

/** The file is read in pieces of this length. */
const pieceBytes = 1024 * 1024;

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-rdb-'));
});
afterEach(() => rm(folder, { recursive: true }));

function fileWithKey(valueBytes: number): Buffer {
  const writer = new RdbFileWriter();
  writer.key(0, 'key', 'x'.repeat(valueBytes), null);
  return Buffer.concat([writer.take(), writer.end()]);
}

async function keysIn(content: Buffer): Promise<number> {
  const name = join(folder, 'dump.rdb');
  await writeFile(name, content);
  let keys = 0;
  for await (const batch of (await rdbFileSource(name)).batches) {
    for (const { kind } of batch) if (kind === 'key') keys++;
  }
  return keys;
}

it.each([
  ['within a piece', 20_000],
  ['at the end of a piece', 20_000 + pieceBytes - fileWithKey(20_000).length],
])('a file that goes on after an end %s is refused', async (_, valueBytes) => {
  const whole = fileWithKey(valueBytes);
  expect(await keysIn(whole)).toBe(1);
  const longer = Buffer.concat([whole, Buffer.from('*1\r\n$4\r\nPING\r\n')]);
  await expect(keysIn(longer)).rejects.toThrow(`goes on after its end at byte ${whole.length}`);
});
