import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { foundCluster, openReplica, recoverCluster } from '@kiwi/replica';
import type { DiskMachine, Machine, Replica } from '@kiwi/replica';
import { freePorts, waitUntil } from '@kiwi/test-cluster';

type InMemory = Machine<{ n: number; waiting?: number[] }, number, unknown>;
type OnDisk = DiskMachine<number, number, unknown>;
const opened: Pick<Replica<never, never, never>, 'close'>[] = [];
let folder: string;
let ports: number[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kiwi-replica-'));
  ports = await freePorts(3);
  await foundCluster(member('a'));
});
afterEach(async () => {
  await Promise.all(opened.splice(0).map((replica) => replica.close()));
  rmSync(folder, { recursive: true });
});

function member(id: string) {
  return { id, directory: join(folder, id), address: `127.0.0.1:${ports['abc'.indexOf(id)]}` };
}
async function open(id: string, machine: InMemory | OnDisk, snapshotLogBytes?: number) {
  const options = {
    ...member(id),
    timeoutMs: 90_000,
    join: [...'abc'].map((it) => member(it).address),
  };
  const replica = await openReplica({ ...options, snapshotLogBytes, machine: machine as InMemory });
  opened.push(replica);
  return replica;
}
const code = (name: string) => ({ code: `REPLICA_${name}` });

/** Both ignore amounts below `least`. */
const inMemory = (least: number): InMemory => ({
  initial: () => ({ n: 0 }),
  apply: (state, amount) => (state.n += amount < least ? 0 : amount),
});
const onDisk = (least: number): OnDisk => ({
  storage: 'leveldb',
  apply(table, amount) {
    if (amount >= least) table.set('n', (table.get('n') ?? 0) + amount);
    return table.get('n');
  },
});

it.each([inMemory, onDisk])(
  'takes a differing leader out of service until it is rebuilt, case %#',
  async (machine) => {
    const [a, b] = await Promise.all([
      open('a', machine(-99)),
      open('b', machine(0)),
      open('c', machine(0)),
    ]);
    await b.submit(100);
    await b.submit(-30);
    await waitUntil('a is outvoted', () => a.divergence?.outvoted[0] === 'a');
    expect(a.divergence?.message).toMatch(/state at log index \d+: .*Likely causes/);
    await expect(a.submit(1)).rejects.toMatchObject(code('DIVERGED'));
    await expect(a.backup(`${member('a').directory}.backup`)).rejects.toMatchObject(
      code('DIVERGED'),
    );
    await waitUntil('another leads', () => /^[bc]$/.test(b.leader ?? ''));
    await a.close();
    const restarted = await open('a', machine(-99));
    await expect(restarted.read(() => 1)).rejects.toMatchObject(code('DIVERGED'));
    await restarted.close();
    rmSync(member('a').directory, { recursive: true });
    const rebuilt = await open('a', machine(0));
    expect(await rebuilt.submit(1)).toBe(101);
    await waitUntil('all agree', () => b.divergence === null);
  },
);

it('lets an outvoted member serve again as the only survivor', async () => {
  const all = await Promise.all([
    open('a', inMemory(0)),
    open('b', inMemory(0)),
    open('c', inMemory(-99)),
  ]);
  await all[0].submit(-30);
  await waitUntil('c is outvoted', () => all[2].divergence?.outvoted[0] === 'c');
  await expect(all[2].backup(join(folder, 'backup'))).rejects.toMatchObject(code('DIVERGED'));
  await Promise.all(all.map((it) => it.close()));
  await recoverCluster(member('c'));
  expect(await (await open('c', inMemory(-99))).submit(1)).toBe(-29);
});

it('goes on serving if all differ, and says so', async () => {
  const machine = { ...inMemory(0), apply: () => randomUUID() };
  const all = await Promise.all([...'abc'].map((id) => open(id, machine)));
  await waitUntil('all know it', async () => {
    await Promise.all(all.map((it) => it.submit(1)));
    return all.every(
      (it) => it.divergence?.subject === 'results' && it.divergence.message.includes('No majority'),
    );
  });
  for (const it of all) expect(await it.read(({ n }) => n)).toBe(0);
});

const first: InMemory = { ...inMemory(0), check: (amount) => amount > 0 };
const second: InMemory = {
  version: 2,
  previous: first,
  initial: () => ({ n: 0, waiting: [] }),
  migrate: (state) => ({ ...state, waiting: [] }),
  apply: (state, amount) => state.waiting?.push(amount),
};

it.each([undefined, 1000])(
  'migrates when the last member is upgraded, with snapshotLogBytes %s',
  async (bytes) => {
    const old = await Promise.all([
      open('a', first, bytes),
      open('b', first, bytes),
      open('c', first, bytes),
    ]);
    for (let i = 0; i < 30; i++) await old[0].submit(1);
    const a = await old[0].close().then(() => open('a', second, bytes));
    await old[1].close().then(() => open('b', second, bytes));
    await old[2].close();
    expect(await a.submit(1)).toBe(31);
    await expect(a.submit(-5)).rejects.toThrow('needs version 2');
    const c = await open('c', second, bytes);
    await waitUntil('it has migrated', () => c.version === 2);
    await c.submit(-5);
    await c.close();
    await expect(open('c', first, bytes)).rejects.toThrow('the cluster runs version 2');
    for (const it of [a, await open('c', second, bytes)]) {
      expect(await it.read((state) => state)).toEqual({ n: 31, waiting: [-5] });
      expect(it.divergence).toBeNull();
    }
  },
);

it('does not migrate while the last old member replaces its disk', async () => {
  let a = await open('a', first);
  await Promise.all([open('b', second), open('c', second)]);
  await a.close();
  rmSync(member('a').directory, { recursive: true });
  a = await open('a', first);
  expect(await a.submit(5)).toBe(5);
});

it('begins with the newest version, and gives an older program no vote', async () => {
  const a = await open('a', second);
  expect(a.version).toBe(2);
  await expect(open('b', first)).rejects.toThrow('the cluster runs version 2');
  expect(await a.submit(-5)).toBe(1);
  expect(await (await open('b', second)).submit(-5)).toBe(2);
});

it('stops at a submit within an asynchronous apply', async () => {
  const apply = async (): Promise<unknown> => a.submit(await Promise.resolve(1));
  const a = await open('a', { ...first, apply });
  const failure = expect(a.closed).rejects.toThrow('apply must not submit');
  await expect(a.submit(1)).rejects.toMatchObject(code('UNKNOWN_OUTCOME'));
  await failure;
});
