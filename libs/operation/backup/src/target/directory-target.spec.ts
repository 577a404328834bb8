import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, open, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { DirectoryTarget } from './directory-target.ts';

let place: string;
beforeEach(async () => {
  place = await mkdtemp(join(tmpdir(), 'kiwi-directory-'));
});
afterEach(() => rm(place, { recursive: true }));

needs(it, 'mkfifo')(
  'a file system that hangs is a failure, and holds only one thread',
  async () => {
    // Opening a named pipe waits for its other end.
    execFileSync('mkfifo', [join(place, 'hangs')]);
    const target = new DirectoryTarget(place, 1000);
    const reads = Array.from({ length: 8 }, () => target.read('hangs').catch(String));
    for (const outcome of await Promise.all(reads)) {
      expect(outcome).toContain('cannot be read (hangs): the file system has not answered for 1 s');
    }
    await expect(target.write('x', Buffer.from('x'))).rejects.toThrow('has not answered');

    await (await open(join(place, 'hangs'), 'w')).close();
    while (await target.list('').then(() => false, Boolean)) {
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    await target.write('x', Buffer.from('x'));
    expect(await target.read('x')).toEqual(Buffer.from('x'));
  },
);

it('two members with the same process id can write one file at once', async () => {
  const contents = [1, 2].map((byte) => Buffer.alloc(byte << 20, byte));
  await Promise.all(contents.map((bytes) => new DirectoryTarget(place).write('log/1.gz', bytes)));
  const stored = await new DirectoryTarget(place).read('log/1.gz');
  expect(contents.some((bytes) => stored?.equals(bytes))).toBe(true);
});

it('removes its own temporary files once they are an hour old', async () => {
  await mkdir(join(place, 'log'));
  const long = new Date(Date.now() - 3_700_000);
  for (const name of ['1.gz', '2.gz.1.tmp', '3.gz.0a-1b.tmp', 'notes.tmp', '4.gz.77.tmp']) {
    await writeFile(join(place, 'log', name), '');
    if (name !== '4.gz.77.tmp') await utimes(join(place, 'log', name), long, long);
  }
  await new DirectoryTarget(place).removeUnfinished('log');
  expect((await readdir(join(place, 'log'))).sort()).toEqual(['1.gz', '4.gz.77.tmp', 'notes.tmp']);
});
