import { describe, expect, it } from '@jest/globals';
import { StorageError } from '@kiwi/kernel';
import { ManualClock } from '@kiwi/kernel/testing';
import { CheckpointStorage } from '../index.ts';
import { send, writeCheckpoint } from '../testing/checkpoint-content.ts';
import { SimulatedDisk } from '../testing/simulated-disk.ts';
import type { DiskFault, DiskOperation } from '../testing/simulated-disk.ts';

const firstSegment = '/c/segment-000000000001.seg';
const idleMs = 60_000;
/** With its frame and a key of two letters, a page has 10,000 bytes and fills a segment. */
const page = 'x'.repeat(9988);
const tenPages = Object.fromEntries(Array.from({ length: 10 }, (_, i) => [`p${i}`, page]));

async function scanning(pages: Record<string, string>, readBytes = 5000) {
  const disk = new SimulatedDisk();
  const faults: { of: (operation: DiskOperation) => DiskFault | null } = { of: () => null };
  const storage = await CheckpointStorage.open({
    directory: '/c',
    release: '1',
    fileSystem: disk.process((operation) => faults.of(operation)),
    limits: { segmentBytesMax: 10_000, blockBytes: 10_000, readBytes },
  });
  await writeCheckpoint(storage, 'm', pages);
  const clock = new ManualClock();
  const errors: StorageError[] = [];
  const verifier = storage.verify({
    bytesPerSecond: 10_000,
    idleMs,
    clock: { schedule: (ms, task) => clock.schedule(ms, task), wallClock: () => clock.now() },
    onDamage: (error) => errors.push(error),
  });
  const pass = () => {
    const { passes } = verifier.progress;
    return clock.until(() => verifier.progress.passes > passes, 3 * idleMs);
  };
  return { disk, faults, storage, clock, errors, verifier, pass };
}

describe('The background scan', () => {
  it('reads at its rate, idles, and begins again', async () => {
    const { clock, verifier, errors, pass } = await scanning(tenPages);
    await clock.advance(5000);
    expect(verifier.progress).toMatchObject({
      bytesVerified: 50_000,
      passShare: 0.5,
      lastPassAtMs: null,
    });
    await pass();
    expect(verifier.progress).toMatchObject({ bytesVerified: 100_000, lastPassAtMs: 10_000 });
    await pass();
    expect(verifier.progress).toMatchObject({ passes: 2, lastPassAtMs: idleMs + 20_000 });
    expect(errors).toEqual([]);
  });

  it('finds any changed byte of a segment, in small pages and in those of several reads', async () => {
    const pages = { a: '1', b: '', c: 'c'.repeat(70), d: '4' };
    const { disk, storage, errors, pass } = await scanning(pages, 32);
    const intact = Buffer.from(disk.files().get(firstSegment) ?? []);
    for (const [offset, byte] of intact.entries()) {
      disk.damage(firstSegment, Buffer.from(intact).fill(byte ^ 1, offset, offset + 1));
      await pass();
      expect(errors.splice(0).map((error) => storage.pagesDamagedBy(error))).toEqual([
        Object.keys(pages),
      ]);
    }
    disk.damage(firstSegment, intact);
    await pass();
    expect(errors).toEqual([]);
  });

  it('reports each bad file, continues after it, and is quiet after the repair', async () => {
    const { disk, storage, verifier, errors, pass } = await scanning(tenPages);
    disk.flipBit('segment', 1);
    await pass();
    expect(verifier.progress).toMatchObject({ bytesVerified: 90_000, damageReports: 1 });
    const [key = ''] = storage.pagesDamagedBy(errors.pop());
    await writeCheckpoint(storage, 'm', { [key]: page });
    await pass();
    expect(errors).toEqual([]);

    const [missing = '', short = '', failing] = [...disk.files().keys()].filter((path) =>
      path.endsWith('.seg'),
    );
    disk.damage(missing, null);
    disk.damage(short, disk.files().get(short)?.subarray(0, -1) ?? null);
    const end = disk.failReads((path) => path === failing);
    await pass();
    expect(errors.splice(0).map(({ details }) => details.path)).toEqual([missing, short, failing]);
    end();
    await pass();
    expect(errors.length).toBe(2);
  });

  it('does not count a pass that could not read a file for another reason', async () => {
    const { faults, clock, verifier, errors } = await scanning(tenPages);
    faults.of = ({ path }) => (path === firstSegment ? { kind: 'fail', code: 'ENOSPC' } : null);
    await clock.advance(idleMs);
    expect(verifier.progress).toMatchObject({ bytesVerified: 90_000, passes: 0 });
    expect(errors).toEqual([]);
  });

  it('keeps its place while checkpoints follow each other, and holds no old file', async () => {
    const { disk, storage, clock, verifier, errors } = await scanning(tenPages);
    await clock.advance(500);
    for (let i = 0; i < 16; i++) {
      await writeCheckpoint(storage, 'm', { p0: page, p9: page });
      expect(disk.files().size).toBe(11);
      await clock.advance(600);
    }
    expect(verifier.progress).toMatchObject({ bytesVerified: 80_000, passes: 1 });
    expect(errors).toEqual([]);
  });

  it('begins again with a received checkpoint', async () => {
    const { storage, clock, verifier, pass } = await scanning(tenPages);
    const peer = await scanning(tenPages);
    await clock.advance(3000);
    await (await send(peer.storage, storage)).commit();
    await pass();
    expect(verifier.progress.bytesVerified).toBe(130_000);
  });

  it('ends with the storage, and refuses a rate that is none', async () => {
    const { storage, clock } = await scanning(tenPages);
    for (const bytesPerSecond of [0, -1, NaN]) {
      expect(() => storage.verify({ bytesPerSecond, onDamage: () => undefined })).toThrow(
        RangeError,
      );
    }
    await clock.advance(700);
    await storage.close();
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('Known damage', () => {
  const failing =
    (times: number) =>
    (operation: DiskOperation): DiskFault | null =>
      operation.kind === 'read' && times-- > 0 ? { kind: 'fail', code: 'EIO' } : null;

  it('is not a read that succeeds the second time', async () => {
    const { storage, faults } = await scanning(tenPages);
    faults.of = failing(1);
    storage.openPages().readSync('p0', 0, Buffer.alloc(10));
    expect(storage.damage.first).toBeNull();
  });

  it('is a read that fails twice, until the disk gives the page again', async () => {
    const { storage, faults } = await scanning(tenPages);
    const found: StorageError[] = [];
    storage.damage.onFound = (error) => found.push(error);
    faults.of = failing(Infinity);
    expect(() => storage.openPages().readSync('p0', 0, Buffer.alloc(10))).toThrow('EIO');
    await storage.damage.readAgain();
    expect(found).toEqual([storage.damage.first]);
    faults.of = () => null;
    await storage.damage.readAgain();
    expect(storage.damage.first).toBeNull();
  });

  it("is a wrong checksum of the caller's, until the page is written again", async () => {
    const { storage } = await scanning(tenPages);
    storage.openPages().damaged('p0', new StorageError('KIWI_CHECKPOINT_CORRUPT', 'Wrong.'));
    await storage.damage.readAgain();
    expect(storage.damage.first?.message).toBe(`Wrong. It is in ${firstSegment}.`);
    await writeCheckpoint(storage, 'n', { p0: 'new' });
    expect(storage.damage.first).toBeNull();
  });
});
