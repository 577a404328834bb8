// All members must compute the same scores. JavaScript defines the results of + - * / exactly, but
// not those of Math.log, so this file has a logarithm of its own.
import type { Scorer } from './selection.ts';

/** How soon repeats of a word stop adding to its score, and how much a document's length counts. */
const k1 = 1.2;
const b = 0.75;

/** What a word is worth, if `having` of all `documents` have it. */
export function rarityOf(scorer: Scorer, documents: number, having: number): number {
  // The sums of shards can be older than a view, and then lack the word or all documents.
  const n = Math.max(1, having);
  const all = Math.max(n, documents);
  // Clients know TFIDF from Redis, whose scores show a whole number here.
  if (scorer === 'TFIDF') return 31 - Math.clz32(1 + (all + 1) / n);
  return logarithm(1 + (all - n + 0.5) / (n + 0.5));
}

export function averageLengthOf(documents: number, words: number): number {
  return documents > 0 && words > 0 ? words / documents : 1;
}

/** The share of a word's rarity that a document earns with BM25STD. */
export function bm25Share(frequency: number, length: number, averageLength: number): number {
  return (frequency * (k1 + 1)) / (frequency + k1 * (1 - b + (b * length) / averageLength));
}

/** The same with TFIDF. `peak` is the frequency of the document's most frequent word. */
export function tfidfShare(frequency: number, peak: number): number {
  return peak > 0 ? frequency / peak : 0;
}

/** What the query `*` earns with TFIDF: as much as one occurrence of a common word. */
export function tfidfOfAll(peak: number): number {
  return 1 / Math.max(1, peak);
}

/** The natural logarithm of a number from 1 on, by the series of 2 artanh.  */
function logarithm(value: number): number {
  let halvings = 0;
  let scaled = value;
  for (; scaled > Math.SQRT2; scaled /= 2) halvings++;
  const ratio = (scaled - 1) / (scaled + 1);
  let series = 0;
  for (let odd = 25; odd > 0; odd -= 2) series = series * ratio * ratio + 1 / odd;
  return halvings * Math.LN2 + 2 * ratio * series;
}
