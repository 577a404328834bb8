import type { Steps } from '@kiwi/keyspace';
import type { IndexDefinition } from '../definition/index-definition.ts';
import type { Document, Unindexable } from '../documents/document.ts';
import type { VectorField } from '../vectors/vector-field.ts';
import type { HiddenKeys, IndexView } from './index-view.ts';

/** The documents of one definition. */
export interface SearchIndex {
  readonly definition: IndexDefinition;
  /** The number of documents. */
  readonly size: number;
  /** The number of keys whose present value cannot be indexed. */
  readonly failures: number;
  /** The bytes of memory that the index holds. */
  readonly bytes: number;
  /**
   * Replaces what the index knows of a key. Null removes it. Views see the change from the last
   * step on. An update must end before the next begins, but anything else may run between steps.
   */
  update(key: string, content: Document | Unindexable | null): Steps;
  /** The present version. The caller must release it. */
  pin(hidden?: HiddenKeys): Steps<IndexView>;
  /** Whether `compact` would give enough back. */
  readonly needsCompaction: boolean;
  /** Drops the replaced documents that no view sees. Anything may run between its steps. */
  compact(): Steps;
  /** The vectors of a field, by its position. */
  vectorsOf(field: number): VectorField;
  /** Gives all memory back. */
  release(): void;
}
