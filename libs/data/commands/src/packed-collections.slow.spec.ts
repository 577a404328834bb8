import { describe, expect, it } from '@jest/globals';
import { packedLengthOf, packValue } from '@kiwi/datatypes';
import type { HashValue, Latin1Buffer } from '@kiwi/datatypes';
import { MemoryCheckpoint, MemoryRuns, onDisk } from '@kiwi/keyspace/testing';
import * as fc from 'fast-check';
import { dataCommands } from './data-commands.ts';
import { collectionCommands, collectionKeys } from './testing/collection-commands.ts';
import { CommandRunner } from './testing/run.ts';

const contentOf = (runner: CommandRunner) =>
  collectionKeys.map((key) => runner.raw(2, 'dump', key));

/** The model never settles, so its collections stay objects and never lie in the arena. */
function twins(seed: number) {
  const runner = new CommandRunner(dataCommands);
  const model = new CommandRunner(dataCommands);
  model.isWithinEntry = true;
  const next = collectionCommands(seed);
  const run = (steps: number) => {
    for (let step = 0; step < steps; step++) {
      const args = next();
      runner.isWithinEntry = step % 7 < 4;
      const [found, wanted] = [runner, model].map((one) => {
        one.advance(1);
        one.keyspace.expireDue(10);
        const reply = step % 3 === 0 ? one.run(...args) : one.raw(step % 3 === 1 ? 2 : 3, ...args);
        return [args, reply, one.db.changes];
      });
      expect(found).toEqual(wanted);
      expectPackedForm(runner, model, args[1] as string);
      // The gaps that this string leaves start sweeps.
      for (const { db } of [runner, model]) db.put(`gap${step % 2}`, 'x'.repeat(4000 + step));
    }
    runner.keyspace.tidy();
  };
  return { runner, model, run };
}

function expectPackedForm({ db }: CommandRunner, model: CommandRunner, key: string): void {
  const value = model.db.peek(key) as HashValue | string | undefined;
  if (typeof value !== 'object' || packedLengthOf(value) < 0) return;
  if (db.peek(key) === undefined || db.sizes.heapMemoryOf(key) > 0) return;
  const wanted = Buffer.alloc(packedLengthOf(value)) as Latin1Buffer;
  packValue(value, wanted, 0);
  const { bytes, valueStart, capacity } = db.contents.cursor;
  expect(bytes.toString('hex', valueStart, valueStart + capacity)).toBe(wanted.toString('hex'));
}

function loaded(source: MemoryCheckpoint | MemoryRuns, nowMs: number) {
  const runner = new CommandRunner(dataCommands);
  source.loadInto(runner.keyspace);
  runner.nowMs = nowMs;
  return contentOf(runner);
}

const runs = { numRuns: 8, endOnFailure: true };

describe('collections that change in the arena equal objects in replies and packed bytes', () => {
  it('through sweeps and cuts', async () => {
    const property = fc.property(fc.nat(), (seed) => {
      const { runner, model, run } = twins(seed);
      const checkpoint = new MemoryCheckpoint();
      for (let round = 0; round < 8; round++) {
        const atCut = contentOf(model);
        const nowMs = model.nowMs;
        const cut = runner.keyspace.beginCut();
        run(200);
        checkpoint.write(cut);
        expect(loaded(checkpoint, nowMs)).toEqual(atCut);
      }
      runner.run('del', 'gap0', 'gap1', ...collectionKeys);
      expect(runner.db.contents.entries.liveBytes).toBe(0);
    });
    await fc.assert(property, runs);
  });

  it('in a cache of data on disk', async () => {
    const property = fc.property(fc.nat(), fc.constantFrom(0, 2 ** 24), async (seed, budget) => {
      const { runner, model, run } = twins(seed);
      const saved = new MemoryRuns();
      runner.keyspace.diskSettings = onDisk(budget);
      for (let round = 0; round < 4; round++) {
        run(200);
        await saved.save(runner.keyspace);
        expect(loaded(saved, model.nowMs)).toEqual(contentOf(model));
      }
    });
    await fc.assert(property, runs);
  });
});
