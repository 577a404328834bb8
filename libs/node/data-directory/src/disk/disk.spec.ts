import { execFileSync } from 'node:child_process';
import { chmod, mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { needs } from '@kiwi/test-needs';
import { exists, readText } from './disk.ts';
import type { Disk } from './disk.ts';
import { memoryDisk } from './memory-disk.ts';
import { realDisk, spaceOf } from './real-disk.ts';

let root: string;
const at = (...names: string[]) => join(root, ...names);
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'kiwi-disk-'));
});
afterEach(() => rm(root, { recursive: true }));

describe.each([
  ['the real disk', () => realDisk],
  ['a disk in memory', memoryDisk],
])('%s', (_name, newDisk) => {
  let disk: Disk;
  beforeEach(async () => {
    disk = newDisk();
    await disk.createDirectory(root);
  });

  it('replaces a file, and leaves no other', async () => {
    expect(await readText(disk, at('a'))).toBeNull();
    await disk.replaceFile(at('a'), 'a longer text');
    await disk.replaceFile(at('a'), ['ä', Buffer.from('b')]);
    expect(await readText(disk, at('a'))).toBe('äb');
    disk.replaceFileNow(at('a'), Buffer.from('now'));
    expect(disk.readFileNow(at('a')).toString()).toBe('now');
    expect(await disk.list(root)).toEqual(['a']);
  });

  it('reads any range of what was written, also after the file is removed', async () => {
    const random = new SeededRandom(1);
    const below = (limit: number) => Math.floor(random.next() * limit);
    const content = Buffer.from(Array.from({ length: 500 }, () => below(256)));
    const written = await disk.create(at('a'));
    for (let end = 0; end < content.length;) {
      const piece = Buffer.from(content.subarray(end, (end += below(20))));
      await written.write(piece);
      piece.fill(0);
    }
    await written.close();
    const file = await disk.open(at('a'));
    await disk.removeAll(at('a'));
    for (let i = 0; i < 200; i++) {
      const position = below(520);
      const target = Buffer.alloc(below(80));
      const expected = content.subarray(position, position + target.length);
      expect(target.subarray(0, await file.read(target, position))).toEqual(expected);
    }
    await file.close();
  });

  it('moves, measures and removes a directory with its content', async () => {
    await disk.createDirectory(at('a', 'b'));
    await disk.replaceFile(at('a', 'b', 'c'), '123');
    await disk.replaceFile(at('a', 'd'), '45');
    await disk.rename(at('a'), at('moved'));
    expect([await disk.bytesIn(at('a')), await disk.bytesIn(at('moved'))]).toEqual([0, 5]);
    await disk.removeAll(at('moved'));
    await disk.removeAll(at('moved'));
    expect(await exists(disk, at('moved', 'd'))).toBe(false);
  });

  it('fails with the codes of the operating system', async () => {
    await disk.replaceFile(at('a'), '');
    await expect(disk.create(at('a'))).rejects.toMatchObject({ code: 'EEXIST' });
    await expect(disk.list(at('a'))).rejects.toMatchObject({ code: 'ENOTDIR' });
    await expect(disk.readFile(root)).rejects.toMatchObject({ code: 'EISDIR' });
    await expect(disk.open(at('b'))).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(disk.rename(at('b'), at('c'))).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(disk.replaceFile(at('b', 'c'), '')).rejects.toMatchObject({ code: 'ENOENT' });
  });

  it('keeps a log for one node at a time, with its identity', async () => {
    const options = { directory: at('log'), logger: silentLogger, wallClock: () => 7 };
    const log = () => disk.logStorage({ ...options, engine: 'segments' });
    const first = await log();
    await first.open();
    await first.identity.claim({ nodeId: '1' });
    expect(await first.identity.bumpIncarnation()).toBe(7);
    const hardState = { term: 3, votedFor: '1', commitIndex: 0 };
    await first.write({ hardState, reset: null, truncateFrom: null, entries: [] });
    await expect((await log()).open()).rejects.toMatchObject({ code: 'KIWI_STORAGE_LOCKED' });
    await first.close();

    const second = await log();
    expect(await second.open()).toMatchObject({ hardState });
    expect(await second.identity.bumpIncarnation()).toBe(8);
    expect(() => second.identity.check({ nodeId: '2' })).toThrow('belongs to node 1');
    await second.close();
  });
});

describe('the real disk', () => {
  it("keeps the permissions of an operator's file, and gives others to their owner", async () => {
    await writeFile(at('shared'), '');
    await chmod(at('shared'), 0o664);
    await realDisk.replaceFile(at('shared'), 'text', { isShared: true });
    await realDisk.replaceFile(at('own'), 'text');
    expect((await stat(at('shared'))).mode & 0o777).toBe(0o664);
    expect((await stat(at('own'))).mode & 0o777).toBe(0o600);
  });

  // On APFS, df counts as used only what one volume of the container holds.
  needs(it, 'df')('reports the same free space as df', () => {
    const output = execFileSync('df', ['-Pk', '/'], { encoding: 'utf8' });
    const freeBytes = 1024 * Number(/(\d+) +\d+%/.exec(output)?.[1]);
    const { bytes, usedBytes } = realDisk.space('/') ?? { bytes: 0, usedBytes: 0 };
    // Other processes write meanwhile.
    expect(Math.abs(bytes - usedBytes - freeBytes) / bytes).toBeLessThanOrEqual(0.01);
  });

  it.each([{ bsize: 4096 }, { bsize: 1024 * 1024, frsize: 4096 }])(
    'counts the blocks of a volume with %j, except those reserved for the system',
    (sizes) => {
      const space = spaceOf({ blocks: 100, bfree: 30, bavail: 25, ...sizes });
      expect(space).toEqual({ bytes: 95 * 4096, usedBytes: 70 * 4096 });
    },
  );

  it('does not know the space of a directory that is missing', () => {
    expect(realDisk.space('/no/such/directory')).toBeNull();
  });
});
