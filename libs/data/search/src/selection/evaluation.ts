import type { Steps } from '@kiwi/keyspace';
import type { IndexView } from '../index/index-view.ts';
import { spareSetsMax } from '../tables/document-set.ts';
import type { DocumentSet } from '../tables/document-set.ts';
import { Pace, pieceLength } from '../tables/pace.ts';
import type { SelectionInputs } from './selection.ts';

/** A set with all documents takes this many bytes for each. */
const setBytesPerDocument = 18;

const reportedBytesMin = 1024 * 1024;

/** What all parts of one selection share. */
export class Evaluation {
  readonly view: IndexView;
  readonly inputs: SelectionInputs;
  readonly pace = new Pace();
  private sets = 0;
  private heldBytes = 0;
  private reportedBytes = 0;

  constructor(view: IndexView, inputs: SelectionInputs) {
    this.view = view;
    this.inputs = inputs;
  }

  /** An empty set for documents of the view. */
  takeSet(): DocumentSet {
    this.sets++;
    this.report();
    return this.view.tables.spareSets.take(this.view.end);
  }

  giveBack(set: DocumentSet | null): void {
    if (set === null) return;
    this.sets--;
    this.view.tables.spareSets.giveBack(set);
  }

  /** Asks the node for further memory, or with a negative number gives some back. */
  hold(bytes: number): void {
    this.heldBytes += bytes;
    this.report();
  }

  /** The index counts its spare sets itself. A deeply nested query needs more. */
  private report(): void {
    const further = Math.max(0, this.sets - spareSetsMax);
    const bytes = this.heldBytes + further * setBytesPerDocument * this.view.end;
    if (bytes < this.reportedBytes + reportedBytesMin) return;
    this.reportedBytes = bytes;
    this.inputs.hold?.(bytes);
  }
}

/** The documents that are still in question. Null stands for all of the view. */
export type Scope = DocumentSet | null;

export function isInScope({ documents }: IndexView, scope: Scope, document: number): boolean {
  return scope === null ? documents.has(document) : scope.has(document);
}

/** Calls `visit` for each document of a scope. `work` is what one call costs. */
export function* visitScope(
  { view, pace }: Evaluation,
  scope: Scope,
  work: number,
  visit: (document: number) => void,
): Steps {
  if (scope === null) {
    const { documents } = view;
    for (let document = documents.next(0); document > 0;) {
      let visits = 0;
      for (; document > 0 && visits < pieceLength; visits++) {
        visit(document);
        document = documents.next(document + 1);
      }
      if (pace.isDue((work + 10) * visits)) yield;
    }
  } else {
    for (let from = 0; from < scope.size; from += pieceLength) {
      const to = Math.min(scope.size, from + pieceLength);
      for (let at = from; at < to; at++) visit(scope.documents[at] as number);
      if (pace.isDue(work * (to - from))) yield;
    }
  }
}
