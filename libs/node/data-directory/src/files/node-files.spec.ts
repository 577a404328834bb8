import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Member } from '@kiwi/raft-core';
import { keepFirstMembers } from './node-files.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-first-members-'));
});
afterEach(() => rm(directory, { recursive: true }));

const voters = (host: string, ...ids: number[]): Member[] =>
  ids.map((id) => ({ id: String(id), address: `${host}:700${id}`, role: 'voter' }));
const start = (configured: Member[], isNew = false) =>
  keepFirstMembers(directory, configured, isNew);

describe('the first members', () => {
  it.each([[[3]], [[1, 2, 3, 4]], [[]]])('stay when a later start names %j', async (ids) => {
    await start(voters('[::1]', 1, 2, 3), true);
    expect(await start(voters('new', ...ids))).toEqual(voters('[::1]', 1, 2, 3));
  });

  it('get other addresses from a configuration that names all of them', async () => {
    await start(voters('old', 1, 2, 3), true);
    expect(await start(voters('new', 1, 2, 3))).toEqual(voters('new', 1, 2, 3));
    expect(await start([])).toEqual(voters('new', 1, 2, 3));
  });

  it('can be corrected until the first election', async () => {
    await start(voters('old', 1, 2), true);
    expect(await start([], true)).toEqual([]);
    expect(await start([])).toEqual([]);
  });

  it('come from the configuration once for data of an earlier release', async () => {
    expect(await start(voters('old', 1, 2, 3))).toEqual(voters('old', 1, 2, 3));
    expect(await start(voters('old', 1))).toEqual(voters('old', 1, 2, 3));
  });

  it('are not guessed when their file is damaged', async () => {
    await writeFile(join(directory, 'first-members'), '1:old:7001\n2:ol');
    await expect(start(voters('old', 1))).rejects.toThrow('"2:ol" is not "id:host:port"');
  });
});
