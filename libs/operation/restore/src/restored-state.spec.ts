import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { keySlot } from '@kiwi/keyspace';
import { encodeFeaturesEntry, haltFrame, linkFrame, logFeatures } from '@kiwi/state-machine';
import { batchEntry } from '@kiwi/state-machine/testing';
import type { RestoreSource } from './restore-source.ts';
import { RestoredState } from './restored-state.ts';

const withoutLog: Pick<RestoreSource, 'entries'> = {
  async *entries() {
    yield* [];
  },
};

it('a script that had paused at the moment of the restore runs to its end', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kiwi-restored-'));
  const files = await CheckpointStorage.open({ directory, release: '1.0.0' });
  const script = "for i = 1, 30000 do redis.call('SET', 'key' .. i, i) end";
  const origin = { node: 1, incarnation: 1, sequence: 1 };
  const data = batchEntry([{ db: 0, args: ['EVAL', script, '0'] }], origin, 1_800_000_000_000, 1);
  const source: Pick<RestoreSource, 'entries'> = {
    async *entries() {
      yield [{ index: 1, term: 1, kind: 'command', data }];
    },
  };
  const state = new RestoredState(files);
  await state.replay(source, { log: [], cut: (entries) => entries });
  expect([state.keys, state.index]).toEqual([30_000, 1]);
  await state.saveFor('new', [{ id: '1', address: 'a:1' }]);
  expect(files.current?.pages).toBeGreaterThan(0);
  await files.close();
  await rm(directory, { recursive: true });
});

it('tells that the cluster lacked data of the Redis that it followed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kiwi-restored-'));
  const files = await CheckpointStorage.open({ directory, release: '1.0.0' });
  const commands = [
    ['REPLICAOF', '127.0.0.1', '6379'],
    linkFrame.of({ link: 'one', fault: '' }).args,
    haltFrame.of({ link: 'one', fault: 'MSETEX is unknown' }).args,
  ].map((args) => ({ db: 0, args }));
  const origin = { node: 1, incarnation: 1, sequence: 1 };
  const log = [encodeFeaturesEntry(logFeatures, 1), batchEntry(commands, origin, 2, 1)];
  const source: Pick<RestoreSource, 'entries'> = {
    async *entries() {
      yield log.map((data, i) => ({ index: i + 1, term: 1, kind: 'command', data }));
    },
  };
  const state = new RestoredState(files);
  await state.replay(source, { log: [], cut: (entries) => entries });
  expect(state.loss).toBe('MSETEX is unknown');
  await files.close();
  await rm(directory, { recursive: true });
});

it('replays, drops and copies slots within a budget, and notices damaged runs', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kiwi-restored-'));
  const namesOf = (prefix: string) =>
    Array.from({ length: 400 }, (_, i) => `${prefix}{${i % 7}}${i}`);
  const valueOf = (key: string) => key.padEnd(4000, '.');
  const replayed = async (prefix: string, memoryBytes: number | null) => {
    const files = await CheckpointStorage.open({
      directory: join(directory, prefix),
      release: '1',
    });
    const sets = namesOf(prefix).map((key, i) => {
      const origin = { node: 1, incarnation: 1, sequence: i + 1 };
      return batchEntry([{ db: 0, args: ['SET', key, valueOf(key)] }], origin, 2, 1);
    });
    const log = [encodeFeaturesEntry(logFeatures, 1), ...sets];
    const source: Pick<RestoreSource, 'entries'> = {
      async *entries() {
        yield log.map((data, i) => ({ index: i + 1, term: 1, kind: 'command', data }));
      },
    };
    const state = new RestoredState(files, undefined, undefined, memoryBytes);
    await state.replay(source, { log: [], cut: (entries) => entries });
    return { state, files };
  };
  const one = await replayed('a', 0);
  const other = await replayed('b', 0);
  expect(one.state.keyspace.memoryBytes).toBeLessThan(one.state.keyspace.contentBytes);
  expect(one.files.current?.number).toBeGreaterThan(1);
  await one.state.keepSlots(() => [{ first: 0, last: 8191 }]);
  await one.state.copySlots(other.state, () => [{ first: 8192, last: 16_383 }]);
  expect(one.state.keyspace.disk?.backlog).toBeLessThan(2);
  await one.state.saveFor('new', [{ id: '1', address: 'a:1' }]);

  const reopened = new RestoredState(one.files);
  await reopened.replay(withoutLog, { log: [], cut: (entries) => entries });
  const expected = [
    ...namesOf('a').filter((key) => keySlot(key) < 8192),
    ...namesOf('b').filter((key) => keySlot(key) >= 8192),
  ];
  const [db] = reopened.keyspace.databases;
  expect(expected.filter((key) => db?.peek(key) !== valueOf(key))).toEqual([]);
  expect(reopened.keys).toBe(expected.length);

  const { path } = one.files.hold()?.files.at(-2) as { path: string };
  const bytes = await readFile(path);
  await writeFile(path, bytes.fill(0xff, bytes.length - 20));
  const nothing = { log: [], cut: () => [] };
  const damaged = new RestoredState(one.files).replay(withoutLog, nothing);
  await expect(damaged).rejects.toMatchObject({ code: 'KIWI_CHECKPOINT_CORRUPT' });
  for (const { files } of [one, other]) await files.close();
  await rm(directory, { recursive: true });
});
