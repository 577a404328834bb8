import type { ApplyContext } from '../machine/machine.ts';
import type { Changes, Row, Rows } from './rows.ts';

/** A user's machine with its state. */
export interface Store {
  /** What the next `commit` writes. Null if the state is in memory. */
  readonly changes: Changes | null;
  apply(command: unknown, context: ApplyContext): unknown;
  /** Runs a query. Its answer shares nothing with the state. */
  read(query: (state: unknown) => unknown): unknown;
  commit?(): Promise<void>;
  /** The rows of the user's state at the time of this call. */
  snapshot(): Rows;
  /** Replaces everything by the rows of a snapshot. */
  restore(progress: Row, others: AsyncIterable<Row>): Promise<void>;
}

export const otherStorage = 'the snapshot was made by a machine with another kind of storage';
