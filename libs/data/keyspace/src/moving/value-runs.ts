import {
  BloomFilter,
  ChunkedString,
  decodeBloomHeader,
  encodeBloomHeader,
  HashValue,
  ListValue,
  SetValue,
  SortedSetValue,
  StreamValue,
} from '@kiwi/datatypes';
import type { Part, StreamPart } from '@kiwi/datatypes';
import { MalformedPage } from '../pages/page-reader.ts';
import type { PageReader } from '../pages/page-reader.ts';
import type { PageWriter } from '../pages/page-writer.ts';
import { finish } from '../pages/steps.ts';
import { jsonCodec } from '../types/json-codec.ts';
import { streamCodec } from '../types/stream-codec.ts';
import { buildCollection } from '../types/value-types.ts';
import type { Collection, ValueType } from '../value.ts';

/** Writes a few elements or parts of a value. It pauses whenever the page is full. */
export type Run = (writer: PageWriter) => Generator<void, void, undefined>;

type Of<Type extends ValueType> = Extract<Collection, { readonly type: Type }>;

/** How a value travels in runs, and grows by them at the target, whatever its form on each side. */
export interface ValueRuns<Value> {
  /**
   * @param current gives the value, which may be another object after each pause
   * @param runBytes a run of elements ends with the one that reaches this length
   */
  split(current: () => Value, runBytes: number): Iterable<Run>;
  /** Adds a run. The first one creates the value. Throws a `MalformedPage` or a RangeError. */
  add(reader: PageReader, value: Value | undefined): Value;
}

type Item = string | number;

const runElementsMax = 1024;

/** A run of figures, and then of elements that have the same number of items each. */
function runOf(figures: readonly number[], elements: readonly (readonly Item[])[]): Run {
  return function* (writer) {
    for (const figure of figures) writer.integer(figure);
    writer.integer(elements.length);
    for (const element of elements) {
      for (const item of element) {
        if (writer.isFull) yield;
        if (typeof item === 'number') writer.double(item);
        else if (writer.isShort(item)) writer.string(item);
        else yield* writer.longString(item);
      }
    }
  };
}

/**
 * The runs of a value whose elements have positions. Each visit covers at most twice as many
 * elements as the last run had, so that long ones are not read again and again.
 */
function* byPosition<Value extends { readonly size: number }>(
  current: () => Value,
  runBytes: number,
  figuresOf: (value: Value) => readonly number[],
  visit: (
    value: Value,
    from: number,
    count: number,
    add: (text: string, score?: number) => void,
  ) => void,
): Generator<Run, void, undefined> {
  const { size } = current();
  for (let from = 0, count = 8; from < size;) {
    const elements: Item[][] = [];
    let bytes = 0;
    visit(current(), from, Math.min(count, size - from), (text, score) => {
      if (bytes >= runBytes) return;
      bytes += text.length + 8;
      elements.push(score === undefined ? [text] : [text, score]);
    });
    from += elements.length;
    count = Math.min(2 * elements.length, runElementsMax);
    yield runOf(figuresOf(current()), elements);
  }
}

function mustBeNew(isNew: boolean): void {
  if (!isNew) throw new MalformedPage('an element comes twice');
}

const listRuns: ValueRuns<Of<'list'>> = {
  split: (current, runBytes) =>
    byPosition(
      current,
      runBytes,
      () => [],
      (list, from, count, add) => list.forRange(from, count, (text) => add(text)),
    ),

  add(reader, list = new ListValue()) {
    for (let left = reader.integer(); left > 0; left--) list.pushLast(reader.string());
    return list;
  },
};

/** The peaks come first, because they decide whether a set sorts its members. */
const setRuns: ValueRuns<Of<'set'>> = {
  split: (current, runBytes) =>
    byPosition(
      current,
      runBytes,
      ({ peaks }) => [peaks.integerEntries, peaks.entries, peaks.elementBytes],
      (set, from, count, add) => {
        for (let at = from; at < from + count; at++) add(set.at(at) as string);
      },
    ),

  add(reader, begun) {
    const [integerEntries, entries, elementBytes] = [
      reader.integer(),
      reader.integer(),
      reader.integer(),
    ];
    const set = begun ?? SetValue.unpacked('', 0, false, { integerEntries, entries, elementBytes });
    for (let left = reader.integer(); left > 0; left--) mustBeNew(set.add(reader.string()));
    return set;
  },
};

const sortedSetRuns: ValueRuns<Of<'zset'>> = {
  split: (current, runBytes) =>
    byPosition(
      current,
      runBytes,
      ({ peaks }) => [peaks.entries, peaks.elementBytes],
      (set, from, count, add) => set.forRange(from, count, add),
    ),

  add(reader, begun) {
    const peaks = { entries: reader.integer(), elementBytes: reader.integer() };
    const set = begun ?? SortedSetValue.unpacked('', 0, peaks);
    for (let left = reader.integer(); left > 0; left--) {
      const [member, score] = [reader.string(), reader.double()];
      if (Number.isNaN(score)) throw new MalformedPage('a score is not a number');
      mustBeNew(set.set(member, score));
    }
    return set;
  },
};

/**
 * The order of fields depends on the number of parts, so a hash travels part by part. With linear
 * hashing, the fields of the last part belong there however many parts will follow.
 */
const hashRuns: ValueRuns<Of<'hash'>> = {
  *split(current, runBytes) {
    const { entries, elementBytes } = current().peaks;
    for (const [part, size] of current().partSizes(-Infinity).entries()) {
      let from = 0;
      do {
        const fields = fieldsOf(current(), part, from, runBytes);
        from += fields.length;
        yield runOf([entries, elementBytes, part + 1], fields);
      } while (from < size);
    }
  },

  add(reader, begun) {
    const [entries, elementBytes, parts] = [reader.integer(), reader.integer(), reader.integer()];
    const hash = begun ?? new HashValue();
    if (begun === undefined) hash.peaks.raiseTo(entries, elementBytes);
    hash.extendTo(parts);
    for (let left = reader.integer(); left > 0; left--) {
      const [field, text, deadlineMs] = [reader.string(), reader.string(), reader.double()];
      mustBeNew(hash.set(field, text));
      if (deadlineMs !== Infinity) hash.setDeadline(field, deadlineMs);
    }
    return hash;
  },
};

function fieldsOf(hash: Of<'hash'>, part: number, from: number, runBytes: number): Item[][] {
  const fields: Item[][] = [];
  let [position, bytes] = [0, 0];
  for (const entry of hash.entriesOfPart(part)) {
    if (position++ < from) continue;
    const [field, text] = entry;
    fields.push([field, text, hash.deadlineOf(field) ?? Infinity]);
    if ((bytes += field.length + text.length + 8) >= runBytes) break;
  }
  return fields;
}

/** Clients see the nodes of a stream, and the memory of all its parts. So parts stay whole. */
const streamRuns: ValueRuns<Of<'stream'>> = {
  *split(current) {
    for (const [position, index] of current().partOrder().entries()) {
      const content = current().contentOf(current().partAt(index) as Part, position);
      yield (writer) => streamCodec.writePart(writer, content);
    }
  },

  add(reader, begun) {
    const stream = begun ?? new StreamValue();
    const isFirst = begun === undefined;
    stream.appendPart(finish(streamCodec.readPart(reader, isFirst ? 0 : 1)) as StreamPart);
    return stream;
  },
};

const stringRuns: ValueRuns<Of<'string'>> = {
  *split(current) {
    const { length, partCount } = current();
    yield runOf([length], []);
    for (let index = 1; index < partCount; index++) {
      yield runOf([length], [current().contentOf(current().partAt(index) as Part)]);
    }
  },

  add(reader, text = new ChunkedString()) {
    const length = reader.integer();
    if (length > 2 ** 29) throw new MalformedPage(`a string has the impossible length ${length}`);
    text.growTo(length);
    for (let left = reader.integer(); left > 0; left--) {
      text.restoreChunk(length, reader.double(), reader.string());
    }
    return text;
  },
};

const bloomRuns: ValueRuns<Of<'MBbloom--'>> = {
  *split(current) {
    yield runOf([], [[encodeBloomHeader(current())]]);
    for (let index = 0; index < current().partCount; index++) {
      const [offset, text] = current().contentOf(current().partAt(index) as Part);
      yield runOf([offset], [[text]]);
    }
  },

  add(reader, filter) {
    const offset = filter === undefined ? 0 : reader.integer();
    if (reader.integer() !== 1) throw new MalformedPage('a part of a Bloom filter is missing');
    if (filter === undefined) return new BloomFilter(decodeBloomHeader(reader.string()));
    filter.write(offset, reader.string());
    return filter;
  },
};

/** The parts of a document refer to each other, and it always fits into memory. */
const jsonRuns: ValueRuns<Of<'ReJSON-RL'>> = {
  split: (current) => [
    function* (writer) {
      const document = current();
      writer.integer(document.partCount);
      for (const part of document.parts()) {
        if (writer.isFull) yield;
        yield* jsonCodec.writePart(writer, document.contentOf(part));
      }
    },
  ],

  add(reader, begun) {
    mustBeNew(begun === undefined);
    const parts: Part[] = [];
    for (let left = reader.integer(); left > 0; left--) {
      parts.push(finish(jsonCodec.readPart(reader, parts.length)));
    }
    return finish(buildCollection(jsonCodec, parts)) as Of<'ReJSON-RL'>;
  },
};

const runsByType: { readonly [Type in ValueType]: ValueRuns<Of<Type>> } = {
  string: stringRuns,
  hash: hashRuns,
  list: listRuns,
  set: setRuns,
  zset: sortedSetRuns,
  stream: streamRuns,
  'ReJSON-RL': jsonRuns,
  'MBbloom--': bloomRuns,
};

export function runsOf(type: ValueType): ValueRuns<Collection> {
  return runsByType[type];
}
