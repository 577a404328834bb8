import * as fc from 'fast-check';
import { describe, expect, it } from '@jest/globals';
import { Keyspace } from '../keyspace.ts';
import { finish } from '../pages/steps.ts';
import { drawPage, drawRest, MemoryCheckpoint, snapshotOf } from '../testing/memory-checkpoint.ts';
import { change, operation, smallOperation } from '../testing/random-operations.ts';
import type { Operation } from '../testing/random-operations.ts';
import type { KeyspaceCut } from './keyspace-cut.ts';

/** A keyspace, its checkpoint, and the expected content of the checkpoint. */
class Subject {
  readonly keyspace = new Keyspace();
  readonly checkpoint = new MemoryCheckpoint();
  #cut: KeyspaceCut | null = null;
  #drawn: [string, Uint8Array][] = [];
  #expected = '';
  /** Marked pages that the next cut has to replace or drop, with their contents. */
  #marked = new Map<string, Uint8Array | undefined>();
  /** Those that the current cut has to replace or drop. */
  #due = new Map<string, Uint8Array | undefined>();

  run(steps: readonly Operation[], first = 0): void {
    steps.forEach((step, i) => {
      change(this.keyspace, step, first + i);
      if (i % 3 !== 0) this.keyspace.settle();
      if (step.name === 'begin' && this.#cut === null) this.begin();
      else if (step.name === 'draw') this.draw();
      else if (step.name === 'end') this.end();
      else if (step.name === 'abandon') this.abandon();
      // Pages are marked only between two cuts, when their references match the checkpoint.
      else if (step.name === 'mark' && this.#cut === null) this.mark(step.page);
    });
  }

  begin(): void {
    this.#expected = snapshotOf(this.keyspace);
    this.#cut = this.keyspace.beginCut();
    this.#drawn = [];
    this.#due = this.#marked;
    this.#marked = new Map();
  }

  draw(): void {
    const page = this.#cut === null ? null : drawPage(this.#cut);
    if (page !== null) this.#drawn.push(page);
  }

  end(): void {
    if (this.#cut === null) return;
    this.checkpoint.commit(this.#cut, [...this.#drawn, ...drawRest(this.#cut)]);
    this.#cut = null;
    const loaded = new Keyspace(12345);
    this.checkpoint.loadInto(loaded);
    expect(snapshotOf(loaded) === this.#expected).toBe(true);
    const { pages } = this.checkpoint;
    const stale = [...this.#due].filter(
      ([name, data]) => pages.get(name) === data && pages.has(name),
    );
    expect(stale.map(([name]) => name)).toEqual([]);
  }

  abandon(): void {
    if (this.#cut === null) return;
    finish(this.#cut.abandoned());
    this.#cut = null;
    for (const [name, data] of this.#due) this.#marked.set(name, data);
  }

  mark(page: number): void {
    const names = [...this.checkpoint.pages.keys()];
    const name = names[page % Math.max(1, names.length)] ?? 'c7.0.0';
    this.keyspace.markDirty(name);
    this.#marked.set(name, this.checkpoint.pages.get(name));
  }

  /** Writes all changes. */
  save(): void {
    this.end();
    this.begin();
    this.end();
  }

  /** A new subject that starts from the checkpoint. */
  restarted(): Subject {
    const subject = new Subject();
    this.checkpoint.loadInto(subject.keyspace);
    subject.checkpoint.copyFrom(this.checkpoint);
    return subject;
  }
}

describe('KeyspaceCut', () => {
  it('contains the state at the cut, whatever is written while its pages are drawn', async () => {
    await fc.assert(
      fc.property(fc.array(operation, { maxLength: 60, size: 'max' }), (steps) => {
        const subject = new Subject();
        subject.run(steps);
        subject.save();
      }),
      { numRuns: Number(process.env['RUNS'] ?? 30) },
    );
  });

  it('contains the state at the cut, whatever small values are overwritten in the meantime', async () => {
    await fc.assert(
      fc.property(fc.array(smallOperation, { maxLength: 150, size: 'max' }), (steps) => {
        const subject = new Subject();
        subject.run(steps);
        subject.save();
      }),
      { numRuns: Number(process.env['RUNS'] ?? 100) },
    );
  });

  it('loads into a keyspace that behaves like the original, with further cuts based on the same pages', async () => {
    const steps = fc.array(operation, { maxLength: 25, size: 'max' });
    const generations = fc.array(steps, { minLength: 2, maxLength: 4, size: 'max' });
    await fc.assert(
      fc.property(generations, (generations) => {
        const original = new Subject();
        let restarted = original;
        let time = 0;
        for (const steps of generations) {
          original.run(steps, time);
          if (restarted !== original) restarted.run(steps, time);
          time += steps.length;
          expect(snapshotOf(restarted.keyspace) === snapshotOf(original.keyspace)).toBe(true);
          restarted.save();
          restarted = restarted.restarted();
        }
      }),
      { numRuns: Number(process.env['RUNS'] ?? 20) },
    );
  });

  it('replaces every marked page, whatever was written since, so that its space can be released', async () => {
    const marks = fc.array(fc.nat(1000), { minLength: 1, maxLength: 8 });
    const steps = fc.array(operation, { maxLength: 25, size: 'max' });
    await fc.assert(
      fc.property(steps, marks, steps, (before, marks, after) => {
        const subject = new Subject();
        subject.run(before);
        subject.save();
        for (const mark of marks) subject.mark(mark);
        subject.run(after, before.length);
        subject.save();
      }),
      { numRuns: Number(process.env['RUNS'] ?? 30) },
    );
  });
});
