import * as fc from 'fast-check';
import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';
import { finish } from '../pages/steps.ts';
import { changeSomeKey } from '../testing/key-history.ts';
import { snapshotOf } from '../testing/memory-checkpoint.ts';
import { MemoryRuns, onDisk } from '../testing/memory-runs.ts';
import { change, operation } from '../testing/random-operations.ts';
import type { RunsCut } from './runs-cut.ts';

const runs = Number(process.env['RUNS'] ?? 20);
const contentOf = (keyspace: Keyspace) => snapshotOf(keyspace, { hasScoreLeaves: false });

/** A keyspace on disk, and one in memory that gets the same changes. */
class Twins {
  readonly plain = new Keyspace(1);
  readonly stored = new Keyspace(2);
  readonly runs = new MemoryRuns();
  #cut: { readonly cut: RunsCut; readonly expected: string } | null = null;

  each(action: (keyspace: Keyspace) => unknown): void {
    expect(action(this.stored)).toEqual(action(this.plain));
  }

  begin(): void {
    if (this.#cut !== null) return;
    const cut = this.stored.beginRunsCut();
    if (cut !== null) this.#cut = { cut, expected: contentOf(this.plain) };
  }

  /** Commits the cut, which must hold the state of its beginning. */
  async end(): Promise<void> {
    if (this.#cut === null) return;
    await this.runs.write(this.#cut.cut);
    const opened = new Keyspace(3);
    this.runs.loadInto(opened);
    expect(contentOf(opened) === this.#cut.expected).toBe(true);
    this.#cut = null;
  }

  abandon(): void {
    if (this.#cut !== null) finish(this.#cut.cut.abandoned());
    this.#cut = null;
  }

  async restart(): Promise<void> {
    await this.end();
    this.begin();
    await this.end();
    if (this.stored.disk !== null) this.runs.loadInto(this.stored);
  }

  /** Compares both, and then sees that deleting every key leaves no record. */
  async finish(): Promise<void> {
    expect(contentOf(this.stored) === contentOf(this.plain)).toBe(true);
    await this.restart();
    for (const db of this.stored.databases) for (const key of [...db.keys()]) db.delete(key);
    this.stored.expireDue(Infinity);
    this.stored.settle();
    expect(this.stored.contentBytes).toBe(0);
    // The records of indexed values go with the next cut.
    if (this.stored.disk !== null) await this.runs.save(this.stored);
    const records = this.stored.disk?.records;
    const left: string[] = [];
    for (const name of records?.sectionNames() ?? []) {
      records?.section(name).scan(-Infinity, '', ({ place }) => left.push(`${name} ${place}`) > 0);
    }
    expect(left).toEqual([]);
  }
}

describe('a keyspace on disk', () => {
  const budget = fc.constantFrom(0, 0, 700_000, 1e9);

  it('holds the same values as one in memory, and so does each of its checkpoints', async () => {
    const steps = fc.array(operation, { maxLength: 50, size: 'max' });
    await fc.assert(
      fc.property(budget, fc.nat(10), steps, async (bytes, movedAt, steps) => {
        const twins = new Twins();
        for (const [i, step] of steps.entries()) {
          if (i === movedAt) twins.stored.diskSettings = onDisk(bytes);
          twins.each((keyspace) => change(keyspace, step, i));
          if (i % 3 !== 0) twins.each((keyspace) => keyspace.settle());
          if (step.name === 'begin' || step.name === 'draw') twins.begin();
          else if (step.name === 'end') await twins.end();
          else if (step.name === 'abandon') twins.abandon();
          else if (step.name === 'mark') await twins.restart();
        }
        await twins.finish();
      }),
      { numRuns: runs },
    );
  });

  it('holds the same values while its keys move to disk', async () => {
    const steps = fc.array(operation, { maxLength: 40, size: 'max' });
    await fc.assert(
      fc.property(fc.nat(25), steps, async (movedAt, steps) => {
        const twins = new Twins();
        twins.each((keyspace) => playRound(keyspace, new SeededRandom(movedAt), 1));
        for (const [i, step] of steps.entries()) {
          if (i === movedAt) twins.stored.diskSettings = { ...onDisk(0), movedPerStep: 1 };
          twins.each((keyspace) => change(keyspace, step, i));
          if (i % 3 !== 0) twins.each((keyspace) => keyspace.settle());
        }
        twins.each((keyspace) => playRound(keyspace, new SeededRandom(movedAt), 9));
        await twins.finish();
      }),
      { numRuns: Math.ceil(runs / 2) },
    );
  });

  it('lists, draws and expires the same keys in the same order', async () => {
    await fc.assert(
      fc.property(budget, fc.nat(), async (bytes, seed) => {
        const twins = new Twins();
        twins.stored.diskSettings = onDisk(bytes);
        for (let round = 1; round <= 12; round++) {
          twins.each((keyspace) => playRound(keyspace, new SeededRandom(seed + round), round));
          if (round % 4 === 1) twins.begin();
          else if (round % 4 === 2) await twins.end();
          else if (round === 8) await twins.restart();
        }
        await twins.finish();
      }),
      { numRuns: Math.ceil(runs / 4) },
    );
  });
});

/** Returns everything that commands would see. */
function playRound(keyspace: Keyspace, seeded: SeededRandom, round: number): unknown[] {
  const db = keyspace.databases[0] as Database;
  const random = () => seeded.next();
  const seen: unknown[] = [];
  keyspace.listenToKeyEvents({ keyEvent: (_, event, __, key) => seen.push(`${event} ${key}`) });
  for (let entry = 0; entry < 10; entry++) {
    for (let i = 0; i < 60; i++) changeSomeKey(db, random, 2500);
    if (entry % 3 === 0)
      seen.push(db.scan(seeded.below(2 ** 30) * 2 ** 16, 5), db.randomKey(random));
    keyspace.clock.nowMs = keyspace.clock.appliedMs = round ** 3 * 1.5;
    seen.push(keyspace.expireDue(25), db.size, db.expiring);
    seen.push((keyspace.nextDeadline() ?? Infinity) <= keyspace.clock.appliedMs);
    keyspace.settle();
  }
  keyspace.listenToKeyEvents(null);
  return seen;
}
