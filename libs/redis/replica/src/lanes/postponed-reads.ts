import type { ReplicaClient } from '../operations/client.ts';
import type { Operation } from '../operations/operation.ts';

/**
 * Defers a read while its client has too many unread replies. Returns false when the read must run
 * now. A deferred read is still correct, because it gets a later read point. A read is not deferred
 * while a write of the same client is in flight: the write may come after it, and the read must run
 * at its position in the log. A client submits nothing while it has deferred operations, so all
 * operations that follow are reads too.
 */
export function postpone(operation: Operation): boolean {
  const { client } = operation;
  if (client.postponed) {
    client.postponed.push(operation);
    return true;
  }
  if (client.pendingInLog > 0 || client.isCongested?.() !== true) return false;
  client.postponed = [operation];
  return true;
}

/** Removes and returns a client's deferred operations, in order. */
export function takePostponed(client: ReplicaClient): readonly Operation[] {
  const operations = client.postponed ?? [];
  client.postponed = null;
  return operations;
}
