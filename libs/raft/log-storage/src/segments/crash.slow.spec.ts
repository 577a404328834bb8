import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { KiwiError } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { LogStorage, StoredLog } from '@kiwi/raft-core';
import { inSoak } from '@kiwi/test-needs';
import * as fc from 'fast-check';
import { anyLogHistory, ModelLog } from '../testing/model-log.ts';
import type { LogStep } from '../testing/model-log.ts';
import { SimulatedSegmentDisk } from '../testing/simulated-segment-disk.ts';
import { SegmentLogStorage } from './segment-log-storage.ts';

/** The content of a log as text. */
type Content = string;

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-segments-crash-'));
});
afterEach(async () => {
  await rm(directory, { recursive: true });
});

function storageOn(disk: SimulatedSegmentDisk, name: string): SegmentLogStorage {
  return new SegmentLogStorage({
    directory: join(directory, name),
    disk,
    cacheBytesMax: 0,
    segmentBytesMin: 9 * 1024,
    segmentBytesMax: 10 * 1024,
    spareBytesMax: 20 * 1024,
    wallClock: () => 1,
  });
}

function textOf(stored: StoredLog, entries: ModelLog['entries']): Content {
  const texts = entries.map(
    ({ index, term, kind, data }) => `${index} ${term} ${kind} ${Buffer.from(data).toString()}`,
  );
  const memberships = stored.memberships.map(
    ({ index, data }) => `${index} ${Buffer.from(data).toString()}`,
  );
  return JSON.stringify([{ ...stored, memberships }, texts]);
}

async function contentOf(storage: LogStorage): Promise<Content> {
  const stored = await storage.open();
  const entries = await storage.read(stored.firstIndex, stored.lastIndex, Infinity);
  return textOf(stored, entries);
}

/** The calls, their results, and the content of the log after each call. */
class History {
  readonly model = new ModelLog();
  readonly contents: Content[] = [];
  /** Number of acknowledged calls. */
  acknowledged = 0;

  constructor() {
    this.#note();
  }

  /** Executes the steps, several at a time without waiting. */
  async run(storage: LogStorage, steps: readonly LogStep[]): Promise<void> {
    const waiting: Promise<unknown>[] = [];
    for (const step of steps) {
      if (step.do === 'reopen') {
        await Promise.all(waiting.splice(0));
        continue;
      }
      const { index, term } =
        step.do === 'compact' ? this.model.compact(step.share, step.ahead) : { index: 0, term: 0 };
      const write = step.do === 'compact' ? null : this.model.write(step);
      this.#note();
      const call = this.contents.length - 1;
      const done = write === null ? storage.compact(index, term) : storage.write(write);
      const acknowledge = (): void => {
        // A compaction alone need not be durable, but later writes are durable only together with
        // it.
        if (write !== null) this.acknowledged = Math.max(this.acknowledged, call);
      };
      waiting.push(done.then(acknowledge, () => undefined));
    }
    await Promise.all(waiting);
  }

  #note(): void {
    this.contents.push(textOf(this.model.stored(), this.model.entries));
  }

  /** The content must match the state after some call, and include all acknowledged ones. */
  check(content: Content): void {
    const at = this.contents.lastIndexOf(content);
    if (at >= this.acknowledged) return;
    expect(content).toBe(this.contents.slice(this.acknowledged));
  }
}

const steps = anyLogHistory({ minLength: 10, maxLength: 60 });
const point = fc.double({ min: 0, max: 1, noNaN: true });

/** Number of disk operations that the steps need. */
async function operationsOf(list: readonly LogStep[], name: string): Promise<number> {
  const disk = new SimulatedSegmentDisk();
  const storage = storageOn(disk, name);
  await storage.open();
  await new History().run(storage, list);
  await storage.close();
  return disk.operations;
}

describe('A log in segments', () => {
  let runs = 0;

  it('has every acknowledged write after a power loss at any operation, and continues from there', async () => {
    await fc.assert(
      fc.property(steps, steps, point, fc.nat(), async (before, after, share, seed) => {
        const name = `power-${runs++}`;
        const killAt = 1 + Math.floor(share * (await operationsOf(before, `${name}-whole`)));
        const history = new History();
        const disk = new SimulatedSegmentDisk({ killAt });
        const storage = storageOn(disk, name);
        const isOpen = await storage.open().then(
          () => true,
          () => false,
        );
        if (isOpen) await history.run(storage, before);
        await storage.close();

        const random = new SeededRandom(seed);
        const files = disk.filesAfterPowerLoss(() => random.next());
        const rest = new SimulatedSegmentDisk({ files });
        const again = storageOn(rest, name);
        history.check(await contentOf(again));
        await again.close();

        // Torn or dropped files must not prevent further use.
        const lost = new SimulatedSegmentDisk({ files: rest.files() });
        const resumed = storageOn(lost, name);
        const model = new History();
        const stored = await resumed.open();
        const entries = await resumed.read(stored.firstIndex, stored.lastIndex, Infinity);
        model.model.adopt(stored, entries);
        await model.run(resumed, after);
        await resumed.close();
        const expected = textOf(model.model.stored(), model.model.entries);
        const last = storageOn(new SimulatedSegmentDisk({ files: lost.files() }), name);
        expect(await contentOf(last)).toBe(expected);
        await last.close();
      }),
      { numRuns: Number(process.env['RUNS'] ?? inSoak(25, 10)) },
    );
  });

  it('opens again after any operation that failed, with every acknowledged write on the disk', async () => {
    await fc.assert(
      fc.property(steps, point, fc.nat(), async (list, share, seed) => {
        const name = `failure-${runs++}`;
        const failAt = 1 + Math.floor(share * (await operationsOf(list, `${name}-whole`)));
        const history = new History();
        const disk = new SimulatedSegmentDisk({ failAt });
        const storage = storageOn(disk, name);
        const isOpen = await storage.open().then(
          () => true,
          () => false,
        );
        if (isOpen) await history.run(storage, list);
        await storage.close();

        // The failure happens only once, and possibly not before this point.
        const content = await contentOf(storage).catch((error: KiwiError) => {
          expect(error.code).toBe('KIWI_STORAGE_OPEN_FAILED');
          return contentOf(storage);
        });
        history.check(content);
        // From now on, the content just read must not be lost.
        const random = new SeededRandom(seed);
        const files = disk.filesAfterPowerLoss(() => random.next());
        await storage.close();
        const later = storageOn(new SimulatedSegmentDisk({ files }), name);
        expect(await contentOf(later)).toBe(content);
        await later.close();
      }),
      { numRuns: Number(process.env['RUNS'] ?? inSoak(25, 10)) },
    );
  });

  // Found by the server's own crash test: a used-up segment was overwritten while it still had its
  // old name on the disk.
  it.each([
    ['no name that was changed and all bytes', 0],
    ['all names that were changed and no bytes', 0.99],
  ])(
    'has every acknowledged write after any operation, with %s left after a power loss',
    async (_, luck) => {
      // Segments are filled, released and reused.
      const list = Array.from({ length: 20 }, (_, i): LogStep[] => [
        { do: 'append', count: 25, vote: false },
        ...(i % 5 === 4 ? [{ do: 'compact', share: 0.7, ahead: 0 } as const] : []),
        // Each write is awaited, so that it gets its own frame.
        { do: 'reopen' },
      ]).flat();
      const name = `names-${luck}`;
      const operations = await operationsOf(list, `${name}-whole`);
      expect(operations).toBeGreaterThan(60);
      for (let killAt = 1; killAt <= operations; killAt++) {
        const history = new History();
        const disk = new SimulatedSegmentDisk({ killAt });
        const storage = storageOn(disk, `${name}-${killAt}`);
        const isOpen = await storage.open().then(
          () => true,
          () => false,
        );
        if (isOpen) await history.run(storage, list);
        await storage.close();
        const files = disk.filesAfterPowerLoss(() => luck);
        const again = storageOn(new SimulatedSegmentDisk({ files }), `${name}-${killAt}`);
        history.check(await contentOf(again));
        await again.close();
      }
    },
  );
});
