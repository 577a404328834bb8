import { createHash } from 'node:crypto';
import type { Hash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { CheckpointStore } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { realClock, release } from '@kiwi/kernel';
import { onDisk } from '@kiwi/keyspace/testing';
import { foundingSnapshot } from '@kiwi/raft-core';
import type { SnapshotReader } from '@kiwi/raft-core';
import { loadLua } from '@kiwi/scripting/node';
import type { StoredState } from '@kiwi/state-machine';
import { ShardMember } from '@kiwi/state-machine/testing';
import { inSoak } from '@kiwi/test-needs';
import { RestoredState } from './restored-state.ts';
import { fullState } from './testing/full-state.ts';

const mebibyte = 1024 * 1024;
const members = [{ id: '1', address: '' }];
let folder: string;

beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'kiwi-full-state-'))));
afterEach(() => rm(folder, { recursive: true, force: true }));

const filesOf = (name: string) =>
  CheckpointStorage.open({ directory: join(folder, name), release });

/** Starts a node on its directory, and stops it after `use`. Returns the digests of its state. */
async function withNode(
  name: string,
  budget: number | null,
  use: (store: CheckpointStore, member: ShardMember, files: CheckpointStorage) => unknown,
) {
  const member = new ShardMember(loadLua, { index: 0, count: 1 });
  const files = await filesOf(name);
  if (budget !== null) member.keyspace.diskSettings = onDisk(budget);
  const store = new CheckpointStore({
    files,
    release,
    keyspace: member.keyspace,
    stateMachine: member.machine,
    now: realClock.now,
    wallClock: realClock.wallClock,
    nextTurn: () => setImmediate(),
    onReplaced: () => undefined,
  });
  try {
    await store.open();
    await use(store, member, files);
    return digestsOf(member.machine.save());
  } finally {
    await store.close();
  }
}

function digestsOf(state: StoredState): Record<string, string> {
  const digests = Object.entries(state).map(([field, value]) => [
    field,
    absorb(createHash('sha1'), value).digest('hex'),
  ]);
  return Object.fromEntries(digests) as Record<string, string>;
}

function absorb(hash: Hash, value: unknown): Hash {
  if (value instanceof Uint8Array) return hash.update(value);
  if (typeof value !== 'object' || value === null) return hash.update(`${String(value)},`);
  if (Array.isArray(value) && value.every((item) => typeof item === 'number'))
    return hash.update(`${value.join()};`);
  const items = Array.isArray(value) ? value : Object.entries(value).sort(byName);
  for (const item of items) absorb(hash, item);
  return hash.update(';');
}

async function* noEntries(): AsyncGenerator<never, void, undefined> {
  yield* [];
}

const byName = ([a]: [string, unknown], [b]: [string, unknown]) => (a < b ? -1 : 1);

// The first case is a cluster whose checkpoints have failed under 1.2.
it.each([
  [
    'before the seventh revision',
    null,
    (feature: string) => !/^(seventh|eighth|ninth)/.test(feature),
  ],
  ...inSoak([['with data on disk', 0, () => true] as const], []),
])(
  'all replicated state at its limits is saved, loaded, sent and restored %s',
  async (_, budget, isEnabled) => {
    const saved = await withNode('own', budget, async (store, { machine }, files) => {
      const state = fullState(inSoak(1, 1 / 64));
      machine.load(1, { ...state, features: state.features.filter(isEnabled) });
      await store.save(foundingSnapshot(1, 1, members));
      expect(files.current?.meta.length).toBeLessThan(32 * mebibyte);
      expect(files.current?.bytes).toBeGreaterThan(inSoak(700, 10) * mebibyte);
    });
    const loaded = await withNode('own', budget, async (store) => {
      const received = await withNode('peer', budget, async (peer) => {
        const reader = (await store.read()) as SnapshotReader;
        const receiver = await peer.receive(reader.meta);
        for (let chunk; (chunk = await reader.next(mebibyte));) await receiver.write(chunk);
        await Promise.all([receiver.install(), reader.close()]);
      });
      expect(received).toEqual(saved);
    });
    expect(loaded).toEqual(saved);

    const files = await filesOf('peer');
    const state = new RestoredState(files);
    await state.replay({ entries: noEntries }, { log: [], cut: (entries) => entries });
    await state.saveFor('restored', members);
    await files.close();
    const { scripts, users, feeds, catalog, parameters } = saved;
    const restored = await withNode('peer', budget, () => undefined);
    expect(restored).toMatchObject({ scripts, users, feeds, catalog, parameters });
  },
);
