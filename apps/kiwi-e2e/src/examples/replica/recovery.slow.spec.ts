import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { foundCluster, openReplica, recoverCluster, restoreCluster } from '@kiwi/replica';
import type { DiskMachine, Machine, Replica, ReplicaOptions } from '@kiwi/replica';
import { freePorts, waitUntil } from '@kiwi/test-cluster';

type Counts = Map<string, number>;
function apply(counts: { get: Counts['get']; set(key: string, n: number): void }, amount: number) {
  const sum = (counts.get('sum') ?? 0) + amount;
  counts.set('sum', sum);
  return sum;
}
const inMemory: Machine<Counts, number, number> = { initial: () => new Map(), apply };
const onDisk: DiskMachine<number, number, number> = { storage: 'leveldb', apply };
const opened: Replica<Counts, number, number>[] = [];
const timeoutMs = 90_000;
let folder: string;
let backup: string;
let ports: number[];
let machine: typeof inMemory;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kiwi-recovery-'));
  backup = join(folder, 'backups', 'sum');
  ports = await freePorts(6);
  machine = inMemory;
  await foundCluster(member('a', 0));
});
afterEach(async () => {
  await closeAll();
  rmSync(folder, { recursive: true });
});

const at = (place: number) => `127.0.0.1:${ports[place]}`;
const member = (id: string, place: number) => ({
  id,
  directory: join(folder, id),
  address: at(place),
});
const closeAll = () => Promise.all(opened.splice(0).map((replica) => replica.close()));
const three = () => Promise.all([open('a', 0), open('b', 1), open('c', 2)]);
const code = (name: string) => ({ code: `REPLICA_${name}` });
async function open(id: string, place: number, more: Partial<ReplicaOptions> = {}) {
  const options = { ...member(id, place), join: at(0), electionTimeoutMs: 300, timeoutMs };
  const replica = await openReplica({ ...options, machine, ...more });
  opened.push(replica);
  return replica;
}

describe.each(Object.entries({ inMemory, onDisk }))('a state %s', (_name, given) => {
  beforeEach(() => void (machine = given as typeof inMemory));

  it('is backed up under load, and restored with its request ids', async () => {
    const [a, b] = await Promise.all([open('a', 0), open('b', 1)]);
    await a.submit(100, { requestId: 'first' });
    const writes: Promise<number>[] = [];
    const writer = setInterval(() => writes.push(a.submit(1)), 1);
    const before = await a.submit(1);
    await b.backup(backup).finally(() => clearInterval(writer));
    const after = Math.max(before, ...(await Promise.all(writes)));
    await a.submit(1e6);
    await restoreCluster({ ...member('x', 3), backup });
    const [, y] = await Promise.all([open('x', 3), open('y', 4, { join: at(3) })]);
    expect(await y.submit(100, { requestId: 'first' })).toBe(100);
    expect(await y.submit(0)).toBeGreaterThanOrEqual(before);
    expect(await y.submit(0)).toBeLessThanOrEqual(after);
    expect(y.members.map(({ id }) => id)).toEqual(['x', 'y']);
  });

  it('is recovered from one survivor, which shuts the old members out', async () => {
    const [a, , c] = await three();
    await c.submit(3);
    await c.backup(backup);
    await c.submit(4);
    const survivor = member('c', 2);
    await expect(recoverCluster(survivor)).rejects.toMatchObject({ code: 'KIWI_STORAGE_LOCKED' });
    await c.close();
    await a.submit(1000);
    await closeAll();
    const last = await recoverCluster({ ...survivor, dryRun: true });
    expect(await recoverCluster(survivor)).toEqual(last);
    const alone = await open('c', 2);
    expect(await alone.submit(1)).toBe(8);

    const events: string[] = [];
    const note = (event: string) => void events.push(event);
    const logger = { debug: note, info: note, warn: note, error: note };
    const stop = new AbortController();
    const old = open('a', 0, { join: at(2), logger, signal: stop.signal });
    await waitUntil('the old member is refused', () => events.includes('peer_refused'));
    rmSync(member('b', 1).directory, { recursive: true });
    expect(await (await open('b', 1, { join: at(2) })).submit(1)).toBe(9);
    expect(alone.members.map(({ id }) => id)).toEqual(['c', 'b']);
    stop.abort();
    await expect(old).rejects.toThrow('abort');
  });
});

it("moves all members to new addresses, and then to each other's", async () => {
  await (await three())[0].submit(5);
  for (const places of [
    [3, 4, 5],
    [4, 5, 3],
  ]) {
    await closeAll();
    const moved = places.map((place, i) => open('abc'.charAt(i), place, { join: at(3) }));
    for (const replica of await Promise.all(moved)) {
      expect(await replica.submit(0)).toBe(5);
      const members = replica.members.toSorted((x, y) => x.id.localeCompare(y.id));
      expect(members.map(({ address }) => address)).toEqual(places.map(at));
    }
  }
});

it('refuses to recover beside a working majority, or from the wrong directory', async () => {
  const secret = 'sixteen characters';
  const patient = { secret, electionTimeoutMs: 10_000 };
  await open('a', 0, patient);
  await open('b', 1, patient);
  await (await open('c', 2, patient)).close();
  await expect(recoverCluster(member('c', 2))).rejects.toThrow('needs the secret');
  await expect(recoverCluster({ ...member('c', 2), secret })).rejects.toMatchObject(
    code('REFUSED'),
  );
  await expect(recoverCluster({ ...member('c', 2), id: 'b' })).rejects.toThrow('belongs to c');
  await expect(recoverCluster(member('x', 3))).rejects.toThrow('nothing to recover');
  expect(await (await open('c', 2, patient)).submit(1)).toBe(1);
});

it('refuses damaged backups, and then takes a sound one in the same directory', async () => {
  const a = await open('a', 0);
  await a.backup(backup);
  await a.submit(5);
  await a.backup(backup);
  await expect(a.backup(join(backup, 'below'))).rejects.toMatchObject(code('BACKUP'));
  const stop = new AbortController();
  const aborted = a.backup(`${backup}2`, { signal: stop.signal });
  stop.abort();
  await expect(aborted).rejects.toMatchObject(code('ABORTED'));
  expect(readdirSync(join(folder, 'backups'))).toEqual(['sum']);
  const sound = readFileSync(backup);
  const restore = () => restoreCluster({ ...member('x', 1), backup });
  const damaged = [0, 25, sound.length >> 1, sound.length - 1].flatMap((offset) => [
    sound.subarray(0, offset),
    sound.map((byte, i) => (i === offset ? byte ^ 1 : byte)),
  ]);
  for (const bytes of [...damaged, Buffer.concat([sound, sound]), null]) {
    if (bytes === null) rmSync(backup);
    else writeFileSync(backup, bytes);
    const message = expect.stringContaining(backup);
    await expect(restore()).rejects.toMatchObject({ ...code('BACKUP'), message });
  }
  await expect(open('x', 1, { join: [] })).rejects.toMatchObject(code('DIRECTORY'));
  writeFileSync(backup, sound);
  await restore();
  await expect(restore()).rejects.toThrow('restore into an empty one');
  expect(await (await open('x', 1)).submit(1)).toBe(6);
});
