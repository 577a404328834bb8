import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { CheckpointStorage, defaultLimits } from '../index.ts';
import type { CheckpointLimits, FileSystem } from '../index.ts';
import { agedDisk } from '../testing/aged-disk.ts';
import { contentOf, pagesOf, send } from '../testing/checkpoint-content.ts';
import { SimulatedDisk } from '../testing/simulated-disk.ts';
import { chooseRewriting } from './rewriting.ts';
import { Segment } from './segment.ts';

const limits = { segmentBytesMin: 200, segmentBytesMax: 1000, blockBytes: 128, readBytes: 128 };

const open = (fileSystem: FileSystem, more: Partial<CheckpointLimits> = {}) =>
  CheckpointStorage.open({
    directory: '/c',
    release: '1',
    fileSystem,
    limits: { ...limits, ...more },
  });

/** The letter of a key names its lifetime, and the number after the dot its size. */
const lifetimeOf = (key: string) => key.charAt(0);

async function write(storage: CheckpointStorage, keys: readonly string[], filling = 'x') {
  const writer = await storage.begin();
  for (const [i, key] of keys.entries()) {
    if (lifetimeOf(key) !== lifetimeOf(keys[i - 1] ?? '')) writer.separate();
    await writer.put(key, Buffer.alloc(Number(key.split('.')[1]), filling));
  }
  writer.separate();
  await writer.commit(Buffer.from(filling), Buffer.from('h'));
}

/** The lifetimes of the pages in each segment. */
const segmentsOf = (disk: SimulatedDisk) =>
  [...disk.files()]
    .filter(([path]) => path.endsWith('.seg'))
    .map(([, bytes]) =>
      Buffer.from(bytes)
        .toString('latin1')
        .match(/[a-e](?=\d\.\d)/g)
        ?.join(''),
    );

const keys = ['a1.150', 'a2.150', 'b1.10', 'c1.200', 'c2.10', 'd1.300', 'e1.10'];

describe('Separated pages', () => {
  it('begin a new file, unless the present one is empty or small', async () => {
    const disk = new SimulatedDisk();
    await write(await open(disk.process()), keys);
    expect(segmentsOf(disk)).toEqual(['aa', 'bcc', 'd', 'e']);
  });

  it('stay separated at a peer that knows their lifetimes', async () => {
    const sender = await open(new SimulatedDisk().process());
    const disk = new SimulatedDisk();
    await write(sender, keys);
    const peer = await open(disk.process());
    await (await send(sender, peer, { lifetimeOf })).commit();
    expect(segmentsOf(disk)).toEqual(['aa', 'bcc', 'd', 'e']);
    expect(await contentOf(peer)).toEqual(await contentOf(sender));
  });

  it('are all there or all absent after a crash at any operation', async () => {
    for (let killAt = 1, isCommitted = false; !isCommitted; killAt++) {
      const disk = new SimulatedDisk();
      let steps = -Infinity;
      const storage = await open(
        disk.process(() => (++steps === killAt ? { kind: 'kill' } : null)),
      );
      await write(storage, keys, 'o');
      steps = 0;
      isCommitted = await write(storage, keys, 'n').then(
        () => true,
        () => false,
      );
      for (const loss of ['nothing', 'everything', { seed: killAt }] as const) {
        const content = await contentOf(await open(disk.afterPowerLoss(loss).process()));
        expect(Object.values(content?.pages ?? {}).join('')).toBe(content?.meta.repeat(830));
        if (isCommitted) expect(content?.meta).toBe('n');
      }
    }
  });

  it('can be read with two buffers', async () => {
    const storage = await open(new SimulatedDisk().process());
    await write(
      storage,
      Array.from({ length: 30 }, (_, i) => `a${i}.100`),
    );
    const buffers = new Set<ArrayBufferLike>();
    for await (const batch of storage.pages({ reusesMemory: true })) {
      for (const { data } of batch) buffers.add(data.buffer);
    }
    expect(buffers.size).toBe(2);
    expect(await pagesOf(storage.pages({ reusesMemory: true }))).toEqual(
      await pagesOf(storage.pages()),
    );
  });
});

describe('Rewriting', () => {
  it.each([
    [200, 256],
    [4000, 256],
    [50_000, 1],
  ])('leaves %i intact segments of %i MiB alone', (count, mebibytes) => {
    const segments = Array.from({ length: count }, (_, number) => {
      const segment = new Segment(number);
      segment.add('page', 22, { crc: 0, keyBytes: 4, dataBytes: mebibytes * 2 ** 20 });
      segment.bytes = 22 + segment.liveBytes;
      return segment;
    });
    expect(chooseRewriting(segments, defaultLimits, 1, Infinity)).toEqual([]);
  });

  it('comes to an end without changes, for any history, limit and budget', async () => {
    const key = fc
      .tuple(fc.constantFrom(...'abcde'), fc.nat(3), fc.constantFrom(1, 30, 60, 150, 400, 1200))
      .map(([lifetime, number, bytes]) => `${lifetime}${number}.${bytes}`);
    const histories = fc.array(fc.array(key, { maxLength: 4 }), { maxLength: 40, size: 'max' });
    const budgets = fc.constantFrom(1, 100, 500, Infinity);
    await fc.assert(
      fc.property(
        histories,
        fc.integer({ min: 1, max: 6 }),
        budgets,
        fc.nat(),
        async (history, segmentsMax, budget, ageSeed) => {
          const disk = await agedDisk(ageSeed);
          const storage = await open(disk.process(), { segmentsMax });
          for (const changes of history) await write(storage, changes);
          for (let round = 0; storage.pagesToRewrite(budget).length > 0; round++) {
            expect(round).toBeLessThan(100);
            await write(storage, storage.pagesToRewrite(budget));
          }
          const small = [...disk.files()].filter(
            ([path, { length }]) => path.endsWith('.seg') && length < 100,
          );
          if (budget >= 500) expect(small.length).toBeLessThan(Math.max(2, segmentsMax));
        },
      ),
      { numRuns: 60 },
    );
  });
});
