import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { release } from '@kiwi/kernel';
import { copyCheckpoint, removeCopies } from './checkpoint-copy.ts';

/** Files of this many mebibytes are removed in steps. */
const pageCount = 24;
let directory: string;
let node: CheckpointStorage;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-copy-'));
  node = await CheckpointStorage.open({ directory: join(directory, 'checkpoint'), release });
  const commit = await writePages('a');
  await commit();
});

afterEach(async () => {
  await node.close();
  await rm(directory, { recursive: true });
});

async function writePages(letter: string): Promise<() => Promise<unknown>> {
  const writer = await node.begin();
  for (let i = 0; i < pageCount; i++) await writer.put(`page-${i}`, Buffer.alloc(2 ** 20, letter));
  return () => writer.commit(Buffer.from(letter), Buffer.alloc(0));
}

async function lettersOf(storage: CheckpointStorage): Promise<string> {
  let letters = '';
  for await (const pages of storage.pages()) {
    for (const { data } of pages) letters += String.fromCharCode(data.at(-1) ?? 0);
  }
  return letters;
}

it('a copy stays readable after the node has removed its checkpoint', async () => {
  const copy = await copyCheckpoint(directory);
  const commit = await writePages('b');
  await commit();
  await node.close();
  expect(await lettersOf(copy.checkpoint).finally(copy.remove)).toBe('a'.repeat(pageCount));
});

it('a copy does not damage the checkpoint that the node is writing', async () => {
  const commit = await writePages('b');
  const copy = await copyCheckpoint(directory);
  await copy.remove();
  await commit();
  expect(await lettersOf(node)).toBe('b'.repeat(pageCount));
});

it('the copy of a killed export is removed, and no folder with a similar name', async () => {
  const copy = await copyCheckpoint(directory);
  await copy.checkpoint.close();
  await mkdir(join(directory, 'export-monday'));
  await removeCopies(directory);
  expect((await readdir(directory)).sort()).toEqual(['checkpoint', 'export-monday']);
});
