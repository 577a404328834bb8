import { describe, expect, it } from '@jest/globals';
import {
  belowScore,
  HashValue,
  packedUsageBytes,
  SetValue,
  SortedSetValue,
  VisibleHash,
} from '@kiwi/datatypes';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Database } from '../../database.ts';
import { Keyspace } from '../../keyspace.ts';
import { revision } from '../../revision.ts';
import { MemoryRuns, onDisk } from '../../testing/memory-runs.ts';
import { isIndexedCollection } from '../../value.ts';
import { inMemory } from '../disk-settings.ts';
import type { DiskStore } from '../disk-store.ts';
import { storedOf } from '../stored-table.ts';
import type { StoredTable } from '../stored-table.ts';

const seeds = Number(process.env['RUNS'] ?? 2);
const dbOf = (keyspace: Keyspace, index = 0) => keyspace.databases[index] as Database;

/** Makes random changes that add or mostly remove. Returns what commands would see. */
type Play = (db: Database, random: SeededRandom, grows: boolean) => unknown[];

/** A few names are so long that a branch has few children, and share most of their bytes. */
function nameOf(random: SeededRandom): string {
  const number = random.below(6000);
  return String(number).padStart(number % 40 === 0 ? 2500 : number % 90, '.');
}

function valueAt<T extends HashValue | SetValue | SortedSetValue>(db: Database, empty: T): T {
  if (!db.has('key')) db.put('key', empty);
  return db.lookupForWrite('key') as T;
}

const playHash: Play = (db, random, grows) => {
  const hash = valueAt(db, new HashValue());
  const seen: unknown[] = [];
  for (let i = 0; i < 150; i++) {
    const field = nameOf(random);
    if (grows) seen.push(hash.set(field, 'v'.repeat(i % 30 === 0 ? 3000 : random.below(20))));
    if (hash.has(field) && i % 4 === 0) hash.setDeadline(field, 1000 + random.below(50));
    if (i % 3 === 0) seen.push(hash.clearDeadline(nameOf(random)), hash.get(nameOf(random)));
  }
  const step = grows ? 200 : 5;
  const positions = Array.from({ length: (hash.size - 1) / step }, (_, i) => i * step);
  for (const [field] of hash.entriesAt(positions)) seen.push(field, hash.delete(field));
  db.fieldDeadlinesChanged('key');
  const { firstDeadline, firstExpiring, expiring } = hash;
  seen.push(firstDeadline, firstExpiring, expiring, hash.dueCount(1020), hash.dueFields(1002));
  const visible = new VisibleHash(hash, 1005);
  seen.push(visible.entriesAt([visible.size >> 1]).map(([field]) => [field, hash.lengthOf(field)]));
  return [...seen, hash.scan(random.below(2 ** 32), 1 + random.below(400))];
};

const playSet: Play = (db, random, grows) => {
  const set = valueAt(db, new SetValue());
  const seen: unknown[] = [];
  for (let i = 0; i < (grows ? 150 : set.size / 4); i++) {
    if (grows) seen.push(set.add(nameOf(random)));
    else if (set.size > 1) seen.push(set.delete(set.at(random.below(set.size)) as string));
    if (i % 9 === 0 && set.size > 1) seen.push(set.delete(nameOf(random)));
  }
  const { members } = set.scan(random.below(2 ** 32), 1 + random.below(400));
  return [...seen, set.has(nameOf(random)), set.at(random.below(set.size + 1)), members];
};

const playSortedSet: Play = (db, random, grows) => {
  const set = valueAt(db, new SortedSetValue());
  const seen: unknown[] = [];
  const scores = [0, -0, 0.5, -Infinity, 2 ** 50, set.size, random.next(), random.below(300)];
  for (let i = 0; i < 150; i++) {
    if (grows) seen.push(set.set(nameOf(random), scores[random.below(scores.length)] as number));
    else if (set.size > 1) seen.push(set.delete((set.at(random.below(set.size)) ?? [''])[0]));
    if (i % 9 === 0) seen.push(set.rankOf(nameOf(random)), set.countBefore(belowScore(i - 1)));
    if (!grows && i > set.size / 8) break;
  }
  const listed: string[] = [];
  set.forRange(random.below(set.size), 3, (member) => listed.push(member));
  for (const member of listed) {
    seen.push(
      set.scoreOf(member),
      grows ? set.set(member, -1) : set.size > 1 && set.delete(member),
    );
    seen.push(set.scoreOf(member));
  }
  const count = Math.floor(set.size / (grows ? 100 : 10));
  set.removeRange(random.below(2) * random.below(set.size - count), count);
  return [...seen, set.scan(random.below(2 ** 32), 1 + random.below(400)).entries];
};

function contentOf(db: Database, isCopy = false): string {
  const found = db.peek('key') as HashValue | SetValue | SortedSetValue;
  const value = isCopy ? found.clone() : found;
  const seen: unknown[] = [value.size, { ...value.peaks }, packedUsageBytes(value)];
  if (value.type === 'hash') value.forEach((text, f) => seen.push(f, text, value.deadlineOf(f)));
  else if (value.type === 'set') value.forEach((member) => seen.push(member));
  else value.forRange(0, value.size, (member, score) => seen.push(member, String(1 / score)));
  return JSON.stringify(seen);
}

describe.each([
  ['hash', playHash],
  ['set', playSet],
  ['sorted set', playSortedSet],
])('an indexed %s', (_, play) => {
  const cases = Array.from({ length: seeds }, (__, i) => [i, i % 2 === 0 ? 0 : 20_000_000]);

  it.each(cases)('equals one in memory (seed %i, budget %i)', async (seed, budget) => {
    const plain = new Keyspace();
    const stored = new Keyspace();
    const runs = new MemoryRuns();
    stored.diskSettings = onDisk(budget);
    stored.settle();
    // High ids leave a place no room for the whole number.
    if (seed % 2 === 1) (storedOf(dbOf(stored).contents) as StoredTable).large.lastId = 2 ** 40;
    let indexedRounds = 0;
    for (let round = 0; round < 64; round++) {
      const [expected, seen] = [plain, stored].map((keyspace) => {
        const random = new SeededRandom(1000 * seed + round);
        const result = play(dbOf(keyspace), random, round < 28 || round >= 56);
        if (round % 20 === 19) {
          dbOf(keyspace, 1).put('key', dbOf(keyspace).take('key') ?? '');
          keyspace.swap(0, 1);
        }
        keyspace.settle();
        return result;
      });
      expect(seen).toEqual(expected);
      if (isIndexedCollection(dbOf(stored).peek('key'))) indexedRounds++;
      if (round % 4 !== 3) continue;
      await runs.save(stored);
      if (round % 8 === 7) runs.loadInto(stored);
      expect(contentOf(dbOf(stored), round % 12 === 3) === contentOf(dbOf(plain))).toBe(true);
    }
    expect(indexedRounds).toBeGreaterThan(25);
    dbOf(stored).delete('key');
    await runs.save(stored);
    expect([stored.contentBytes, stored.disk?.paging.leaves.bytes]).toEqual([0, 0]);
    expect(stored.disk?.records.sectionNames().filter((name) => name[0] === 'e')).toEqual([]);
  });
});

describe('a sorted set on disk', () => {
  const member = (i: number) => String(i).padEnd(200, '.');

  async function stored(rules: typeof revision.third | typeof revision.fourth) {
    const keyspace = new Keyspace();
    const runs = new MemoryRuns();
    const set = new SortedSetValue();
    keyspace.revision = rules;
    keyspace.diskSettings = { ...inMemory, memoryBytes: 2_000_000 };
    for (let i = 0; i < 20_000; i++) set.set(member(i), i);
    dbOf(keyspace).put('key', set);
    const restart = async () => {
      await runs.save(keyspace);
      runs.loadInto(keyspace);
    };
    await restart();
    const bytesReadBy = (action: (set: () => SortedSetValue) => unknown) => {
      const { statistics } = (keyspace.disk as DiskStore).records;
      const before = statistics.bytesRead;
      action(() => dbOf(keyspace).lookup('key') as SortedSetValue);
      keyspace.settle();
      return statistics.bytesRead - before;
    };
    return { keyspace, restart, bytesReadBy };
  }

  it('reads a few blocks for a rank, and none of its elements to be deleted', async () => {
    const { keyspace, bytesReadBy } = await stored(revision.fourth);
    bytesReadBy((set) => [set().rankOf(member(5)), set().rankOf(member(19_000))]);
    const rank = bytesReadBy((set) => expect(set().rankOf(member(7000))).toBe(7000));
    expect(rank).toBeLessThan(64 * 1024);
    expect(bytesReadBy(() => dbOf(keyspace).delete('key'))).toBeLessThanOrEqual(4096);
  });

  it('removes the members that it has just listed without reading their scores', async () => {
    const { keyspace, bytesReadBy } = await stored(revision.fourth);
    const due: string[] = [];
    bytesReadBy((set) => set().forRange(0, 200, (name) => due.push(name)));
    const set = dbOf(keyspace).lookupForWrite('key') as SortedSetValue;
    expect(bytesReadBy(() => expect(due.every((name) => set.delete(name))).toBe(true))).toBe(0);
    expect([set.size, set.scoreOf(member(199)), set.rankOf(member(200))]).toEqual([
      19_800,
      undefined,
      0,
    ]);
  });

  it('keeps the form that older members read until the fourth revision, then converts', async () => {
    const { keyspace, restart, bytesReadBy } = await stored(revision.third);
    expect(bytesReadBy((set) => expect(set()).toBeInstanceOf(SortedSetValue))).toBeGreaterThan(4e6);
    await restart();
    keyspace.revision = revision.fourth;
    expect(bytesReadBy((set) => set().scoreOf(member(1)))).toBeGreaterThan(4e6);
    await restart();
    expect(bytesReadBy((set) => expect(set().scoreOf(member(9))).toBe(9))).toBeLessThan(200_000);
  });
});
