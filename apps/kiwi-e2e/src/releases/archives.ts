import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@kiwi/test-cluster';
import type { ProgramResult } from '@kiwi/test-cluster';

export async function succeeds(program: Promise<ProgramResult>): Promise<void> {
  const { code, output } = await program;
  if (code !== 0) throw new Error(`A program ended with status ${code}:\n${output}`);
}

/** Packs what has this name in a folder. */
export const pack = (archive: string, folder: string, name: string): Promise<void> =>
  succeeds(runProgram('tar', ['czf', archive, '-C', folder, name]));

export const unpack = (archive: string, folder: string): Promise<void> =>
  succeeds(runProgram('tar', ['xzf', archive, '-C', folder]));

export async function inTemporaryFolder(action: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'kiwi-stored-data-'));
  await action(folder).finally(() => rm(folder, { recursive: true, force: true }));
}
