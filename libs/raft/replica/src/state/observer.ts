import type { CompareNote } from './notes.ts';
import type { Store } from './store.ts';

/** Compares the state with those of the other members. */
export interface StateObserver {
  /** Why nobody may get answers from this state, or null. */
  readonly refusal: Error | null;
  /** The store has the state at the note only during this call. */
  compare(note: CompareNote, results: number | null, store: Pick<Store, 'digest'>): void;
  /** The verdict may have changed. */
  judged(): void;
  isFitToVote(nodeId: string): boolean;
  warn(text: string): void;
}
