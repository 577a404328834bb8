import { CommandError } from '@kiwi/commands';
import type { Steps } from '@kiwi/keyspace';
import type { IndexView } from '../index/index-view.ts';
import { countBits } from '../index/text-index.ts';
import type { Vocabulary } from '../index/vocabulary.ts';
import { wildcardWorkMax } from '../limits.ts';
import { matcherOf } from '../query/pattern-matcher.ts';
import type { Pattern } from '../query/query-tree.ts';
import type { Pace } from '../tables/pace.ts';
import type { PostingsVisitor } from '../tables/postings.ts';
import { compareTexts, sorted } from '../tables/sorting.ts';
import type { TermBudget } from './term-budget.ts';

/** Which terms are wanted. */
interface TermSearch {
  readonly vocabulary: Vocabulary;
  /** Null stands for all terms. */
  readonly pattern: Pattern | null;
  /** For words: 1 at the positions of the fields in which they count. Null for tags. */
  readonly fields: Uint8Array | null;
  readonly budget: TermBudget;
}

/**
 * The terms that fit a pattern and that a document of the view has, sorted. The vocabulary has
 * others too, which depend on its history and so must not count for a limit.
 */
export function* liveTerms(view: IndexView, search: TermSearch, pace: Pace): Steps<string[]> {
  const { vocabulary, pattern, fields, budget } = search;
  const fits = pattern === null ? null : matcherOf(pattern);
  const isSlow = pattern?.kind === 'fuzzy' || pattern?.kind === 'wildcard';
  const byteWork = isSlow ? 10 + pattern.text.length : 1;
  const lengthMax = pattern?.kind === 'wildcard' ? wildcardWorkMax / pattern.text.length : Infinity;
  const findsLive = liveFinder(view, fields);
  const found: string[] = [];
  for (const terms of vocabulary.candidates(pattern)) {
    for (const term of terms) {
      const text = vocabulary.textOf(term);
      const mayFit = fits === null || text.length > lengthMax || fits(text);
      if (mayFit && (yield* vocabulary.postings.scan(term, pace, findsLive))) {
        if (text.length > lengthMax) throw tooLongForWildcard(text.length);
        budget.count(text);
        found.push(text);
      }
      if (pace.isDue(150 + byteWork * text.length)) yield;
    }
    if (pace.isDue(10_000)) yield;
  }
  return yield* sorted(found, compareTexts, pace);
}

function tooLongForWildcard(length: number): CommandError {
  return new CommandError(
    `ERR The index has a word or tag of ${length} bytes, which is too long for this wildcard ` +
      'pattern. Use a shorter pattern, or a prefix, suffix or infix.',
  );
}

function liveFinder({ documents }: IndexView, fields: Uint8Array | null): PostingsVisitor {
  return (words, from, to) => {
    for (let at = from; at < to; at += fields === null ? 1 : 2) {
      if (!documents.has(words[at] as number)) continue;
      if (fields === null || fields[(words[at + 1] as number) >>> countBits] === 1) return true;
    }
    return false;
  };
}
