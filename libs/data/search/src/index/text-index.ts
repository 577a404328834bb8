import type { Steps } from '@kiwi/keyspace';
import type { IndexDefinition } from '../definition/index-definition.ts';
import type { Document, TextValue } from '../documents/document.ts';
import { Blobs } from '../tables/blobs.ts';
import { Column, DoubleColumn } from '../tables/column.ts';
import type { Pace } from '../tables/pace.ts';
import { fieldWeightsOf } from './field-weights.ts';
import { Stems } from './stems.ts';
import { Vocabulary } from './vocabulary.ts';

/** The second word of a posting has the field's position above this many bits of a count. */
export const countBits = 21;
export const countMax = (1 << countBits) - 1;

/** The words of all TEXT fields. A document has one posting for each of its words and fields. */
export class TextIndex {
  readonly vocabulary: Vocabulary;
  readonly stems: Stems;
  readonly weights: Float64Array;
  /** How many words each document has. */
  readonly lengths = new Column();
  /** The weighted frequency of each document's most frequent word. */
  readonly peaks = new DoubleColumn();
  /**
   * The terms of each document in their order, for phrases. A run of adjacent words begins with
   * the complement of its field, which is negative, and the position of its first word.
   */
  readonly streams = new Blobs();
  /** What the weights of fields add to each length. It is mostly 0, which takes no memory. */
  private readonly extraLengths = new DoubleColumn();
  private readonly isStemmed: boolean;
  private readonly fields: readonly number[];

  constructor(definition: IndexDefinition, seed: number) {
    const fields = definition.fields.filter((field) => field.type === 'TEXT' && field.isIndexed);
    this.isStemmed = fields.some((field) => field.type === 'TEXT' && field.isStemmed);
    this.fields = fields.map((field) => field.position);
    this.stems = new Stems(definition.language, seed);
    this.vocabulary = new Vocabulary(seed, 2, this.isStemmed ? this.stems : null);
    this.weights = fieldWeightsOf(definition);
  }

  get bytes(): number {
    const { vocabulary, stems, lengths, extraLengths, peaks, streams } = this;
    const columns = lengths.bytes + extraLengths.bytes + peaks.bytes;
    return vocabulary.bytes + stems.bytes + streams.bytes + columns;
  }

  /** The length of a document if each word counts by the weight of its field. */
  weightedLengthOf(document: number): number {
    return this.lengths.get(document) + this.extraLengths.get(document);
  }

  *add(document: number, { values, language }: Document, pace: Pace): Steps {
    const foreign = this.isStemmed ? this.stems.addDocument(document, language) : 0;
    let weightedLength = 0;
    let length = 0;
    let runs = 0;
    let peak = 0;
    let written = 0;
    for (const field of this.fields) {
      const positions = (values[field] as TextValue | null)?.positions ?? [];
      length += positions.length;
      weightedLength += positions.length * (this.weights[field] as number);
      for (let i = 0; i < positions.length; i++) {
        if (beginsRun(positions, i)) runs++;
        if (pace.isDue(5)) yield;
      }
    }
    this.streams.resize(document, 4 * (length + 2 * runs));
    for (const field of this.fields) {
      const value = values[field] as TextValue | null;
      for (let i = 0; value !== null && i < value.words.length; i++) {
        const word = value.words[i] as string;
        const term = this.vocabulary.enter(word, pace);
        if (foreign > 0) this.stems.addForeign(term, word, foreign, pace);
        peak = Math.max(peak, this.count(term, document, field));
        const from = this.streams.open(document);
        const { words } = this.streams.page;
        if (beginsRun(value.positions, i)) {
          words[from + written++] = ~field;
          words[from + written++] = value.positions[i] as number;
        }
        words[from + written++] = term;
        if (pace.isDue(300 + 2 * word.length)) yield;
      }
    }
    this.lengths.set(document, length);
    this.extraLengths.set(document, weightedLength - length);
    this.peaks.set(document, peak);
  }

  /** Frees what belongs to the document alone. Its postings wait for a sweep. */
  drop(document: number): void {
    this.streams.resize(document, 0);
    this.lengths.set(document, 0);
    this.extraLengths.set(document, 0);
    this.stems.drop(document);
    this.peaks.set(document, 0);
  }

  /** Counts one occurrence, and returns the word's weighted frequency in the document so far. */
  private count(term: number, document: number, field: number): number {
    const { postings } = this.vocabulary;
    const from = postings.tails.open(term);
    const { words } = postings.tails.page;
    const last = from + (postings.tails.lengthOf(term) >>> 2) - 2;
    let frequency = this.weights[field] as number;
    for (let at = last; at >= from && words[at] === document; at -= 2) {
      const entry = words[at + 1] as number;
      frequency += (entry & countMax) * (this.weights[entry >>> countBits] as number);
    }
    const entry = last >= from && words[last] === document ? (words[last + 1] as number) : 0;
    if (entry === 0 || entry >>> countBits !== field) {
      const at = postings.append(term, document);
      postings.tails.page.words[at + 1] = (field << countBits) | 1;
    } else if ((entry & countMax) < countMax) words[last + 1] = entry + 1;
    return frequency;
  }
}

function beginsRun(positions: readonly number[], i: number): boolean {
  return i === 0 || positions[i] !== (positions[i - 1] as number) + 1;
}
