import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { CheckpointStorage, defaultLimits, nodeFileSystem } from './index.ts';
import type { CheckpointLimits, CheckpointStorageOptions, FileSystem, OpenPages } from './index.ts';
import { agedDisk } from './testing/aged-disk.ts';
import { send, writeCheckpoint } from './testing/checkpoint-content.ts';
import { SimulatedDisk } from './testing/simulated-disk.ts';

const small = { segmentBytesMax: 100, blockBytes: 1000, readBytes: 1000 };
const firstSegment = '/c/segment-000000000001.seg';

const open = (
  fileSystem: FileSystem,
  limits: Partial<CheckpointLimits> = {},
  options: Partial<CheckpointStorageOptions> = {},
) =>
  CheckpointStorage.open({
    directory: '/c',
    release: '1',
    fileSystem,
    limits: { ...small, ...limits },
    ...options,
  });

function textOf(view: OpenPages, page: string, offset = 0, bytes = view.lengthOf(page)): string {
  const target = Buffer.alloc(bytes);
  view.readSync(page, offset, target);
  return target.toString('latin1');
}

const contentOf = (view: OpenPages) =>
  Object.fromEntries(Array.from(view.names(), (page) => [page, textOf(view, page)]));

/** Pages that each fill a segment. */
const filling = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`p${i}`, `${i}`.padEnd(100, '.')]));

/** Counts the open descriptors, refuses more than `limit`, and can delay reads. */
function counting(inner: FileSystem, limit = Infinity) {
  const counts = { open: 0, most: 0, opened: 0, reads: 0, gate: Promise.resolve() };
  const fileSystem = Object.assign(withoutOpenSync(inner), {
    openSync: (path: string) => {
      if (counts.open >= limit) throw Object.assign(new Error('too many'), { code: 'EMFILE' });
      const file = (inner as Required<FileSystem>).openSync(path);
      counts.most = Math.max(counts.most, ++counts.open);
      counts.opened++;
      let isOpen = true;
      return {
        readSync: (target: Uint8Array, at: number) => (counts.reads++, file.readSync(target, at)),
        read: async (target: Uint8Array, at: number) => {
          await counts.gate;
          expect(isOpen).toBe(true);
          return file.read(target, at);
        },
        closeSync: () => {
          isOpen = false;
          counts.open--;
          file.closeSync();
        },
      };
    },
  });
  return { fileSystem, counts };
}

function withoutOpenSync(inner: FileSystem): FileSystem {
  return {
    createDirectory: (path) => inner.createDirectory(path),
    list: (path) => inner.list(path),
    size: (path) => inner.size(path),
    create: (path) => inner.create(path),
    open: (path) => inner.open(path),
    rename: (from, to) => inner.rename(from, to),
    remove: (path) => inner.remove(path),
    syncDirectory: (path) => inner.syncDirectory(path),
  };
}

describe('Open pages', () => {
  it('give ranges and whole pages of real files', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'kiwi-pages-'));
    const storage = await open(nodeFileSystem, { openFilesMax: 2 }, { directory });
    try {
      await writeCheckpoint(storage, 'm', { ...filling(4), é: '0123456789', empty: '' });
      const view = storage.openPages();
      expect(contentOf(view)).toEqual({ ...filling(4), é: '0123456789', empty: '' });
      expect(textOf(view, 'é', 7, 3)).toBe('789');
      const target = Buffer.from('-----');
      await view.read('é', 2, target.subarray(1, 4));
      await view.read('empty', 0, target.subarray(0, 0));
      expect(target.toString()).toBe('-234-');
      expect(Buffer.from(await view.readPage('é')).toString()).toBe('0123456789');
    } finally {
      await storage.close();
      await rm(directory, { recursive: true });
    }
  });

  it('keep their content in any history, and leave no file behind', async () => {
    const keys = ['a', 'b', 'c', 'd', 'e'];
    const changes = fc.dictionary(
      fc.constantFrom(...keys),
      fc.option(fc.string({ maxLength: 90, size: 'max' }), { freq: 3 }),
    );
    const kinds = fc.constantFrom('write', 'write', 'write', 'fail', 'receive');
    const steps = fc.array(fc.tuple(kinds, changes, fc.boolean(), fc.nat(8)), { minLength: 8 });
    await fc.assert(
      fc.property(steps, fc.nat(), async (history, ageSeed) => {
        const disk = await agedDisk(ageSeed);
        let fails = false;
        const storage = await open(
          disk.process(({ kind }) =>
            fails && kind === 'rename' ? { kind: 'fail', code: 'EIO' } : null,
          ),
          { openFilesMax: 3 },
        );
        const views: [OpenPages, object][] = [[storage.openPages(), {}]];
        let content: Record<string, string | null> = {};
        const live = () =>
          Object.fromEntries(Object.entries(content).filter(([, v]) => v !== null));
        for (const [kind, change, opens, released] of history) {
          fails = kind === 'fail';
          if (kind === 'receive') {
            const peer = await open(new SimulatedDisk().process());
            await writeCheckpoint(peer, 'peer', change);
            const received = await send(peer, storage);
            content = change;
            views.push([received.openPages(), live()]);
            await received.commit();
          } else if (fails) await expect(writeCheckpoint(storage, 'm', change)).rejects.toThrow();
          else {
            await writeCheckpoint(storage, 'm', change);
            content = { ...content, ...change };
          }
          if (opens) views.push([storage.openPages(), live()]);
          await views.splice(released, 1)[0]?.[0].release();
          for (const [view, expected] of views) {
            expect(contentOf(view)).toEqual(expected);
            expect(keys.filter((key) => view.has(key))).toEqual(Object.keys(expected).sort());
          }
        }
        for (const [view] of views) await view.release();
        const reopened = await open(new SimulatedDisk(disk.files()).process());
        if (reopened.current !== null) expect(storage.bytesOnDisk).toBe(reopened.bytesOnDisk);
      }),
      { numRuns: 60 },
    );
  });

  it('show one whole checkpoint if they open in the middle of a large commit', async () => {
    const views: OpenPages[] = [];
    let onTurn = (): unknown => null;
    const clock = { atEndOfTurn: (task: () => void) => (onTurn(), queueMicrotask(task)) };
    const storage = await open(new SimulatedDisk().process(), defaultLimits, { clock });
    const all = (text: string) =>
      Object.fromEntries(Array.from({ length: 5000 }, (_, i) => [`p${i}`, text]));
    await writeCheckpoint(storage, 'm', all('old'));
    onTurn = () => views.push(storage.openPages());
    await writeCheckpoint(storage, 'm', all('new'));
    expect(views.length).toBeGreaterThan(1);
    for (const view of views) expect(contentOf(view)).toEqual(all('old'));
  });

  it('name the file and the page in each error', async () => {
    const disk = new SimulatedDisk();
    let fails = false;
    const storage = await open(disk.process(() => (fails ? { kind: 'fail', code: 'EIO' } : null)));
    await writeCheckpoint(storage, 'm', { a: '0123456789' });
    const view = storage.openPages();
    const expectError = async (page: string, offset: number, code: string, path = firstSegment) => {
      const target = Buffer.alloc(4);
      const reads = [
        async () => view.readSync(page, offset, target),
        () => view.read(page, offset, target),
      ];
      for (const read of reads) {
        const error: unknown = await read().catch((thrown: unknown) => thrown);
        expect(error).toMatchObject({ code, details: { path, page } });
        expect(String(error)).toContain(`"${page}"`);
        expect(String(error)).toContain(path);
        const isDamage = /CORRUPT|READ_FAILED/.test(code);
        expect(storage.pagesDamagedBy(error)).toEqual(isDamage ? ['a'] : []);
      }
    };
    await expectError('b', 0, 'KIWI_CHECKPOINT_RANGE', '/c');
    for (const offset of [7, -1, 0.5, NaN]) await expectError('a', offset, 'KIWI_CHECKPOINT_RANGE');
    fails = true;
    await expectError('a', 0, 'KIWI_STORAGE_READ_FAILED');
    fails = false;
    const bytes = Buffer.from(disk.files().get(firstSegment) ?? []);
    disk.damage(firstSegment, bytes.fill('!', bytes.length - 1));
    expect(textOf(view, 'a')).toBe('012345678!');
    await expect(view.readPage('a')).rejects.toThrow('page "a" at offset');
    disk.damage(firstSegment, bytes.subarray(0, -1));
    await expectError('a', 6, 'KIWI_CHECKPOINT_CORRUPT');
    await view.release();
    await expectError('a', 0, 'KIWI_STORAGE_NOT_OPEN', '/c');
  });

  it('report a missing file as damage', async () => {
    const disk = new SimulatedDisk();
    const storage = await open(disk.process());
    await writeCheckpoint(storage, 'm', { a: 'x' });
    disk.damage(firstSegment, null);
    expect(() => textOf(storage.openPages(), 'a')).toThrow('is damaged: it is missing');
  });

  it('share a bounded number of descriptors, however many reads are in flight', async () => {
    const { fileSystem, counts } = counting(new SimulatedDisk().process());
    const storage = await open(fileSystem, { openFilesMax: 8 });
    await writeCheckpoint(storage, 'm', filling(100));
    const one = storage.openPages();
    const other = storage.openPages();
    for (const view of [one, other, one]) textOf(view, 'p0');
    expect(counts).toMatchObject({ opened: 1, reads: 3 });
    const reads = Array.from(one.names(), async (page) =>
      Buffer.from(await one.readPage(page)).toString(),
    );
    expect(contentOf(other)).toEqual(filling(100));
    expect(await Promise.all(reads)).toEqual(Object.values(filling(100)));
    expect(counts.most).toBe(8);
    await storage.close();
    expect(counts.open).toBe(0);
    expect(() => textOf(one, 'p0')).toThrow('was released');
    expect(() => storage.openPages()).toThrow('are closed');
  });

  it('give up descriptors when the process has no more', async () => {
    const storage = await open(counting(new SimulatedDisk().process(), 2).fileSystem);
    await writeCheckpoint(storage, 'm', filling(10));
    expect(contentOf(storage.openPages())).toEqual(filling(10));
  });

  it('wait for a read in flight before they close and remove its file', async () => {
    const disk = new SimulatedDisk();
    const { fileSystem, counts } = counting(disk.process());
    const storage = await open(fileSystem);
    await writeCheckpoint(storage, 'm', { a: 'old' });
    const view = storage.openPages();
    let proceed = (): void => undefined;
    counts.gate = new Promise((resolve) => (proceed = resolve));
    const read = view.readPage('a');
    const released = view.release();
    await writeCheckpoint(storage, 'm', { a: 'new' });
    expect([disk.has(firstSegment), counts.open]).toEqual([true, 1]);
    proceed();
    await released;
    expect([disk.has(firstSegment), counts.open]).toEqual([false, 0]);
    expect(Buffer.from(await read).toString()).toBe('old');
  });

  it('fail after the received checkpoint that they show is aborted', async () => {
    const peer = await open(new SimulatedDisk().process());
    await writeCheckpoint(peer, 'm', { a: 'x' });
    const received = await send(peer, await open(new SimulatedDisk().process()));
    const view = received.openPages();
    expect(textOf(view, 'a')).toBe('x');
    await received.abort();
    expect(() => textOf(view, 'a')).toThrow('it is missing');
    expect(() => received.openPages()).toThrow('committed or aborted');
  });

  it('need openSync only for synchronous reads', async () => {
    const storage = await open(withoutOpenSync(new SimulatedDisk().process()));
    await writeCheckpoint(storage, 'm', { a: 'x' });
    const view = storage.openPages();
    expect(Buffer.from(await view.readPage('a')).toString()).toBe('x');
    expect(() => textOf(view, 'a')).toThrow('the file system has no openSync');
  });
});

describe('a large page', () => {
  it('begins at a block of the disk, also after a transfer', async () => {
    const content = { small: 'x', large: 'y'.repeat(200_000), last: 'z'.repeat(150_000) };
    const limits = { segmentBytesMax: 1 << 20 };
    const positions: number[] = [];
    const inner = new SimulatedDisk().process() as Required<FileSystem>;
    const fileSystem = Object.assign(withoutOpenSync(inner), {
      openSync: (path: string) => {
        const file = inner.openSync(path);
        const readSync = (target: Uint8Array, at: number) => (
          positions.push(at % 4096),
          file.readSync(target, at)
        );
        return { readSync, read: file.read.bind(file), closeSync: () => file.closeSync() };
      },
    });
    const sender = await open(new SimulatedDisk().process(), limits);
    const receiver = await open(fileSystem, limits);
    await writeCheckpoint(sender, 'meta', content);
    await (await send(sender, receiver)).commit();
    expect(contentOf(receiver.openPages())).toEqual(content);
    expect(positions.slice(1)).toEqual([0, 0]);
  });
});
