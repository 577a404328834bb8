import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { runProgram } from '@kiwi/test-cluster';
import type { ProgramResult } from '@kiwi/test-cluster';

export async function succeeds(program: Promise<ProgramResult>): Promise<void> {
  const { code, output } = await program;
  if (code !== 0) throw new Error(`A program ended with status ${code}:\n${output}`);
}

/** Releases up to 1.1 used gzip. The functions below take the path of an archive without this. */
export const archiveSuffix = /\.tar\.(?:br|gz)$/;

/** Logs, checkpoints and members repeat the same data, which only a large window finds. */
const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_QUALITY]: 9 };

/** Packs what has this name in a folder. */
export async function pack(archive: string, folder: string, name: string): Promise<void> {
  const plain = join(folder, 'archive.tar');
  await succeeds(runProgram('tar', ['cf', plain, '-C', folder, name]));
  await writeFile(`${archive}.tar.br`, brotliCompressSync(await readFile(plain), { params }));
}

export async function unpack(archive: string, folder: string): Promise<void> {
  let file = `${archive}.tar.gz`;
  if (!existsSync(file)) {
    file = join(folder, 'archive.tar');
    await writeFile(file, brotliDecompressSync(await readFile(`${archive}.tar.br`)));
  }
  await succeeds(runProgram('tar', ['xf', file, '-C', folder]));
}

export async function inTemporaryFolder(action: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'kiwi-stored-data-'));
  await action(folder).finally(() => rm(folder, { recursive: true, force: true }));
}
