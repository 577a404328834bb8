import { foldCase } from '../string/fold-case.ts';
import type { ReadonlySuggestionDictionary } from './suggestion-dictionary.ts';
import { entryOf, suggestionOf } from './suggestion-entry.ts';
import type { Suggestion } from './suggestion-entry.ts';

// These figures and the rounding give the scores that Redis shows.
const exactScore = 2 ** 31;
/** It is e to the power of -2. `Math.exp` may differ between releases of Node.js. */
const typoFactor = 0.1353352832366127;

/** Finding the range of a prefix costs about as much as ranking this many entries. */
const stepsPerRange = 20;

export interface Completions {
  /** Each has its score for this prefix. Equal ones are in the order of their folded texts. */
  readonly best: readonly Suggestion[];
  /** The work that it took. It follows from the content alone. */
  readonly steps: number;
}

/** The best suggestions that begin with a prefix, or with `isFuzzy` within one edit of it. */
export function completionsOf(
  dictionary: ReadonlySuggestionDictionary,
  prefix: string,
  { count, isFuzzy }: { readonly count: number; readonly isFuzzy: boolean },
): Completions {
  if (prefix.includes('\0')) return { best: [], steps: 0 };
  const folded = foldCase(prefix);
  const exact = entryOf(folded);
  const { starts, tries } = isFuzzy
    ? variantsOf(dictionary, folded)
    : { starts: [folded], tries: 1 };
  let best: { readonly entry: string; readonly score: number }[] = [];
  let lowest: number | undefined;
  const trim = () => {
    best = best.sort((a, b) => b.score - a.score || 0).slice(0, count);
    lowest = best[count - 1]?.score;
  };
  const rank = (entry: string, stored: number) => {
    let score =
      entry.charCodeAt(folded.length) === 0 && entry.startsWith(exact) ? exactScore : stored;
    // The rest only brings a score closer to 0.
    if (lowest !== undefined && Math.max(score, 0) <= lowest) return;
    if (isFuzzy && !entry.startsWith(folded)) score = Math.fround(score * typoFactor);
    score = Math.fround(score / Math.sqrt(1 + Math.abs(lengthOf(entry) - prefix.length)));
    if (lowest !== undefined && score <= lowest) return;
    if (best.push({ entry, score }) >= 2 * count) trim();
  };
  let steps = tries * (stepsPerRange + prefix.length);
  for (const start of starts) {
    const [from, end] = dictionary.rangeOf(start);
    dictionary.forRange(from, end - from, rank);
    steps += end - from;
  }
  trim();
  return { best: best.map(({ entry, score }) => suggestionOf(entry, score)), steps };
}

/** The prefixes within one edit that have entries, in order. None begins with another. */
function variantsOf(dictionary: ReadonlySuggestionDictionary, prefix: string) {
  const variants = [prefix];
  let tries = 1;
  const add = (variant: string) => {
    const [from, end] = dictionary.rangeOf(variant);
    if (from < end) variants.push(variant);
    tries++;
  };
  for (let at = 0; at < prefix.length; at = endOfCharacter(prefix, at)) {
    const head = prefix.slice(0, at);
    const tail = prefix.slice(endOfCharacter(prefix, at));
    add(head + tail);
    // The prefix without its last character covers every other edit there.
    if (tail === '') break;
    const [, end] = dictionary.rangeOf(head);
    for (let [, next] = dictionary.rangeOf(`${head}\0`); next < end;) {
      const entry = dictionary.entryAt(next);
      const branch = entry.slice(0, endOfCharacter(entry, at));
      add(branch + tail);
      add(branch + prefix.slice(at));
      [, next] = dictionary.rangeOf(branch);
    }
  }
  const starts: string[] = [];
  for (const variant of variants.sort()) {
    if (starts.length === 0 || !variant.startsWith(starts.at(-1) as string)) starts.push(variant);
  }
  return { starts, tries };
}

function endOfCharacter(text: string, at: number): number {
  let end = at + 1;
  while (end < text.length && (text.charCodeAt(end) & 0xc0) === 0x80) end++;
  return end;
}

/** The number of UTF-8 characters in the text of an entry. */
function lengthOf(entry: string): number {
  let length = 0;
  for (let at = 0; entry.charCodeAt(at) > 0; at = endOfCharacter(entry, at)) length++;
  return length;
}
