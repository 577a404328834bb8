import * as fc from 'fast-check';
import { describe, expect, it } from '@jest/globals';
import { HashValue, ListValue, SetValue, SortedSetValue, StreamValue } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';
import { finish } from '../pages/steps.ts';
import { MemoryCheckpoint, snapshotOf } from '../testing/memory-checkpoint.ts';
import type { Collection } from '../value.ts';

/** A collection whose elements are numbered. The last one is added and removed. */
interface Stack<V extends Collection> {
  create(): V;
  push(value: V, number: number): void;
  pop(value: V, number: number): void;
}

const idOf = (number: number): StreamId => ({ ms: number + 1, seq: 0 });

const hashes: Stack<HashValue> = {
  create: () => new HashValue(),
  push: (hash, number) => hash.set(`field ${number}`, 'value'),
  pop: (hash, number) => hash.delete(`field ${number}`),
};
const lists: Stack<ListValue> = {
  create: () => new ListValue(),
  push: (list, number) => list.pushLast(`element ${number}`),
  pop: (list) => list.popLast(),
};
const sets: Stack<SetValue> = {
  create: () => new SetValue(),
  push: (set, number) => set.add(`member ${number}`),
  pop: (set, number) => set.delete(`member ${number}`),
};
const sortedSets: Stack<SortedSetValue> = {
  create: () => new SortedSetValue(),
  push: (set, number) => set.set(`member ${number}`, number),
  pop: (set, number) => set.delete(`member ${number}`),
};
const streams: Stack<StreamValue> = {
  create: () => new StreamValue(),
  // After a deletion the highest id was already used.
  push: (stream, number) => {
    stream.setCounts(idOf(number - 1), null, null);
    stream.append(idOf(number), ['number', String(number)], 0);
  },
  pop: (stream, number) => stream.delete(idOf(number)),
};

/** Where a change leads: some elements from the size at which a second part appears. */
const distance = fc.oneof(
  { arbitrary: fc.integer({ min: -2, max: 1 }), weight: 4 },
  { arbitrary: fc.integer({ min: -600, max: 100 }), weight: 1 },
);
const step = fc.record({
  distance,
  /** What happens to the checkpoint after the change. */
  checkpoint: fc.constantFrom('none', 'written', 'written', 'begun', 'abandoned', 'loaded'),
});

function itHoldsWith<V extends Collection>(name: string, { create, push, pop }: Stack<V>): void {
  it(`holds a ${name} that goes back and forth between one part and several`, async () => {
    const sample = create();
    let boundary = 0;
    while (sample.partCount < 2) push(sample, boundary++);
    await fc.assert(
      fc.property(fc.array(step, { minLength: 2, maxLength: 12, size: 'max' }), (steps) => {
        let keyspace = new Keyspace();
        const checkpoint = new MemoryCheckpoint();
        let size = 1;
        const value = create();
        push(value, 0);
        (keyspace.databases[0] as Database).putKeepingTtl('key', value);
        const changeTo = (wanted: number): void => {
          const found = (keyspace.databases[0] as Database).lookupForWrite('key') as V;
          while (size < wanted) push(found, size++);
          while (size > wanted) pop(found, --size);
        };
        for (const { distance, checkpoint: event } of steps) {
          changeTo(Math.max(1, boundary + distance));
          if (event === 'none') continue;
          const expected = snapshotOf(keyspace);
          const cut = keyspace.beginCut();
          if (event === 'begun') changeTo(Math.max(1, size + distance));
          if (event === 'abandoned') {
            cut.nextPage();
            cut.nextPage();
            finish(cut.abandoned());
            continue;
          }
          checkpoint.write(cut);
          const loaded = new Keyspace();
          checkpoint.loadInto(loaded);
          expect(snapshotOf(loaded) === expected).toBe(true);
          if (event === 'loaded') keyspace = loaded;
        }
      }),
      { numRuns: Number(process.env['RUNS'] ?? 30) },
    );
  });
}

describe('a checkpoint', () => {
  itHoldsWith('hash', hashes);
  itHoldsWith('list', lists);
  itHoldsWith('set', sets);
  itHoldsWith('sorted set', sortedSets);
  itHoldsWith('stream', streams);
});
