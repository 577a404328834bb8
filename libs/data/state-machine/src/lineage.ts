import { hash32 } from '@kiwi/datatypes';
import type { Entry, LogIndex, Term } from '@kiwi/raft-core';

/** The commands of one term in the log. */
export interface CommandTerm {
  readonly term: Term;
  /** Two copies of a cluster may reach the same term, but not with the same id. */
  readonly id: number;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
}

/** A backup that has missed more terms than this no longer recognizes its cluster. */
export const lineageTermsMax = 256;
/** They include the timestamp of every kind of entry, and the random seed of a batch. */
const identifyingBytes = 48;

/**
 * Remembers the last terms of the log beyond its compaction. A backup thereby tells this cluster
 * from a copy of it that has gone its own way.
 */
export class Lineage {
  #terms: { -readonly [Field in keyof CommandTerm]: CommandTerm[Field] }[] = [];

  /** They are in ascending order. The last one changes with each entry. */
  get terms(): readonly CommandTerm[] {
    return this.#terms;
  }

  add({ index, term, data }: Entry): void {
    const last = this.#terms[this.#terms.length - 1];
    if (last?.term === term) {
      last.lastIndex = index;
      return;
    }
    const id = hash32(String.fromCharCode(...data.subarray(0, identifyingBytes)));
    this.#terms.push({ term, id, firstIndex: index, lastIndex: index });
    if (this.#terms.length > lineageTermsMax) this.#terms.shift();
  }

  list(): CommandTerm[] {
    return this.#terms.map((one) => ({ ...one }));
  }

  replaceWith(terms: readonly CommandTerm[]): void {
    this.#terms = terms.map((one) => ({ ...one }));
  }
}
