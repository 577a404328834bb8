import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import type { Entry } from '@kiwi/raft-core';
import { encodeSkipEntry } from '@kiwi/state-machine';
import { batchEntry } from '@kiwi/state-machine/testing';
import { readAhead } from './read-ahead.ts';
import { RestoredState } from './restored-state.ts';

const entryOf = (index: number, data: Buffer): Entry => ({ index, term: 1, kind: 'command', data });

it.each([1, 2])(
  'a restore up to entry %i leaves out a command that entry 2 skips',
  async (last) => {
    const directory = await mkdtemp(join(tmpdir(), 'kiwi-restored-'));
    const files = await CheckpointStorage.open({ directory, release: '1.0.0' });
    const commands = ['a', 'bad', 'b'].map((key) => ({ db: 0, args: ['SET', key, '1'] }));
    const batch = batchEntry(commands, { node: 1, incarnation: 1, sequence: 1 }, 1e12, 7);
    async function* entries() {
      yield [entryOf(1, batch)];
      yield [entryOf(2, encodeSkipEntry('1-2-00000007', 1e12))];
    }
    const state = new RestoredState(files);
    await state.replay(
      { entries },
      { log: [], cut: (all) => all.filter((one) => one.index <= last) },
    );
    expect([state.keys, state.keyspace.databases[0]?.has('bad')]).toEqual([2, false]);
    await files.close();
    await rm(directory, { recursive: true });
  },
);

it('reading ahead is bounded, and an error comes after the entries before it', async () => {
  const large = Buffer.alloc(20 << 20);
  async function* damaged() {
    for (const index of [1, 2, 3, 4]) yield [entryOf(index, large)];
    throw new Error('damaged');
  }
  const events: string[] = [];
  const ahead = readAhead(damaged(), ([entry]) => events.push(`read ${entry?.index}`));
  await expect(async () => {
    for await (const [entry] of ahead) events.push(`got ${entry?.index}`);
  }).rejects.toThrow('damaged');
  expect(events.join()).toBe('read 1,read 2,read 3,got 1,read 4,got 2,got 3,got 4');
});
