import type { Steps } from '@kiwi/keyspace';
import { wildcardWorkMax } from '../limits.ts';
import type { Budget } from '../queries/budget.ts';
import { matcherOf } from '../query/pattern-matcher.ts';
import { childrenOf } from '../query/query-tree.ts';
import type { Pattern, QueryNode } from '../query/query-tree.ts';
import type { Language } from '../text/languages.ts';
import { WordCursor } from '../text/split-words.ts';
import { stemOf, stemWorkOf } from '../text/stem.ts';

/** A word that the query seeks, or a run of ideographs. It counts in words of the text. */
export interface Mark {
  readonly first: number;
  last: number;
  /** The clause that has found it. */
  readonly node: QueryNode;
}

export interface MarkedText {
  readonly text: string;
  /** Where each word lies, stop words too. */
  readonly starts: readonly number[];
  readonly ends: readonly number[];
  readonly marks: readonly Mark[];
}

/** How an index reads a text. */
interface Analysis {
  readonly language: Language;
  readonly isStemmed: boolean;
}

interface SoughtPattern {
  readonly node: QueryNode;
  readonly pattern: Pattern;
  readonly fits: (word: string) => boolean;
}

const wordBytes = 16;
const markBytes = 56;

/** The words, stems, synonyms and patterns of a query that are not negated. */
export class SoughtWords {
  readonly #words = new Map<string, QueryNode>();
  readonly #stems = new Map<string, QueryNode>();
  readonly #patterns: SoughtPattern[] = [];
  readonly #stopWords: ReadonlySet<string>;

  constructor(root: QueryNode, stopWords: ReadonlySet<string>) {
    this.#stopWords = stopWords;
    this.#add(root);
  }

  *mark(text: string, { language, isStemmed }: Analysis, budget: Budget): Steps<MarkedText> {
    const starts: number[] = [];
    const ends: number[] = [];
    const marks: Mark[] = [];
    const stems = isStemmed && this.#stems.size > 0 ? this.#stems : null;
    const work = 300 + (stems === null ? 0 : stemWorkOf(language));
    for (const cursor = new WordCursor(text, language); cursor.advance();) {
      const { word } = cursor;
      const first = starts.push(cursor.start) - 1;
      ends.push(cursor.end);
      budget.hold(wordBytes);
      if (budget.pace.isDue(work + 10 * word.length)) yield;
      if (!cursor.isIdeograph && this.#stopWords.has(word)) continue;
      const whole = this.#words.get(word) ?? stems?.get(word) ?? stems?.get(stemOf(word, language));
      // A pattern stands for a single ideograph, and not for the one that happens to follow it.
      const alone = cursor.isBigram ? text.slice(cursor.start, cursor.end) : word;
      const node = whole ?? (yield* this.#patternOf(alone, budget));
      if (node === undefined) continue;
      const last = first + Number(cursor.isBigram && whole !== undefined);
      const previous = marks.at(-1);
      if (previous?.last === first) previous.last = last;
      else marks.push({ first, last, node });
      budget.hold(markBytes);
    }
    return { text, starts, ends, marks };
  }

  *#patternOf(word: string, { pace }: Budget): Steps<QueryNode | undefined> {
    for (const { node, pattern, fits } of this.#patterns) {
      const work = word.length * pattern.text.length;
      // In a field that the query searches, such a word has already caused an error.
      if (pattern.kind === 'wildcard' && work > wildcardWorkMax) continue;
      if (pace.isDue(30 + work)) yield;
      if (fits(word)) return node;
    }
    return undefined;
  }

  #add(node: QueryNode): void {
    if (node.kind === 'word') {
      for (const word of [node.word, ...(node.synonyms ?? [])]) this.#words.set(word, node);
      if (node.stem !== null) this.#stems.set(node.stem, node);
    } else if (node.kind === 'expansion') {
      this.#patterns.push({ node, pattern: node.pattern, fits: matcherOf(node.pattern) });
    } else if (node.kind !== 'not') {
      for (const child of childrenOf(node)) this.#add(child);
    }
  }
}
