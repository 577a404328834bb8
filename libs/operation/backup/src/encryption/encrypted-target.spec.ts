import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { realRandomness } from '@kiwi/kernel';
import type { BackupTarget } from '../backup-target.ts';
import { Backup } from '../copy/backup.ts';
import type { StoredCheckpoint } from '../format/names.ts';
import { BackupReader } from '../restore/backup-reader.ts';
import { DirectoryTarget } from '../target/directory-target.ts';
import { TestNode, timeOfIndex } from '../testing/test-node.ts';
import { withEncryption } from './encrypted-target.ts';

const oldKey = 'ab'.repeat(32);
const newKey = Buffer.alloc(32, 7).toString('base64');
let folder: string;
let plain: BackupTarget;
let source: TestNode;
let clockMs: number;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-backup-'));
  await mkdir(join(folder, 'backup'));
  plain = new DirectoryTarget(join(folder, 'backup'));
  source = new TestNode(join(folder, 'node'));
  source.write('marker');
  clockMs = timeOfIndex(0);
});
afterEach(() => rm(folder, { recursive: true }));

const setKeys = (text: string | Buffer) => writeFile(join(folder, 'keys'), text);

async function encrypted(text: string | Buffer): Promise<BackupTarget> {
  await setKeys(text);
  const world = { disk: { readFile }, random: realRandomness };
  return withEncryption(plain, join(folder, 'keys'), world);
}

function backupTo(target: BackupTarget): Backup {
  const clocks = { wallClock: () => clockMs, monotonicClock: () => clockMs };
  return new Backup({ source, target, intervalMs: 10, keepDays: 1, release: '1.3.0', ...clocks });
}

/** Reads every file that a restore of any moment needs, and returns the entries. */
async function readAll(target: BackupTarget): Promise<string[]> {
  const reader = await BackupReader.open(target);
  for (const checkpoint of reader.checkpoints)
    await reader.fetchCheckpoint(checkpoint, await mkdtemp(join(folder, 'restored-')));
  const pieces = await Promise.all(reader.catalog.log.map((piece) => reader.entriesOf(piece)));
  return pieces.flat().map(({ data }) => Buffer.from(data).toString());
}

async function storedPaths(): Promise<string[]> {
  const paths = await readdir(join(folder, 'backup'), { recursive: true });
  return paths.filter((path) => /[./]/.test(path) && !path.startsWith('keys'));
}

it('restores with the key, and shows neither content nor its digest without', async () => {
  const target = await encrypted(oldKey);
  await backupTo(target).now();
  expect(await readAll(target)).toEqual(['marker']);
  for (const path of await storedPaths()) {
    const stored = await plain.read(path);
    const content = (await target.read(path)) as Buffer;
    expect(stored?.includes(content.subarray(0, 10))).toBe(false);
    expect(path).not.toContain(createHash('sha256').update(content).digest('hex'));
  }
});

it('names pieces by their content and the key', async () => {
  const [first, second] = (await encrypted(`${oldKey}\n${newKey}`)).keys?.all ?? [];
  const contents = ['', '\0', '\0\0', 'a', 'a'].map((text) => Buffer.from(text));
  const names = contents.flatMap((bytes) => [first?.nameOf(bytes), second?.nameOf(bytes)]);
  expect(new Set(names).size).toBe(8);
});

it('names each file that was changed, truncated or swapped', async () => {
  const target = await encrypted(oldKey);
  await backupTo(target).now();
  const paths = await storedPaths();
  expect(paths).toHaveLength(6);
  for (const [i, path] of paths.entries()) {
    const stored = (await plain.read(path)) as Buffer;
    const flipped = [0, 9, 20, 50, stored.length - 1].map((at) =>
      stored.map((byte, j) => byte ^ Number(j === at)),
    );
    const truncated = [0, 10, 64, -1].map((end) => stored.subarray(0, end));
    const others = [await plain.read(paths.at(i - 1) as string), await target.read(path)];
    for (const bytes of [...flipped, ...truncated, ...others]) {
      await plain.write(path, bytes as Buffer);
      await expect(readAll(target)).rejects.toThrow(path);
    }
    await plain.write(path, stored);
  }
});

it('writes nothing to an encrypted target without a key, or to a plain one with a key', async () => {
  await backupTo(await encrypted(oldKey)).now();
  const before = await storedPaths();
  source.write('later');
  await expect(backupTo(plain).now()).rejects.toThrow('is encrypted');
  await expect(backupTo(await encrypted(newKey)).now()).rejects.toThrow('needs the key');
  const backup = backupTo(await encrypted(oldKey));
  await rm(join(folder, 'keys'));
  await expect(backup.now()).rejects.toThrow('key file');
  expect(await storedPaths()).toEqual(before);

  for (const path of before) await plain.remove(path);
  await backupTo(plain).now();
  await expect(backupTo(await encrypted(oldKey)).now()).rejects.toThrow('is not encrypted');
});

it('needs a former key only until its files have expired', async () => {
  const target = await encrypted(oldKey);
  const backup = backupTo(target);
  const positionsAfterWrite = async () => {
    source.write('more');
    return (await backup.now()).keys?.map(({ position }) => position);
  };
  expect(await positionsAfterWrite()).toEqual([1]);
  await setKeys(`${newKey}\n${oldKey}\n`);
  expect(await positionsAfterWrite()).toEqual([1, 2]);
  expect(await readAll(target)).toHaveLength(3);
  await positionsAfterWrite();
  clockMs += 2 * 86_400_000;
  expect(await positionsAfterWrite()).toEqual([1]);
  await setKeys(newKey);
  expect(await positionsAfterWrite()).toEqual([1]);
  expect(await readAll(await encrypted(newKey))).toContain('more');
});

it('goes on if a former key is removed early, and counts its checkpoints as lost', async () => {
  const backup = backupTo(await encrypted(oldKey));
  await backup.now();
  await setKeys(`${newKey}\n${oldKey}`);
  source.write('rotated');
  await backup.now();
  await setKeys(newKey);
  source.write('later');
  expect(await backup.now()).toMatchObject({ index: 3, lostFiles: 1 });
  const reader = await BackupReader.open(await encrypted(newKey));
  const directory = await mkdtemp(join(folder, 'restored-'));
  await reader.fetchCheckpoint(reader.plan(() => true)?.checkpoint as StoredCheckpoint, directory);
  expect(await readdir(directory)).toContain('manifest-3');
});

it('does not show by the size of a file how much two writes have in common', async () => {
  const backup = backupTo(await encrypted(oldKey));
  await backup.now();
  const secret = createHash('sha256').update('secret').digest('hex');
  for (const guess of [createHash('sha256').digest('hex'), secret]) {
    source.write(secret, guess);
    await backup.now();
  }
  const pieces = (await plain.list('log')).slice(1).map((name) => plain.read(`log/${name}`));
  const [wrong, right] = await Promise.all(pieces);
  expect(wrong?.length).toBe(right?.length);
});

it.each([
  ['a passphrase', 'correct-horse-battery-staple-and-many-mores'],
  ['a truncated key', oldKey.slice(0, 43)],
  ['base64 with spare bits', `${newKey.slice(0, 42)}B=`],
])('encrypts nothing with %s, but still decrypts with it', async (_, line) => {
  await expect(encrypted(line)).rejects.toThrow('line 1 is no 256-bit key');
  expect((await encrypted(`${newKey}\n${line}`)).keys?.all).toHaveLength(2);
  await setKeys(line);
  const world = { disk: { readFile }, random: realRandomness };
  const { keys } = await withEncryption(plain, join(folder, 'keys'), world, 'decrypt');
  expect(keys?.all).toHaveLength(1);
});

it('reads key files as editors save them, and quotes no bad line', async () => {
  const idOf = async (text: string | Buffer) => (await encrypted(text)).keys?.current.id;
  const text = `\ufeff# Since May\r\n  ${oldKey.toUpperCase()} \r\n\r\n`;
  const expected = await idOf(oldKey);
  expect(await idOf(text)).toBe(expected);
  expect(await idOf(Buffer.from(`${oldKey} # März`, 'latin1'))).toBe(expected);
  await expect(idOf(Buffer.from(text, 'utf16le'))).rejects.toThrow(/keys .* not in UTF-8.*UTF-16/);
  await expect(idOf('\n')).rejects.toThrow('has no key');
  await expect(idOf(`${oldKey}\nhunter2`)).rejects.toThrow(/used: line 2 is no 256-bit key, as/);
});
