// Phrases, SLOP and INORDER. Each child of a clause stands for the positions of its words. The
// clause needs one position of each, with at most `slop` other words between first and last.
import type { Steps } from '@kiwi/keyspace';
import type { Stems } from '../index/stems.ts';
import type { TextIndex } from '../index/text-index.ts';
import type { Blobs } from '../tables/blobs.ts';
import type { DocumentSet } from '../tables/document-set.ts';
import type { Evaluation } from './evaluation.ts';
import { ExactPhrase } from './exact-phrase.ts';
import type { AndClause, Clause, Proximity } from './plan.ts';

/** A reason why a term gives a position to a child. */
interface Source {
  readonly child: number;
  readonly fields: Uint8Array;
  readonly languages: number;
  /** The alternatives around the word, which must all match the document. */
  readonly conditions: readonly AndClause[];
}

/** The work after which a walk through a document looks at its pace. */
const walkWork = 20_000;

/** Adds the candidates in which the children's words are close enough. All match every child. */
export function* collectClose(
  { view, pace }: Evaluation,
  children: readonly Clause[],
  proximity: Proximity,
  candidates: DocumentSet,
  into: DocumentSet,
): Steps {
  const placed = children.filter(mayHavePositions);
  const walk = new Walk(view.tables.text, proximity, placed);
  for (const [child, clause] of placed.entries()) {
    for (const [term, source] of sourcesOf(clause, child, [])) {
      walk.addSource(term, source);
      if (pace.isDue(300)) yield;
    }
  }
  // A child such as `(word | @tag:{x})` may match without a word, and then does not count.
  const passes = placed.every(alwaysHasPositions) ? [false] : [true, false];
  for (let at = 0; at < candidates.size; at++) {
    const document = candidates.documents[at] as number;
    for (const isSurvey of passes) {
      walk.begin(document, isSurvey);
      while (!walk.isEnded) if (pace.isDue(walk.advance())) yield;
    }
    if (walk.isClose) into.add(document);
    if (pace.isDue(100 + 5 * placed.length)) yield;
  }
}

/** Reads the words of one document after the other. */
class Walk {
  isEnded = false;
  isClose = false;
  private readonly streams: Blobs;
  private readonly stems: Stems;
  private readonly proximity: Proximity;
  /** If it is set, it takes the place of the marks. */
  private readonly phrase: ExactPhrase | null;
  /** By term, in the order of the children. */
  private readonly sources = new Map<number, Source[]>();
  /** Spares most look-ups: 1 at the low bits of each term that has sources. */
  private readonly sieve = new Uint8Array(1024);
  /** The place of each child among those that count in this document, or -1. */
  private readonly ranks: number[];
  private counted: number;
  /**
   * By rank, and 0 for none. In order, it is the latest start of a chain up to that child, and
   * otherwise the child's latest position.
   */
  private readonly marks: number[];
  /** A survey only finds the children that count. */
  private isSurvey = false;
  private document = 0;
  private read = 0;
  private field = 0;
  private position = 0;

  constructor({ streams, stems }: TextIndex, proximity: Proximity, children: readonly Clause[]) {
    this.streams = streams;
    this.stems = stems;
    this.proximity = proximity;
    this.phrase = ExactPhrase.of(children, proximity);
    this.ranks = children.map((_, child) => child);
    this.marks = this.ranks.map(() => 0);
    this.counted = children.length;
  }

  addSource(term: number, source: Source): void {
    const known = this.sources.get(term);
    if (known === undefined) this.sources.set(term, [source]);
    else known.push(source);
    this.sieve[term & 1023] = 1;
  }

  begin(document: number, isSurvey: boolean): void {
    const { ranks } = this;
    if (isSurvey) ranks.fill(-1);
    else if (this.isSurvey) {
      this.counted = 0;
      for (const [child, rank] of ranks.entries()) if (rank >= 0) ranks[child] = this.counted++;
    }
    if (this.phrase === null) this.marks.fill(0);
    else this.phrase.reset();
    this.isSurvey = isSurvey;
    this.document = document;
    this.read = 0;
    this.isEnded = this.isClose = !isSurvey && this.counted <= 1;
  }

  /** Reads some more words, and returns the work. */
  advance(): number {
    const length = this.streams.lengthOf(this.document) >>> 2;
    const from = this.streams.open(this.document);
    const { words } = this.streams.page;
    let work = 0;
    for (; this.read < length && work < walkWork && !this.isClose; work += 5) {
      const word = words[from + this.read++] as number;
      if (word < 0) {
        this.field = ~word;
        this.position = words[from + this.read++] as number;
        continue;
      }
      const sources = this.sieve[word & 1023] === 1 ? this.sources.get(word) : undefined;
      if (sources !== undefined) work += this.note(word, sources);
      this.position++;
    }
    this.isEnded = this.isClose || this.read === length;
    return work;
  }

  private note(term: number, sources: readonly Source[]): number {
    const { marks, ranks, position, counted, phrase } = this;
    if (phrase !== null) {
      this.isClose = phrase.take(term, this.field, position);
      return 40;
    }
    const { inOrder, slop } = this.proximity;
    let work = 30 + 3 * counted;
    // Later children come first, so that one word does not serve two links of a chain.
    for (let i = sources.length - 1; i >= 0; i--) {
      const { child, fields, languages, conditions } = sources[i] as Source;
      work += 10 + 10 * conditions.length;
      if (fields[this.field] !== 1 || !this.meets(conditions)) continue;
      if (!this.stems.isWrittenIn(this.document, languages)) continue;
      const rank = ranks[child] as number;
      if (this.isSurvey) ranks[child] = 0;
      else marks[rank] = inOrder && rank > 0 ? (marks[rank - 1] as number) : position;
    }
    if (this.isSurvey) return work;
    let start = marks[counted - 1] as number;
    for (let rank = 0; !inOrder && rank < counted; rank++) {
      start = Math.min(start, marks[rank] as number);
    }
    this.isClose = start > 0 && position - start - (counted - 1) <= slop;
    return work;
  }

  private meets(conditions: readonly AndClause[]): boolean {
    for (const { matches } of conditions) if (matches?.has(this.document) !== true) return false;
    return true;
  }
}

function* sourcesOf(
  clause: Clause,
  child: number,
  around: readonly AndClause[],
): Generator<[term: number, source: Source], void, undefined> {
  if (clause.kind === 'words') {
    for (const { forms } of clause.words) {
      for (const { term, fields, languages } of forms) {
        yield [term, { child, fields, languages, conditions: around }];
      }
    }
  }
  const conditions = clause.kind === 'and' && clause.keepsMatches ? [...around, clause] : around;
  for (const part of partsOf(clause)) yield* sourcesOf(part, child, conditions);
}

/** The clauses whose positions count for this one. */
function partsOf(clause: Clause): readonly Clause[] {
  if (clause.kind === 'and' || clause.kind === 'or') return clause.children;
  return clause.kind === 'weighted' ? [clause.child] : [];
}

function mayHavePositions(clause: Clause): boolean {
  return clause.kind === 'words' || partsOf(clause).some(mayHavePositions);
}

function alwaysHasPositions(clause: Clause): boolean {
  if (clause.kind === 'or') return clause.children.every(alwaysHasPositions);
  return clause.kind === 'words' || partsOf(clause).some(alwaysHasPositions);
}
