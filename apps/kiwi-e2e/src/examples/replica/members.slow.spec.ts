import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { foundCluster, openReplica } from '@kiwi/replica';
import type { DiskMachine, Machine, Replica, ReplicaOptions } from '@kiwi/replica';
import { freePorts, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { CertificateAuthority } from '../../security/certificate-authority.ts';

type List = Machine<number[], number, number>;
type Options = Partial<ReplicaOptions & { machine: List }>;
const machine: List = { initial: () => [], apply: (items, item) => items.push(item) };
const opened: Pick<Replica<never, never, never>, 'close'>[] = [];
let folder: string;
let ports: number[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'kiwi-replica-'));
  ports = await freePorts(4);
  await foundCluster(member('a'));
});
afterEach(async () => {
  await Promise.all(opened.splice(0).map((replica) => replica.close()));
  rmSync(folder, { recursive: true });
});

function member(id: string) {
  return { id, directory: join(folder, id), address: `127.0.0.1:${ports['abcd'.indexOf(id)]}` };
}
const optionsOf = (id: string) => ({ ...member(id), join: member('a').address, timeoutMs: 90_000 });
async function open(id: string, more: Options = {}) {
  const replica = await openReplica({ ...optionsOf(id), machine, ...more });
  opened.push(replica);
  return replica;
}
const three = (more?: Options) => Promise.all([open('a', more), open('b', more), open('c', more)]);
const code = (name: string) => ({ code: `REPLICA_${name}` });

it('refuses wrong directories and options', async () => {
  await expect(foundCluster(member('a'))).rejects.toThrow('is in a cluster already');
  await expect(open('a', { id: 'b' })).rejects.toThrow('belongs to a, and this is b');
  await expect(open('b', { join: [] })).rejects.toThrow('is in no cluster');
  await expect(open('a', { secrets: '' } as Options)).rejects.toThrow('but not secrets');
  const number = { ...machine, initial: () => 0 as never };
  await expect(open('a', { machine: number })).rejects.toThrow('must return an object');
  const a = await open('a', { machine: { ...machine, check: Number.isInteger } });
  await expect(open('a')).rejects.toMatchObject({ code: 'KIWI_STORAGE_LOCKED' });
  await expect(a.submit(0.5)).rejects.toMatchObject(code('INVALID'));
  await expect(a.submit(1, { requestID: 'x' } as never)).rejects.toThrow('but not requestID');
  await expect(a.leave()).rejects.toMatchObject(code('REFUSED'));
  expect(await a.submit(1)).toBe(1);
});

it('keeps the order of commands while the leader leaves, and tells who leads', async () => {
  const [a, b, c] = await three();
  const leading = new Set<unknown>();
  for (const replica of [a, b, c]) {
    replica.whileLeading((signal) => {
      leading.add(replica);
      signal.addEventListener('abort', () => leading.delete(replica));
    });
  }
  const results: Promise<number>[] = [];
  const writer = setInterval(() => results.push(b.submit(results.length + 1)), 1);
  await a.leave().finally(() => clearInterval(writer));
  const numbers = results.map((_, i) => i + 1);
  expect(await Promise.all(results)).toEqual(numbers);
  expect(await c.read((items) => items)).toEqual(numbers);
  expect(c.members.map(({ id }) => id).sort()).toEqual(['b', 'c']);
  await waitUntil('another leads', () => leading.size === 1 && !leading.has(a));
});

it('gives an emptied founder no vote until the member with the writes is back', async () => {
  const [a, b, c] = await three();
  await c.close();
  await a.submit(7);
  await Promise.all([a.close(), b.close()]);
  rmSync(member('a').directory, { recursive: true });
  await expect(open('a')).rejects.toMatchObject(code('DIRECTORY'));
  const behind = open('c');
  const seed = { join: member('c').address };
  await expect(open('a', { ...seed, signal: AbortSignal.timeout(2500) })).rejects.toThrow('abort');
  for (const replica of await Promise.all([open('a', seed), open('b'), behind])) {
    expect(await replica.read((items) => items)).toEqual([7]);
    expect(replica.members).toHaveLength(3);
  }
});

it('follows a member that moves, and stops one that is removed', async () => {
  const [, b, c] = await three();
  await c.close();
  const moved = await open('c', { address: member('d').address });
  expect(await moved.submit(1)).toBe(1);
  await Promise.all([b.remove('c'), expect(moved.closed).rejects.toMatchObject(code('REMOVED'))]);
  await expect(open('c')).rejects.toMatchObject(code('REMOVED'));
});

it('stops when apply throws, and goes on with a mended machine', async () => {
  const a = await open('a', { machine: { ...machine, apply: () => JSON.parse('') } });
  await expect(a.submit(1)).rejects.toMatchObject(code('UNKNOWN_OUTCOME'));
  await expect(a.closed).rejects.toMatchObject(code('FAILED'));
  expect(await (await open('a')).submit(2)).toBe(2);
});

it('sends a state on disk to a new member, and applies nothing again at a restart', async () => {
  let applied = 0;
  const counter: DiskMachine<number, string, number | undefined> = {
    storage: 'leveldb',
    apply(table) {
      applied++;
      table.set('count', (table.get('count') ?? 0) + 1);
      return table.get('count');
    },
  };
  const openOnDisk = async (id: string) => {
    const replica = await openReplica({
      ...optionsOf(id),
      machine: counter,
      snapshotLogBytes: 999,
    });
    opened.push(replica);
    return replica;
  };
  const text = 'x'.repeat(20_000);
  const a = await openOnDisk('a');
  for (let i = 1; i <= 200; i++) await a.submit(text, { requestId: `${i}` });
  await a.close();
  await openOnDisk('a');
  expect(applied).toBe(200);
  const b = await openOnDisk('b');
  expect(applied).toBeLessThan(400);
  expect(await b.submit(text, { requestId: '1' })).toBe(1);
  expect(await b.read((table) => table.list())).toEqual([['count', 200]]);
});

needs(it, 'openssl')('works over TLS, and admits nobody without the secret', async () => {
  const authority = new CertificateAuthority(folder);
  const { key, certificate } = authority.issue('member');
  const ca = readFileSync(authority.certificate);
  const tls = { key: readFileSync(key), cert: readFileSync(certificate), ca };
  const secret = 'sixteen characters';
  const withPath = { ...tls, ca: authority.certificate };
  await expect(open('a', { tls: withPath })).rejects.toMatchObject(code('INVALID'));
  const [, b] = await three({ tls, secret });
  for (const other of [undefined, `${secret}!`]) {
    await expect(open('d', { tls, secret: other })).rejects.toThrow('it has another secret');
  }
  await expect(open('d', { secret, signal: AbortSignal.timeout(300) })).rejects.toThrow('abort');
  expect(await b.submit(1)).toBe(1);
  expect(b.members).toHaveLength(3);
});
