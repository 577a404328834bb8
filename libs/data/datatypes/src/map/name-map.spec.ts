import * as fc from 'fast-check';
import { cpuUsage } from 'node:process';
import { describe, expect, it } from '@jest/globals';
import { hashedLengthMax } from './long-names.ts';
import { lookUp } from './look-up.ts';
import { NameMap, NameSet } from './name-map.ts';

const nameOf = (number: number, length: number) => String(number).padStart(length, 'x');

describe('NameMap', () => {
  it('behaves as a Map with short and long names mixed, in its order too', async () => {
    const lengths = [3, hashedLengthMax, hashedLengthMax + 1, 20_000];
    const names = lengths.flatMap((length) => [0, 1, 2, 3, 4].map((i) => nameOf(i, length)));
    const numbered = (entries: Iterable<[string, number]>) =>
      Array.from(entries, ([name, value]) => [names.indexOf(name), value]);
    const map = new NameMap<number>();
    const model = new Map<string, number>();
    const changes = await fc.sample(fc.tuple(fc.constantFrom(...names), fc.boolean()), {
      numRuns: 400,
    });
    for (const [step, [name, isSet]] of changes.entries()) {
      if (step % 150 === 149) for (const one of [map, model]) one.clear();
      else if (isSet) for (const one of [map, model]) one.set(name, step);
      else expect(map.delete(name)).toBe(model.delete(name));
      expect(names.map((one) => map.get(one))).toEqual(names.map((one) => model.get(one)));
      expect([map.size, map.has(name)]).toEqual([model.size, model.has(name)]);
      const visited: [string, number][] = [];
      map.forEach((value, key) => visited.push([key, value]));
      const byKeys = Array.from(map.keys(), (key) => [key, map.get(key)] as [string, number]);
      for (const entries of [map, new NameMap(map), visited, byKeys]) {
        expect(numbered(entries)).toEqual(numbered(model));
      }
    }
  });

  it.each([3, hashedLengthMax + 1])(
    'inserts a name of length %d only if it is missing',
    (length) => {
      const a = nameOf(1, length);
      const b = nameOf(2, length);
      const c = nameOf(3, length);
      const map = new NameMap([[a, 1]]);
      expect([map.getOrInsert(a, 0), map.getOrInsertComputed(a, () => 0)]).toEqual([1, 1]);
      expect(map.getOrInsert(b, 2)).toBe(2);
      expect(map.getOrInsertComputed(c, (name) => name.length)).toBe(length);
      expect([map.size, map.get(b), map.get(c)]).toEqual([3, 2, length]);
    },
  );

  it('lets an iterator of keys meet a long name that was added later', () => {
    const map = new NameMap([['a', 1]]);
    const keys = map.keys();
    keys.next();
    map.set(nameOf(1, 20_000), 2);
    expect(keys.next().value).toBe(nameOf(1, 20_000));
  });
});

describe('long names', () => {
  function cpuTimeOf(work: () => void): number {
    const before = cpuUsage();
    work();
    return cpuUsage(before).user;
  }

  // With plain structures, the longer names take over a hundred times as long.
  it.each<[string, (names: string[]) => unknown]>([
    ['NameSet', (names) => new NameSet(names)],
    ['lookUp', (names) => names.map((name) => lookUp({ a: 1 }, name))],
  ])('take about the time of shorter ones in %s', (_, use) => {
    const [short, long] = [16_000, 17_000].map((length) => {
      const names = Array.from({ length: 2_000 }, (__, i) => nameOf(i, length));
      return cpuTimeOf(() => use(names));
    }) as [number, number];
    expect(long).toBeLessThan(10 * short + 100_000);
  });
});

describe('lookUp', () => {
  it('finds only what the table itself has', () => {
    expect(['a', 'constructor'].map((word) => lookUp({ a: 1 }, word))).toEqual([1, undefined]);
  });
});
