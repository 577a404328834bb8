import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { MemoryLogStorage, rebuiltHardState } from '@kiwi/raft-core';
import { RebuiltMark } from './rebuilding.ts';

describe('the mark of a node that is being rebuilt', () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kiwi-mark-'));
  });
  afterEach(() => rm(directory, { recursive: true }));

  it('exists from `leave` to `remove`', async () => {
    const mark = new RebuiltMark(directory);
    expect(await mark.isThere()).toBe(false);
    await mark.leave(3);
    expect(await new RebuiltMark(directory).isThere()).toBe(true);
    await mark.remove();
    expect(await mark.isThere()).toBe(false);
    expect(await readdir(directory)).toEqual([]);
    await mark.remove();
  });

  it.each([{ term: 3, commitIndex: 9 }, null])('hands the point %j to the log', async (point) => {
    await new RebuiltMark(directory).leave(3, point);
    const log = new MemoryLogStorage();
    const unused = await log.open();
    const stored = await new RebuiltMark(directory).prepare(log, unused);
    expect(stored.hardState).toEqual(point === null ? unused.hardState : rebuiltHardState(point));
    await log.close();
    expect(await log.open()).toEqual(stored);
  });

  it('names the file when it cannot be removed', async () => {
    const file = join(directory, 'file');
    await writeFile(file, '');
    await expect(new RebuiltMark(file).remove()).rejects.toMatchObject({
      code: 'KIWI_STORAGE_WRITE_FAILED',
      message: expect.stringContaining(join(file, 'rebuilt')),
    });
  });
});
