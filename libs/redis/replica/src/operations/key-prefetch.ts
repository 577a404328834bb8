import { expectedKeysMax } from '@kiwi/keyspace';
import type { Executor } from '@kiwi/state-machine';
import type { Operation } from './operation.ts';

/**
 * Prefetches the keys of the next group of operations from memory. Call it before each operation of
 * a batch.
 */
export function prefetchKeys(
  operations: readonly Operation[],
  position: number,
  executor: Executor,
): void {
  if (position % expectedKeysMax !== 0) return;
  const end = Math.min(position + expectedKeysMax, operations.length);
  for (let i = position; i < end; i++) {
    const { db, args } = operations[i] as Operation;
    executor.expect(db, args);
  }
  executor.prefetch();
}
