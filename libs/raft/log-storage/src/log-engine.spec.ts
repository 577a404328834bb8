import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { storedLogEngine } from './log-engine.ts';

it('a log whose directory is missing has no engine, and a file in its place is named', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'kiwi-log-engine-'));
  const path = join(folder, 'log');
  expect(await storedLogEngine(path)).toBeNull();
  await writeFile(path, 'notes');
  await expect(storedLogEngine(path)).rejects.toMatchObject({
    code: 'KIWI_STORAGE_OPEN_FAILED',
    message: `the log's directory ${path} cannot be read: it is a file, not a directory`,
  });
  await rm(folder, { recursive: true });
});
