import { expect, it } from '@jest/globals';
import type { Latin1Buffer } from '@kiwi/datatypes';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';
import { newestRevision, revision } from '../revision.ts';
import { MemoryCheckpoint, snapshotOf } from '../testing/memory-checkpoint.ts';

it.each([revision.second, newestRevision])(
  'at revision %i, putGrowing equals putKeepingTtl, and leaves a checkpoint its content',
  (rules) => {
    const keyspace = new Keyspace(1);
    const model = new Keyspace(1);
    const loaded = new Keyspace(1);
    keyspace.revision = model.revision = loaded.revision = rules;
    const [db, modelDb] = [keyspace.databases[0], model.databases[0]] as [Database, Database];
    const random = new SeededRandom(1);
    const checkpoint = new MemoryCheckpoint();
    const below = (limit: number) => Math.floor(random.next() * limit);
    for (let round = 0; round < 20; round++) {
      const before = snapshotOf(keyspace);
      const cut = keyspace.beginCut();
      for (let i = 0; i < 200; i++) {
        const key = `{t}${below(10)}`;
        const length = below(50) === 0 ? below(20_000) : 60 * round + below(9);
        const bytes = Buffer.alloc(length + 1, `${i}.`) as Latin1Buffer;
        db.putGrowing(key, { bytes, from: 1, length });
        modelDb.putKeepingTtl(key, bytes.toString('latin1', 1));
        if (i === 0) for (const one of [db, modelDb]) one.setDeadline(key, 1000 + round);
        if (i % 50 === 0) keyspace.tidy();
      }
      expect([snapshotOf(keyspace), db.changes]).toEqual([snapshotOf(model), modelDb.changes]);
      checkpoint.write(cut);
      checkpoint.loadInto(loaded);
      expect(snapshotOf(loaded)).toBe(before);
    }
  },
);
