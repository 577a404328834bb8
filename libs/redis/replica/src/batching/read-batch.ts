import type { Operation } from '../operations/operation.ts';
import type { WriteBatch } from './write-batch.ts';

/** Operations that need a read point but no entry. */
export class ReadBatch {
  readonly operations: Operation[];
  readonly formedMs: number;
  /** Starts at 1 and increases by one per read batch. Deferred reads that go on have 0. */
  readonly id: number;
  /**
   * This node's write batch that must be applied first, because it contains earlier writes of the
   * same clients.
   */
  readonly after: WriteBatch | null;
  /** The next operation to run. Above 0 when a read had to wait for the log's clock. */
  position = 0;
  /** Whether it waits for an entry with a later timestamp; see `Executor.tickWanted`. */
  needsTick = false;

  constructor(id: number, operations: Operation[], formedMs: number, after: WriteBatch | null) {
    this.id = id;
    this.operations = operations;
    this.formedMs = formedMs;
    this.after = after;
  }
}
