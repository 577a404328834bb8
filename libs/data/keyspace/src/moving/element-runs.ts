import {
  HashValue,
  ListValue,
  SetValue,
  SortedSetValue,
  SuggestionDictionary,
} from '@kiwi/datatypes';
import { MalformedPage } from '../pages/page-reader.ts';
import { mustBeNew, runOf, whole } from './run.ts';
import type { Item, Of, Run, ValueRuns } from './run.ts';

const runElementsMax = 1024;
/** An element counts as this much longer than its texts, so that empty ones end a run too. */
const overheadBytes = 8;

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
      bytes += text.length + overheadBytes;
      elements.push(score === undefined ? [text] : [text, score]);
    });
    from += progressOf(elements);
    count = Math.min(2 * elements.length, runElementsMax);
    yield runOf(figuresOf(current()), elements);
  }
}

/** Without this check, a value that has shrunk would give empty runs for ever. */
function progressOf({ length }: readonly unknown[]): number {
  if (length === 0) throw new Error('A value has changed while it was being copied.');
  return length;
}

export const listRuns: ValueRuns<Of<'list'>> = {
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
export const setRuns: ValueRuns<Of<'set'>> = {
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
    const integerEntries = reader.integer();
    const entries = reader.integer();
    const elementBytes = reader.integer();
    const set = begun ?? SetValue.unpacked('', 0, false, { integerEntries, entries, elementBytes });
    for (let left = reader.integer(); left > 0; left--) mustBeNew(set.add(reader.string()));
    return set;
  },
};

export const sortedSetRuns: ValueRuns<Of<'zset'>> = {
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
      const member = reader.string();
      const score = reader.double();
      if (Number.isNaN(score)) throw new MalformedPage('a score is not a number');
      mustBeNew(set.set(member, score));
    }
    return set;
  },
};

export const suggestionRuns: ValueRuns<Of<'trietype0'>> = {
  *split(current, runBytes) {
    if (current().size === 0) yield runOf([], []);
    yield* byPosition(
      current,
      runBytes,
      () => [],
      (dictionary, from, count, add) => dictionary.forRange(from, count, add),
    );
  },

  add(reader, dictionary = new SuggestionDictionary()) {
    for (let left = reader.integer(); left > 0; left--) {
      dictionary.append(reader.string(), reader.double());
    }
    return dictionary;
  },
};

/**
 * The order of fields depends on the number of parts, so a hash travels part by part. With linear
 * hashing, the fields of the last part belong there however many parts will follow.
 */
export const hashRuns: ValueRuns<Of<'hash'>> = {
  *split(current, runBytes) {
    const { entries, elementBytes } = current().peaks;
    for (const [part, size] of current().partSizes(-Infinity).entries()) {
      let from = 0;
      do {
        const fields = fieldsOf(current(), part, from, runBytes);
        if (size > 0) from += progressOf(fields);
        yield runOf([entries, elementBytes, part + 1], fields);
      } while (from < size);
    }
  },

  add(reader, begun) {
    const entries = reader.integer();
    const elementBytes = reader.integer();
    const parts = reader.integer();
    const hash = begun ?? new HashValue();
    if (begun === undefined) hash.peaks.raiseTo(entries, elementBytes);
    hash.extendTo(parts);
    for (let left = reader.integer(); left > 0; left--) {
      const field = reader.string();
      const text = reader.string();
      const deadlineMs = reader.double();
      mustBeNew(hash.set(field, text));
      if (deadlineMs !== Infinity) hash.setDeadline(field, whole(deadlineMs));
    }
    return hash;
  },
};

function fieldsOf(hash: Of<'hash'>, part: number, from: number, runBytes: number): Item[][] {
  const fields: Item[][] = [];
  let position = 0;
  let bytes = 0;
  for (const entry of hash.entriesOfPart(part)) {
    if (position++ < from) continue;
    const [field, text] = entry;
    fields.push([field, text, hash.deadlineOf(field) ?? Infinity]);
    if ((bytes += field.length + text.length + overheadBytes) >= runBytes) break;
  }
  return fields;
}
