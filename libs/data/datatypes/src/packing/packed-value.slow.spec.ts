import * as fc from 'fast-check';
import { describe, expect, it } from '@jest/globals';
import { HashValue } from '../hash/hash-value.ts';
import { bytesOf, depthOf, isJsonContainer } from '../json/item-tree.ts';
import { JsonArray } from '../json/json-node.ts';
import type { JsonNode } from '../json/json-node.ts';
import { JsonValue } from '../json/json-value.ts';
import { parseJson } from '../json/parse-json.ts';
import { ListValue } from '../list/list-value.ts';
import { atOnce } from '../part/part.ts';
import { SetValue } from '../set/set-value.ts';
import { SortedSetValue } from '../sorted-set/sorted-set-value.ts';
import { StreamValue } from '../stream/stream-value.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import { packedValueBytesMax } from './packed-header.ts';
import { packedUsageBytes } from './packed-usage.ts';
import { isPackedValue, packedLengthOf, packValue, unpackValue } from './packed-value.ts';
import type { PackableValue } from './packed-value.ts';

/** Returns an integer from 0 to below `end`. */
type Random = (end: number) => number;

function randomOf(seed: number): Random {
  let state = seed;
  return (end) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * end);
  };
}

function pick<T>(random: Random, choices: readonly T[]): T {
  return choices[random(choices.length)] as T;
}

function packed(value: PackableValue): Latin1Buffer {
  const bytes = Buffer.alloc(packedLengthOf(value)) as Latin1Buffer;
  packValue(value, bytes, 0);
  return bytes;
}

/** Packs and unpacks a value between other bytes, unless it has no packed form. */
function repacked<V extends PackableValue>(value: V): V {
  const length = packedLengthOf(value);
  if (length < 0) return value;
  const bytes = Buffer.allocUnsafe(length + 2).fill(0xee) as Latin1Buffer;
  packValue(value, bytes, 1);
  const isSound =
    length >= 4 &&
    length <= packedValueBytesMax &&
    value.partCount === 1 &&
    bytes[0] === 0xee &&
    bytes[length + 1] === 0xee &&
    isPackedValue(bytes, 1, length + 1) &&
    unpackValue(bytes, 1, length + 1).type === value.type;
  if (!isSound) throw new Error(`badly packed: ${bytes.toString('hex')}`);
  const copy = unpackValue(bytes, 1, length + 1);
  bytes.fill(0);
  return copy as V;
}

/** What one run draws its elements from. */
interface Style {
  readonly textBytesMax: number;
  readonly integerShare: number;
}

function textOf(random: Random, { textBytesMax, integerShare }: Style): string {
  if (random(1000) < 1000 * integerShare) {
    if (random(200) === 0) return pick(random, ['9223372036854775807', '-9223372036854775808']);
    return String(random(4000) - 2000);
  }
  const length = random(500) === 0 ? pick(random, [255, 256, 2100, 9000]) : random(textBytesMax);
  return length === 0 ? '' : String(random(3000)).padEnd(length, '\xff\x00a');
}

interface Family<V> {
  create(): V;
  /** Makes one random change, and returns what a client would learn from it. */
  change(value: V, random: Random, grows: boolean, style: Style): unknown;
  /** Everything that a client can see. */
  view(value: V): unknown;
}

const hashes: Family<HashValue> = {
  create: () => new HashValue(),
  change(hash, random, grows, style) {
    const [field] = hash.entriesAt([random(hash.size)])[0] ?? [];
    if (grows || field === undefined) return hash.set(textOf(random, style), textOf(random, style));
    if (random(100) === 0) return hash.setDeadline(field, 5);
    if (random(10) === 0) return hash.clearDeadline(hash.firstExpiring ?? field);
    return random(4) === 0 ? hash.set(field, textOf(random, style)) : hash.delete(field);
  },
  view: (hash) => [hash.size, hash.peaks, hash.usageBytes, hash.expiring, hash.scan(0, 10)],
};

const lists: Family<ListValue> = {
  create: () => new ListValue(),
  change(list, random, grows, style) {
    const element = textOf(random, style);
    const position = random(list.size);
    const way = random(4);
    if (grows || list.size === 0) {
      if (way === 0) return list.insert(position, element);
      return way === 1 ? list.pushFirst(element) : list.pushLast(element);
    }
    if (way === 0) return list.set(position, element);
    if (way === 1) return list.removeRange(position, Math.min(2, list.size - position));
    return way === 2 ? list.popFirst() : list.popLast();
  },
  view(list) {
    const elements: string[] = [];
    list.forRange(0, list.size, (element) => elements.push(element));
    return [list.size, list.usageBytes, list.positionsOf('', true), elements];
  },
};

const sets: Family<SetValue> = {
  create: () => new SetValue(),
  change(set, random, grows, style) {
    const member = textOf(random, style);
    if (random(400) === 0) set.expect(pick(random, [3, 200, 600, 70_000]), member);
    if (grows || set.size === 0) return set.add(member);
    const chosen = set.at(random(set.size)) as string;
    return [chosen, set.delete(chosen), set.has(member)];
  },
  view: (set) => [set.size, set.peaks, set.usageBytes, set.scan(0, 10), [...set.members()]],
};

const scores = [0, -0, 0.5, -300, 1_700_000_000_000, 2 ** 60, Infinity, -Infinity];

const sortedSets: Family<SortedSetValue> = {
  create: () => new SortedSetValue(),
  change(set, random, grows, style) {
    const score = random(2) === 0 ? pick(random, scores) : random(1000);
    if (grows || set.size === 0) return set.set(textOf(random, style), score);
    const position = random(set.size);
    const [member] = set.at(position) ?? [''];
    const way = random(4);
    if (way === 0) return [set.set(member, score), set.rankOf(member), set.scoreOf(member)];
    return way === 1 ? set.removeRange(position, 1) : set.delete(member);
  },
  view: (set) => [
    [set.size, set.peaks, set.usageBytes, set.scan(0, 10)],
    set.countBefore((score) => score < 500),
  ],
};

const literals = [
  'null',
  'true',
  'false',
  '0',
  '-7',
  '1.0',
  '-0.0',
  '1e300',
  '-1.25e-7',
  '[]',
  '{}',
]
  .concat('18446744073709551615', '"\\n\\u00e9"', '[[1,2],{"a":{"b":[]}}]', '{"":1,"n":"text"}')
  .map((text) => parseJson(text))
  .concat(-0);

function changedNode(node: JsonNode, random: Random, grows: boolean, style: Style): JsonNode {
  const text = textOf(random, style).replaceAll(/\W/g, 'x');
  const value = random(3) === 0 ? text : pick(random, literals);
  if (!isJsonContainer(node)) return value;
  const position = random(node.size);
  if (node.size > 0 && random(3) === 0) {
    const inner = changedNode(node.valueAt(position), random, grows, style);
    return node.withValueAt(position, random(8) === 0 ? value : inner);
  }
  if (!grows) return node.size > 0 ? node.without(position) : node;
  if (node instanceof JsonArray) {
    const start = random(2) === 0 ? node.size : position;
    return node.withRange(start, start, [value]);
  }
  const known = node.positionOf(text);
  return known < 0 ? node.withMember(text, value) : node.withValueAt(known, value);
}

function figuresOf(node: JsonNode): unknown {
  if (!isJsonContainer(node)) return node;
  return [bytesOf(node), depthOf(node), node.size, node.nodes().map(figuresOf)];
}

const documents: Family<JsonValue> = {
  create: () => JsonValue.parse('{"list":[]}'),
  change(document, random, grows, style) {
    document.setRoot(changedNode(document.root, random, grows, style));
    return document.memoryBytes;
  },
  view(document) {
    const stored = document.parts().map((part) => document.contentOf(part));
    const restored = stored.length > 1 ? atOnce(JsonValue.restore(stored)) : document;
    return [document.toString(), restored.toString(), figuresOf(document.root)];
  },
};

const families = Object.entries<Family<PackableValue>>({
  hashes,
  lists,
  sets,
  sortedSets,
  documents,
});

/** Much faster than `toEqual`. It also tells -0 from 0. */
function printed(seen: unknown): string {
  return JSON.stringify([seen], (_, it: unknown) =>
    typeof it === 'number' || typeof it === 'bigint' ? (Object.is(it, -0) ? '-0' : `${it}`) : it,
  );
}

describe.each(families)('packed %s', (_, family) => {
  it('behave like a twin that is never packed, across all limits', async () => {
    const run = fc.record({
      seed: fc.nat(),
      textBytesMax: fc.constantFrom(4, 12, 70, 200),
      integerShare: fc.constantFrom(0, 0.5, 0.995, 1),
      steps: fc.constantFrom(20, 100, 200, 200, 700),
      packsEvery: fc.constantFrom(1, 1, 7, 90),
    });
    const property = fc.property(run, ({ seed, steps, packsEvery, ...style }) => {
      const ofValue = randomOf(seed);
      const ofTwin = randomOf(seed);
      const random = randomOf(seed + 1);
      const twin = family.create();
      let value = family.create();
      const viewOf = (it: PackableValue) => printed([family.view(it), packedUsageBytes(it)]);
      // The value grows, shrinks and grows again.
      for (let step = 0; step < 2.5 * steps; step++) {
        const grows = random(12) > 0 === (step < steps || step > 2 * steps);
        const result = printed(family.change(value, ofValue, grows, style));
        const expected = printed(family.change(twin, ofTwin, grows, style));
        if (result !== expected) expect(result).toBe(expected);
        if (random(packsEvery) === 0) value = repacked(value);
        if (random(100) === 0) value = value.clone();
        if (random(steps) < 4) expect(viewOf(value)).toBe(viewOf(twin));
      }
      expect(viewOf(value)).toBe(viewOf(twin));
    });
    await fc.assert(property, { numRuns: 15, endOnFailure: true });
  });

  it('are safe to use if damaged bytes pass the check', () => {
    const random = randomOf(1);
    const outcomes = new Set<boolean>();
    for (let run = 0; run < 1000; run++) {
      const style = { textBytesMax: 4, integerShare: run % 2 };
      const value = family.create();
      for (let i = random(6); i >= 0; i--) family.change(value, random, true, style);
      if (packedLengthOf(value) < 0) continue;
      const bytes = packed(value);
      const at = random(bytes.length);
      bytes[at] = random(2) === 0 ? random(256) : (bytes[at] as number) ^ (1 << random(8));
      const passes = isPackedValue(bytes, 0, bytes.length);
      outcomes.add(passes);
      if (!passes) continue;
      const damaged = unpackValue(bytes, 0, bytes.length);
      if (damaged.type !== value.type) continue;
      for (let i = 0; i < 10; i++) family.change(damaged, random, i < 5, style);
      family.view(damaged);
    }
    expect(outcomes.size).toBe(2);
  });
});

function listOf(elements: readonly string[]): ListValue {
  const list = new ListValue();
  for (const element of elements) list.pushLast(element);
  return list;
}

function setOf(members: readonly string[]): SetValue {
  const set = new SetValue();
  for (const member of members) set.add(member);
  return set;
}

function sortedSetWith(members: readonly string[], score = (i: number) => i): SortedSetValue {
  const set = new SortedSetValue();
  members.forEach((member, i) => set.set(member, score(i)));
  return set;
}

const names = (count: number, length = 8) =>
  Array.from({ length: count }, (_, i) => `m${i}`.padEnd(length, '.'));

describe('the packed format', () => {
  const shrunk = setOf(['1', 'a', 'b']);
  shrunk.delete('a');

  // Checkpoints hold these bytes. A change that fails here makes stored data unreadable.
  it.each<[string, PackableValue]>([
    ['09 01 02 0166 027676', HashValue.of(['f', 'vv'])],
    ['12 01 00 00', listOf([''])],
    [`02 01 8080${'61'.repeat(128)}`, listOf(['a'.repeat(128)])],
    ['0b 02 01 0162 0161', setOf(['b', 'a'])],
    ['03 02 01 03 01 0131 0162', shrunk],
    ['0c 02 03 7fff 812c', setOf(['300', '-1'])],
    ['0d 02 01 01010361 0108000000000000e03f62', sortedSetWith(['a', 'b'], (i) => 1.5 * i - 1)],
    ['26 c0 0000', JsonValue.parse('null')],
    ['06 c6 11 02 80d201 0161 c5 09 03 4e00 e137 c3e131 c2', JsonValue.parse('{"a":[7,1.0,true]}')],
  ])('stays %s', (hex, value) => {
    expect(packed(value).toString('hex')).toBe(hex.replaceAll(' ', ''));
  });

  it('does not exist for what is empty, large, expiring or of another type', () => {
    const expiring = HashValue.of(['f', 'v']);
    expiring.setDeadline('f', 1);
    const values = [
      ...[new HashValue(), new ListValue(), new SetValue(), new SortedSetValue()],
      ...[HashValue.of(names(258)), listOf(names(129)), setOf(names(129))],
      ...[sortedSetWith(names(129)), sortedSetWith(names(1, 256)), HashValue.of(names(2, 4096))],
      ...[JsonValue.parse(`"${'x'.repeat(16_384)}"`), expiring, new StreamValue()],
    ];
    expect(values.map(packedLengthOf)).toEqual(values.map(() => -1));
  });

  it('exists for 128 elements in 8 KiB, and MEMORY USAGE is about its length', () => {
    const members = names(128, 58);
    const integers = Array.from({ length: 512 }, (_, i) => String(i * 1000));
    const values = [
      ...[HashValue.of(names(256, 30)), listOf(members), setOf(members), setOf(integers)],
      ...[sortedSetWith(members), JsonValue.parse(JSON.stringify(members))],
    ];
    for (const value of values) {
      expect(Math.abs(packedLengthOf(value) - packedUsageBytes(value))).toBeLessThan(4);
    }
  });

  it('is not taken again until a value that outgrew it has shrunk by a quarter', () => {
    const set = repacked(setOf(names(128)));
    set.add('one more');
    while (packedLengthOf(set) < 0) set.delete(set.at(0) as string);
    expect(set.size).toBe(96);
  });
});

it('builds a hash at once that equals one built field by field, also in its memory', async () => {
  const text = fc.oneof(
    { weight: 30, arbitrary: fc.nat(200).map(String) },
    fc.nat(1700).map((length) => 'x'.repeat(length)),
  );
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, text), { maxLength: 24, size: 'max' }), (entries) => {
      const twin = new HashValue();
      for (const [field, value] of entries) twin.set(field, value);
      const hash = HashValue.of(['hset', 'key', ...entries.flat()], 2);
      expect([hashes.view(hash), hash.memoryBytes]).toEqual([hashes.view(twin), twin.memoryBytes]);
    }),
  );
});
