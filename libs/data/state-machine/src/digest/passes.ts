import type { ContentText, ContentVisitor } from '@kiwi/keyspace';
import { ContentHash, workPerWindow } from './content-hash.ts';

/**
 * Makes consecutive passes over a page in one visit. A page that exceeds the cache comes from the
 * disk at every visit, so a visit for each pass would hold up the node for seconds.
 */
export class Passes implements ContentVisitor {
  wantsShortPages = false;
  readonly #hashes: ContentHash[];
  readonly #workLeft: number;

  /** A pass counts only if those before it take less than `workLeft`. The first always counts. */
  constructor(first: number, workLeft: number, ...owner: readonly string[]) {
    this.#workLeft = workLeft;
    const length = Math.max(1, Math.ceil(workLeft / workPerWindow));
    this.#hashes = Array.from({ length }, (_, i) => {
      const hash = new ContentHash();
      hash.beginPage(first + i, ...owner);
      return hash;
    });
  }

  element(text: ContentText): void {
    this.#inEach((hash) => hash.element(text));
  }

  member(name: string, value?: string | number): void {
    this.#inEach((hash) => hash.member(name, value));
  }

  detail(...facts: readonly (string | number | bigint)[]): void {
    this.#inEach((hash) => hash.detail(...facts));
  }

  /** Adds the passes that the page has needed to `total`, and returns their number. */
  addTo(total: ContentHash): number {
    const last = this.#hashes.findIndex((hash) => !hash.needsAnotherPass);
    const needed = last < 0 ? this.#hashes : this.#hashes.slice(0, last + 1);
    for (const hash of needed) total.add(hash);
    return needed.length;
  }

  #inEach(visit: (hash: ContentHash) => void): void {
    let work = 0;
    for (const [i, hash] of this.#hashes.entries()) {
      visit(hash);
      work += hash.work;
      if (work >= this.#workLeft) this.#hashes.length = i + 1;
    }
  }
}
