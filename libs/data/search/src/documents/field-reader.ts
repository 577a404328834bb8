import { isOnMap, parseDouble } from '@kiwi/datatypes';
import type { Position } from '@kiwi/datatypes';
import type { Steps } from '@kiwi/keyspace';
import type { Field, TagField, TextField } from '../definition/index-definition.ts';
import { documentBytesMax, fieldValuesMax } from '../limits.ts';
import { readShape } from '../shapes/read-shape.ts';
import { Pace } from '../tables/pace.ts';
import { foldIfShort, foldInSteps } from '../text/fold-in-steps.ts';
import type { Language } from '../text/languages.ts';
import { splitWords } from '../text/split-words.ts';
import type { FieldValue, TagValue, TextValue, Vector } from './document.ts';
import { Fault, tooLarge, tooManyValues } from './fault.ts';
import { bytesOfItem } from './json-items.ts';
import type { Item } from './json-items.ts';
import { faultOfVector } from './vector-fault.ts';

/** The distance between the values of one JSON path, so that no phrase spans two. */
const positionsBetweenValues = 100;
/** Anything longer is no number and no place. */
const numberBytesMax = 400;

// Reasons do not quote values, because FT.INFO and the log show them.
const notANumber = new Fault('the value is not a number');
const severalShapes = new Fault('a GEOSHAPE field can hold only one shape');
const notAPlace = new Fault('the value is not a place on the map, given as longitude,latitude');

/** Turns the values of the fields of one document into what an index keeps. Throws a `Fault`. */
export class FieldReader {
  private readonly stopWords: ReadonlySet<string>;
  private readonly language: Language;
  private readonly pace = new Pace();
  private position = 0;
  private bytes = 0;

  constructor(stopWords: ReadonlySet<string>, language: Language) {
    this.language = language;
    this.stopWords = stopWords;
  }

  /** @param items strings, except for the numbers and vectors of JSON */
  *read(field: Field, items: readonly Item[]): Steps<FieldValue> {
    for (const item of items) this.bytes += bytesOfItem(item);
    if (this.bytes > documentBytesMax) throw tooLarge;
    if (this.pace.isDue(500 + 100 * items.length)) yield;
    const texts = items as readonly string[];
    switch (field.type) {
      case 'TEXT':
        return yield* this.readText(field, texts);
      case 'TAG':
        return yield* this.readTags(field, texts);
      case 'NUMERIC': {
        const numbers = items.map((it) => (typeof it === 'number' ? it : numberOf(it as string)));
        return { type: 'NUMERIC', numbers, sortKey: numbers[0] ?? null };
      }
      case 'GEO': {
        const points: Position[] = [];
        for (const text of texts) {
          points.push(placeOf(text));
          if (this.pace.isDue(1000)) yield;
        }
        return { type: 'GEO', points, sortKey: texts[0] ?? null };
      }
      case 'GEOSHAPE': {
        if (texts.length > 1) throw severalShapes;
        const [text = null] = texts;
        const shape =
          text !== null && field.isIndexed ? yield* readShape(text, field, this.pace) : null;
        return { type: 'GEOSHAPE', shape, sortKey: text };
      }
      case 'VECTOR': {
        const vectors = items as readonly Vector[];
        for (const vector of vectors) {
          const fault = faultOfVector(field, vector);
          if (fault !== null) throw new Fault(fault);
          if (this.pace.isDue(5 * field.dimensions)) yield;
        }
        return { type: 'VECTOR', vectors, sortKey: null };
      }
    }
  }

  private *readText(field: TextField, texts: readonly string[]): Steps<TextValue> {
    const { pace } = this;
    const words: string[] = [];
    const positions: number[] = [];
    for (const text of field.isIndexed ? texts : []) {
      if (words.length > 0) this.position += positionsBetweenValues - 1;
      if (text === '' && field.indexesEmpty) words.push('');
      else yield* splitWords(text, this.stopWords, words, this.language, pace);
      while (positions.length < words.length) {
        positions.push(++this.position);
        if (pace.isDue(10)) yield;
      }
    }
    const [first = null] = texts;
    const sortKey = first !== null && sortsFolded(field) ? yield* foldInSteps(first, pace) : first;
    return { type: 'TEXT', words, positions, sortKey };
  }

  private *readTags(field: TagField, texts: readonly string[]): Steps<TagValue> {
    const { pace } = this;
    const { separator, isCaseSensitive, indexesEmpty } = field;
    const tags = new Set<string>();
    let count = 0;
    for (const text of field.isIndexed ? texts : []) {
      for (let start = 0; start <= text.length;) {
        const found = separator === '' ? -1 : text.indexOf(separator, start);
        const end = found < 0 ? text.length : found;
        const tag = separator === '' ? text : trimmed(text, start, end);
        start = end + 1;
        if (count === fieldValuesMax) throw tooManyValues;
        if (pace.isDue(200 + tag.length)) yield;
        if (tag === '' && !indexesEmpty) continue;
        tags.add(
          isCaseSensitive ? tag : (foldIfShort(tag, pace) ?? (yield* foldInSteps(tag, pace))),
        );
        count++;
      }
    }
    const [first = null] = texts;
    const isFolded = first !== null && !isCaseSensitive && sortsFolded(field);
    const sortKey = isFolded ? yield* foldInSteps(first, pace) : first;
    return { type: 'TAG', tags: [...tags], sortKey };
  }
}

function sortsFolded(field: Field): boolean {
  return field.isSortable && !field.isUnnormalized;
}

/** A part of a text without the blanks around it. */
function trimmed(text: string, from: number, to: number): string {
  let start = from;
  let end = to;
  while (start < end && isBlank(text.charCodeAt(start))) start++;
  while (end > start && isBlank(text.charCodeAt(end - 1))) end--;
  return text.slice(start, end);
}

/** `trim` would also take 0xa0, which ends characters such as `à`. */
function isBlank(byte: number): boolean {
  return byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);
}

function numberOf(text: string): number {
  const number = text.length > numberBytesMax ? null : parseDouble(text);
  if (number === null) throw notANumber;
  return number;
}

function placeOf(text: string): Position {
  const parts = text.length > numberBytesMax ? null : /^ *([^ ,]+)[ ,]+([^ ,]+) *$/.exec(text);
  const longitude = parseDouble(parts?.[1] ?? '');
  const latitude = parseDouble(parts?.[2] ?? '');
  if (longitude === null || latitude === null || !isOnMap({ longitude, latitude })) throw notAPlace;
  return { longitude, latitude };
}
