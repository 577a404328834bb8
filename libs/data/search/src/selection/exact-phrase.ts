import { anyLanguage } from '../index/stems.ts';
import type { Clause, Proximity, WordForm } from './plan.ts';

/**
 * Finds adjacent words in one pass over a document, however often the phrase repeats them (Knuth,
 * Morris and Pratt, SIAM Journal on Computing 6(2), 1977).
 */
export class ExactPhrase {
  private readonly terms: readonly number[];
  private readonly fields: Uint8Array;
  /** For each start of the phrase, by its length, the longest shorter start that it ends with. */
  private readonly fallbacks = [0, 0];
  private matched = 0;
  private position = 0;

  private constructor(terms: readonly number[], fields: Uint8Array) {
    this.terms = terms;
    this.fields = fields;
    for (let length = 1; length < terms.length; length++) {
      this.fallbacks.push(this.extended(this.fallbacks[length] as number, terms[length] as number));
    }
  }

  /** Null unless the children are plain words in the same fields, which must be adjacent. */
  static of(children: readonly Clause[], { inOrder, slop }: Proximity): ExactPhrase | null {
    if (!inOrder || slop !== 0) return null;
    const forms = children.map(onlyFormOf);
    const fields = forms[0]?.fields;
    if (fields === undefined) return null;
    const isPlain = (form: WordForm | undefined): form is WordForm =>
      form?.languages === anyLanguage && Buffer.compare(form.fields, fields) === 0;
    if (!forms.every(isPlain)) return null;
    const terms = forms.map(({ term }) => term);
    return new ExactPhrase(terms, fields);
  }

  /** Begins a document. */
  reset(): void {
    this.matched = 0;
  }

  /** Takes the next word, and returns whether it ends the phrase. Other words may be left out. */
  take(term: number, field: number, position: number): boolean {
    const matched = position === this.position + 1 ? this.matched : 0;
    this.position = position;
    this.matched = this.fields[field] === 1 ? this.extended(matched, term) : 0;
    return this.matched === this.terms.length;
  }

  private extended(matched: number, term: number): number {
    let length = matched;
    while (length > 0 && this.terms[length] !== term) length = this.fallbacks[length] as number;
    return this.terms[length] === term ? length + 1 : 0;
  }
}

function onlyFormOf(clause: Clause): WordForm | undefined {
  const forms = clause.kind === 'words' && clause.words.length === 1 ? clause.words[0]?.forms : [];
  return forms?.length === 1 ? forms[0] : undefined;
}
