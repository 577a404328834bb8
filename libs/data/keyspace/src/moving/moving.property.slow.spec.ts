import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { onDisk } from '../testing/memory-runs.ts';
import { everySlot, MovingMember } from '../testing/moving-member.ts';
import { changeRange, rangeChanges } from '../testing/range-changes.ts';
import type { RangeChange } from '../testing/range-changes.ts';
import { dropSlots } from './drop-slots.ts';
import { slotPieces } from './slot-pieces.ts';
import { stagePiece } from './stage-piece.ts';

const seeds = Array.from({ length: Number(process.env['RUNS'] ?? 4) }, (_, i) => i + 1);
const budgets = [null, 0, 1 << 20];

/** The changes of one type share their keys, so that values get a history. */
const families = [
  /String/,
  /^string/,
  /Slot/,
  /Items/,
  /[fF]ield/,
  /Elements/,
  /Members/,
  /Scores|Range/,
  /./,
];

function fill({ keyspace }: MovingMember, random: SeededRandom): void {
  const oneOf = <T>(items: readonly T[]) => items[random.below(items.length)] as T;
  for (let i = 1; i <= 150; i++) {
    const name: RangeChange['name'] = oneOf(rangeChanges);
    const family = families.findIndex((pattern) => pattern.test(name));
    const key = oneOf([`k${family}`, `k${family}`, `{t}${family}`.padEnd(300, '.')]);
    const db = keyspace.databases[Number(random.below(6) === 0)];
    if (db === undefined) continue;
    keyspace.clock.nowMs = keyspace.clock.appliedMs = i;
    changeRange(db, { name, key, from: random.below(1500), count: oneOf([1, 3, 600, 1500]) }, i);
    if (i % 10 === 0) db.setDeadline(key, i + oneOf([5, 1000]));
    keyspace.settle();
  }
}

describe('slots that move', () => {
  it.each(seeds)('arrive whole and leave alike, across checkpoints (seed %i)', async (seed) => {
    const random = new SeededRandom(seed);
    const source = new MovingMember(budgets[seed % budgets.length]);
    const targets = budgets.map((budget) => new MovingMember(budget));
    fill(source, random);
    const content = source.content().join('\n');
    let pieces = 0;
    for (const piece of slotPieces(
      source.keyspace,
      everySlot,
      seed % 2 === 0 ? 20_000 : undefined,
    )) {
      // The source goes on with other work, and in the end moves its data to disk.
      if (++pieces === 8 && seed % 6 === 0) source.keyspace.diskSettings = onDisk(0);
      source.keyspace.tidy();
      if (random.below(pieces) < 2) await source.save();
      for (const target of targets) {
        stagePiece(target.keyspace, piece);
        if (random.below(2) === 0) target.keyspace.settle();
        if (random.below(pieces) < 3)
          await (random.below(3) === 0 ? target.save() : target.restart());
      }
    }
    for (const target of targets) {
      expect(target.content().join('\n') === content).toBe(true);
      await target.restart();
      expect(target.content().join('\n') === content).toBe(true);
      expect(target.db.expiring).toBe(source.db.expiring);
    }
    for (let isDone = false; !isDone;) {
      isDone = dropSlots(source.keyspace, everySlot);
      for (const target of targets) {
        expect(dropSlots(target.keyspace, everySlot)).toBe(isDone);
        await target.restart();
        expect(target.db.size).toBe(source.db.size);
      }
    }
    for (const target of targets) expect(target.content()).toEqual([]);
  });
});
