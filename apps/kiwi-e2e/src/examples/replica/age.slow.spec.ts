import { appendFileSync, mkdtempSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { FileSnapshotStore } from '@kiwi/checkpoint-storage';
import { foundingSnapshot } from '@kiwi/raft-core';
import { foundCluster, openReplica, recoverCluster, restoreCluster } from '@kiwi/replica';
import type { DiskMachine, Machine, Replica, ReplicaOptions } from '@kiwi/replica';
import { inWorld, worldOf } from '@kiwi/replica/world';
import { freePorts, waitUntil } from '@kiwi/test-cluster';
import { inSoak } from '@kiwi/test-needs';

type Counts = Map<string, number>;
let applied = 0;
function apply(counts: { get: Counts['get']; set(key: string, n: number): void }, amount: number) {
  const sum = (counts.get('sum') ?? 0) + amount;
  counts.set('sum', sum);
  applied += 1;
  return sum;
}
const inMemory: Machine<Counts, number, number> = { initial: () => new Map(), apply };
const onDisk: DiskMachine<number, number, number> = { storage: 'leveldb', apply };
/** The last is the index after ten years of 50,000 entries a second. */
const boundaries = [2 ** 32, 2 ** 31, 2 ** 21, 1.6e13].slice(0, inSoak(4, 1));
const ids = ['a', 'b', 'c', 'late', 'young'];
const opened: Replica<Counts, number, number>[] = [];
const timeoutMs = 90_000;
let folder: string;
let ports: number[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kiwi-aged-'));
  ports = await freePorts(ids.length);
});
afterEach(async () => {
  await closeAll();
  rmSync(folder, { recursive: true });
});

const closeAll = () => Promise.all(opened.splice(0).map((replica) => replica.close()));
const member = (id: string) => ({
  id,
  directory: join(folder, id),
  address: `127.0.0.1:${ports[ids.indexOf(id)]}`,
});

/** Replaces the snapshot in a backup by the one in `directory`, at another index and term. */
async function ageBackup(backup: string, directory: string, index: number, term: number) {
  const pieces: Uint8Array[] = [];
  const stateMachine = {
    apply: () => undefined,
    snapshot: () => pieces,
    async restore(stored: AsyncIterable<Uint8Array>) {
      for await (const piece of stored) pieces.push(Uint8Array.from(piece));
    },
  };
  const store = new FileSnapshotStore({ directory, stateMachine });
  await store.open();
  await store.save(foundingSnapshot(index, term, [member('young')]));
  const reader = await store.read();
  // The first line is the signature.
  truncateSync(backup, readFileSync(backup).indexOf('\n') + 1);
  for (let chunk; (chunk = await reader?.next(65_536));) appendFileSync(backup, chunk);
  await reader?.close();
  await store.close();
}

describe.each(Object.entries({ inMemory, onDisk }))('a state %s', (_name, given) => {
  it.each(boundaries)(
    'survives a snapshot transfer and restarts while index, term and clock pass %d',
    async (boundary) => {
      const real = worldOf({});
      let offsetMs = boundary - real.clock.now() - 60_000;
      const clock = { ...real.clock, now: () => real.clock.now() + offsetMs };
      const open = async (id: string, more: Partial<ReplicaOptions> = {}) => {
        const timing = { electionTimeoutMs: 300, timeoutMs, snapshotLogBytes: 500 };
        const options = { ...member(id), join: member('a').address, ...timing, ...more };
        const machine = given as typeof inMemory;
        const replica = await openReplica(inWorld({ ...real, clock }, { ...options, machine }));
        opened.push(replica);
        return replica;
      };
      const backup = join(folder, 'backup');
      await foundCluster(member('young'));
      const young = await open('young');
      await young.submit(1000, { requestId: 'first' });
      await young.backup(backup);
      await closeAll();
      await ageBackup(backup, join(folder, 'young', 'snapshots'), boundary - 50, boundary - 3);
      await restoreCluster({ ...member('a'), backup });
      // The state still has its young index, so its batches expire until it has seen an entry.
      const founder = await open('a', { timeoutMs: 200 });
      await waitUntil('a write succeeds', () => founder.submit(0).then(Boolean, () => false));
      await closeAll();

      offsetMs = boundary - real.clock.now() - 200;
      const [a, b, c] = await Promise.all([open('a'), open('b'), open('c')]);
      expect((await c.backup(backup)).index).toBeLessThan(boundary);
      await c.close();
      for (let i = 1; i <= 100; i++) expect(await b.submit(1)).toBe(1000 + i);
      await a.submit(5, { requestId: 'second' });

      const sum = (counts: Counts) => counts.get('sum');
      const returned = await open('c');
      expect(await returned.read(sum)).toBe(1105);
      for (const replica of [a, b, returned]) await replica.backup(backup);
      applied = 0;
      const late = await open('late');
      expect(await late.read(sum)).toBe(1105);
      // The snapshot of the backup has brought it all writes.
      expect(applied).toBe(0);
      await late.leave();

      await closeAll();
      for (const replica of await Promise.all([open('a'), open('b'), open('c')])) {
        expect(await replica.submit(1000, { requestId: 'first' })).toBe(1000);
        expect(await replica.submit(5, { requestId: 'second' })).toBe(1105);
        expect(await replica.submit(0)).toBe(1105);
        expect(replica.divergence).toBeNull();
      }
      await closeAll();
      const { index, term } = await recoverCluster({ ...member('c'), dryRun: true });
      expect(Math.min(index, term)).toBeGreaterThanOrEqual(boundary);
    },
  );
});
