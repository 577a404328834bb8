import { describe, expect, it } from '@jest/globals';
import {
  ChunkedString,
  HashValue,
  ListValue,
  SetValue,
  SortedSetValue,
  StreamValue,
} from '@kiwi/datatypes';
import { MemoryPages, unpaced } from '@kiwi/runs/testing';
import { newestRevision } from '../revision.ts';
import { convertToRuns, needsConversion } from '../conversion/convert-to-runs.ts';
import type { Database } from '../database.ts';
import { inMemory } from '../disk/disk-settings.ts';
import { openRuns } from '../disk/open-runs.ts';
import type { RunsCut } from '../disk/runs-cut.ts';
import { Keyspace } from '../keyspace.ts';
import { finish } from '../pages/steps.ts';
import type { Steps } from '../pages/steps.ts';
import { revision } from '../revision.ts';
import { drawRest, MemoryCheckpoint, snapshotOf } from '../testing/memory-checkpoint.ts';
import { onDisk } from '../testing/memory-runs.ts';
import type { ReadonlyValue } from '../value.ts';
import { LargeValue } from './large-value.ts';
import { readKeys } from './read-keys.ts';

class Pages extends MemoryPages {
  names = () => this.pages.keys();
  has = (name: string) => this.pages.has(name);
  readPage = async (name: string) => this.pages.get(name) as Uint8Array;
  release = () => Promise.resolve();
}

interface Checkpoint {
  readonly header: Uint8Array;
  readonly pages: Pages;
}

function hashOf(fields: number): HashValue {
  const hash = new HashValue();
  for (let i = 0; i < fields; i++) hash.set(`field:${i}`, `value:${i}`);
  return hash;
}

function contentOf(value: ReadonlyValue): string {
  if (typeof value !== 'object' || value.type === 'string') return value.toString();
  const content: string[] = [];
  if (value.type === 'hash') value.forEach((text, field) => content.push(`${field}=${text}`));
  if (value.type === 'list') value.forRange(0, value.size, (element) => content.push(element));
  return (value.type === 'hash' ? content.sort() : content).join();
}

function filled(keyspace = new Keyspace()): Keyspace {
  const [first, , , other] = keyspace.databases as [Database, Database, Database, Database];
  first.put('number', -5);
  first.put('k'.repeat(300), 'a long key');
  // They fill several batches, and need several spills within their slot.
  for (let i = 0; i < 1500; i++) first.putUntil(`{a}${i}`, 'x'.repeat(2000), 9_000_000 - i);
  other.put('long text', 'y'.repeat(400_000));
  other.put('small hash', hashOf(3));
  const list = new ListValue();
  const hash = hashOf(3000);
  for (let i = 0; i < 3000; i++) list.pushFirst(`element:${i}`);
  hash.setDeadline('field:7', 4_000_000);
  other.put('large hash', hash);
  other.put('large list', list);
  other.putUntil('changed text', new ChunkedString('z'.repeat(100_000)), 5_000_000);
  keyspace.settle();
  return keyspace;
}

function asParts(keyspace: Keyspace): Checkpoint {
  const cut = keyspace.beginCut();
  const checkpoint = { header: cut.header, pages: new Pages(drawRest(cut).reverse()) };
  finish(cut.abandoned());
  return checkpoint;
}

async function asRuns(keyspace: Keyspace): Promise<Checkpoint> {
  keyspace.diskSettings = onDisk(0);
  const cut = keyspace.beginRunsCut() as RunsCut;
  const pages = new Pages();
  const header = await cut.write(pages, unpaced);
  cut.committed(pages);
  return { header, pages };
}

async function rowsOf({ header, pages }: Checkpoint): Promise<string[]> {
  const rows: string[] = [];
  for await (const batch of readKeys(header, pages)) {
    for (const { database, key, deadlineMs, value } of batch) {
      const whole = value instanceof LargeValue ? await value.load() : value;
      rows.push(`${database} ${key} ${deadlineMs} ${contentOf(whole)}`);
    }
  }
  return rows.sort();
}

describe('The keys of a checkpoint', () => {
  it.each([asParts, asRuns])('are read without a keyspace (%p)', async (write) => {
    const keyspace = filled();
    const expected = keyspace.databases.flatMap((db) =>
      [...db.keys()].map(
        (key) => `${db.index} ${key} ${db.deadline(key)} ${contentOf(db.peek(key) ?? '')}`,
      ),
    );
    expect(await rowsOf(await write(keyspace))).toEqual(expected.sort());
  });

  it.each([
    [/^k.*\.0$/, /keys instead of/],
    [/^c\d+\.1\.0$/, /parts of value \d+ are missing/],
    [/^s.*\.1$/, /it is missing/],
  ])('are not accepted without the page %p', async (name, message) => {
    const checkpoint = asParts(filled());
    checkpoint.pages.drop([...checkpoint.pages.names()].find((one) => name.test(one)) ?? '');
    await expect(rowsOf(checkpoint)).rejects.toThrow(message);
  });
});

describe('A checkpoint of parts', () => {
  it('becomes indexed values part by part, if its revision has them', async () => {
    const keyspace = new Keyspace();
    const hash = new HashValue();
    const set = new SetValue();
    const zset = new SortedSetValue();
    for (let i = 0; i < 9000; i++) {
      const name = `name ${(i * 7919) % 9001}`;
      hash.set(name, `${i}`);
      if (i % 9 === 0) hash.setDeadline(name, 9e12 - i);
      set.add(name);
      zset.set(name, i % 100);
    }
    for (const value of [hash, set, zset]) keyspace.databases[0]?.put(value.type, value);
    const from = { ...asParts(keyspace), revision: newestRevision };
    const pages = new Pages();
    const converted = new Keyspace();
    const pace = { ...unpaced, run: async <T>(steps: Steps<T>) => finish(steps) };
    const header = await convertToRuns(from, pages, pace, onDisk(0));
    converted.replaceWith(openRuns(header, pages, converted));
    const [found, expected] = [converted, keyspace].map((one) =>
      snapshotOf(one, { hasScoreLeaves: false }),
    );
    expect(found === expected).toBe(true);
    expect(converted.disk?.records.sectionNames().join()).not.toMatch(/p\d/);
  });

  it('becomes the runs that a keyspace would make after loading it', async () => {
    const pages = new Pages();
    const pace = { ...unpaced, run: async <T>(steps: Steps<T>) => finish(steps) };
    const header = await convertToRuns(
      { ...asParts(filled()), revision: newestRevision },
      pages,
      pace,
      onDisk(0),
    );
    const converted = new Keyspace();
    converted.diskSettings = onDisk(0);
    converted.replaceWith(openRuns(header, pages, converted));
    const moved = new Keyspace();
    const parts = new MemoryCheckpoint();
    parts.write(filled().beginCut());
    parts.loadInto(moved);
    await asRuns(moved);
    expect(converted.contentBytes).toBe(moved.contentBytes);
    for (const nowMs of [0, 4_000_000, 8_999_000]) {
      const [found, expected] = [converted, moved].map((keyspace) => {
        keyspace.setClock(nowMs);
        const expired = keyspace.expireDue(Infinity);
        keyspace.databases[3]?.put(`new at ${nowMs}`, hashOf(2000));
        keyspace.settle();
        return `${expired} ${keyspace.nextDeadline()} ${snapshotOf(keyspace)}`;
      });
      expect(found === expected).toBe(true);
    }
  });

  it('keeps a long list and a long stream, which it copies part by part', async () => {
    const source = new Keyspace();
    const list = new ListValue();
    const stream = new StreamValue();
    for (let i = 1; i <= 1500; i++) {
      list.pushFirst(String(i).repeat(300));
      stream.append({ ms: i, seq: 0 }, ['field', String(i).repeat(300)], 0);
    }
    stream.createGroup('group', { ms: 7, seq: 0 }, null);
    stream.trimToLength(1400, { isApproximate: false, limit: 0 });
    source.databases[0]?.put('list', list);
    source.databases[0]?.put('stream', stream);
    const pages = new Pages();
    const pace = { ...unpaced, run: async <T>(steps: Steps<T>) => finish(steps) };
    const header = await convertToRuns(asParts(source), pages, pace, onDisk(0));
    const converted = new Keyspace();
    converted.diskSettings = onDisk(0);
    converted.replaceWith(openRuns(header, pages, converted));
    expect(converted.contentBytes / source.contentBytes).toBeCloseTo(1, 1);
    // The first round makes the directories, and the second one reads them.
    for (let round = 0; round < 2; round++) {
      expect(snapshotOf(converted) === snapshotOf(source)).toBe(true);
      converted.settle();
    }
  });

  it('is converted only if it is too large for the budget, and of the third revision', () => {
    const { header } = new Keyspace().beginCut();
    const older = new Keyspace();
    older.revision = revision.second;
    expect(needsConversion(header, 1000, onDisk(1000))).toBe(true);
    expect(needsConversion(header, 100, onDisk(1000))).toBe(false);
    expect(needsConversion(header, 1e12, inMemory)).toBe(false);
    expect(needsConversion(older.beginCut().header, 1000, onDisk(0))).toBe(false);
  });
});
