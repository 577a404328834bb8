import type { Steps } from '@kiwi/keyspace';
import type { IndexView } from '../index/index-view.ts';
import type { DocumentSet } from '../tables/document-set.ts';
import { pieceLength } from '../tables/pace.ts';
import type { Pace } from '../tables/pace.ts';
import type { SelectionInputs } from './selection.ts';

/** What all parts of one selection share. */
export interface Evaluation {
  readonly view: IndexView;
  readonly inputs: SelectionInputs;
  readonly pace: Pace;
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
