import { mkdir, mkdtemp, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ListValue } from '@kiwi/datatypes';
import { RdbFileWriter } from '@kiwi/rdb';
import { encodeCommand } from '@kiwi/resp-protocol';
import { openSource } from './open-source.ts';

type Files = Readonly<Record<string, Buffer | string | null>>;

let folder: string;
beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'kiwi-source-'))));
afterEach(() => rm(folder, { recursive: true }));

/** A dump from the second 2000, with a key of one letter. */
const dumpOf = (key: string) =>
  Buffer.from(
    `REDIS0009\xfa\x05ctime\x042000\xfe\0\0\x01${key}\x01v\xff${'\0'.repeat(8)}`,
    'latin1',
  );

const base = 'appendonlydir/a.aof.2.base.rdb';
const increment = 'appendonlydir/a.aof.2.incr.aof';
const manifest = 'appendonlydir/a.aof.manifest';
const dump = { 'dump.rdb': dumpOf('d') };
const redis6 = { ...dump, 'a.aof': encodeCommand(['SET', 'o', 'v']), 'temp-rewriteaof-1.aof': '' };
const redis7 = {
  ...redis6,
  [base]: dumpOf('b'),
  [increment]: encodeCommand(['SET', 'i', 'v']),
  [manifest]: '# note\nfile a.aof.2.base.rdb seq 2 type b\nseq 2 type i file "a.aof.2.incr.aof"\n',
  'appendonlydir/temp-a.aof.manifest': '',
};

async function lay(files: Files): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    if (content === null) continue;
    await writeFile(join(folder, name), content);
    if (name === 'dump.rdb') await utimes(join(folder, name), 2000, 2000);
  }
}

async function keysOf(name: string, ignoresOtherFiles = false): Promise<string> {
  const source = await openSource(join(folder, name), { ignoresOtherFiles });
  const keys: string[] = [];
  for await (const batch of source.batches) {
    for (const record of batch) if (record.kind === 'key') keys.push(record.key);
  }
  source.close?.();
  return keys.sort().join('');
}

it.each<[string, string, Files]>([
  ['.', 'bi', redis7],
  ['appendonlydir', 'bi', redis7],
  [manifest, 'bi', { ...redis7, 'dump.rdb': 'damaged' }],
  ['.', 'o', redis6],
  ['.', 'd', { snapshot: dumpOf('d') }],
  ['.', 'd', { ...dump, 'dump.rdb.bak': dumpOf('x') }],
  ['.', 'd', { ...dump, 'app.manifest': '' }],
])('%s gives the keys that Redis loads: %s', async (name, keys, files) => {
  await lay(files);
  expect(await keysOf(name)).toBe(keys);
});

it.each<[string, string, string, Files]>([
  [base, manifest, 'b', redis7],
  [increment, manifest, 'i', redis7],
  ['a.aof', manifest, 'o', redis7],
  ['dump.rdb', manifest, 'd', redis7],
  ['dump.rdb', 'a.aof', 'd', redis6],
  [base, increment, 'b', { ...redis7, [manifest]: null }],
  ['a.aof', 'dump.rdb', '', { ...dump, 'a.aof': '' }],
])('%s is refused beside %s, unless the user insists', async (name, other, keys, files) => {
  await lay(files);
  await expect(keysOf(name)).rejects.toThrow(other);
  expect(await keysOf(name, true)).toBe(keys);
});

it('looks beside the file that a link leads to', async () => {
  await lay({ ...redis7, 'links/dump.rdb': null });
  await symlink(join(folder, base), join(folder, 'links/dump.rdb'));
  await expect(keysOf('links/dump.rdb')).rejects.toThrow(manifest);
});

it.each([
  ['SET d other', 'differs in the key "d"'],
  ['RPUSH d v', 'differs in the key "d"'],
  ['SET d v PXAT 4200000000000', 'differs in the key "d"'],
  ['SET o v', 'only it has the key "d"'],
  ['MSET d v deleted v', 'has fewer keys'],
])('refuses the append-only file %s beside a later dump', async (line, difference) => {
  await lay({ ...dump, 'a.aof': encodeCommand(line.split(' ')) });
  await expect(keysOf('.')).resolves.not.toBe('');
  await utimes(join(folder, 'a.aof'), 1000, 1000);
  await expect(keysOf('.')).rejects.toThrow(difference);
});

it('does not trust the times of copied files', async () => {
  await writeFile(join(folder, 'dump.rdb'), dumpOf('d'));
  await lay({ 'a.aof': encodeCommand(['SET', 'd', 'other']) });
  await utimes(join(folder, 'a.aof'), 4e9, 4e9);
  await expect(keysOf('.')).rejects.toThrow('differs in the key "d"');
});

it('takes an append-only file beside a later dump with the same data', async () => {
  const texts = Array.from({ length: 50 }, (_, i) => String(i).padEnd(100_000, '.'));
  const list = new ListValue();
  for (const text of texts) list.pushLast(text);
  const writer = new RdbFileWriter();
  writer.key(0, 'l', list, null);
  await lay({
    'a.aof': encodeCommand(['RPUSH', 'l', ...texts]),
    'dump.rdb': Buffer.concat([writer.take(), writer.end()]),
  });
  await utimes(join(folder, 'a.aof'), 1000, 1000);
  expect(await keysOf('.')).toMatch(/^l+$/);
});

it.each<[string, Files]>([
  [`${increment} is missing`, { ...redis7, [increment]: null }],
  ['whose manifest is missing', { ...redis7, [manifest]: null }],
  ['the manifest names no file', { ...redis7, [manifest]: '' }],
  ['Name one of them', { ...dump, 'other.rdb': dumpOf('x') }],
])('a directory is refused: %s', async (message, files) => {
  await lay(files);
  await expect(keysOf('.')).rejects.toThrow(message);
});
