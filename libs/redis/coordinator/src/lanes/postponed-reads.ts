import type { Keyspace } from '@kiwi/keyspace';
import { ColdReads } from '../disk/cold-reads.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import type { Operation } from '../operations/operation.ts';
import type { Turn } from '../turn.ts';

/**
 * Defers a read while its client has too many unread replies, or while its keys come from disk. The
 * read has its read index by then, and any later state is as good. It is not deferred while a write
 * of the same client is in flight: the write may come after it, and the read must run at its
 * position in the log. A client submits nothing while it has deferred operations, so all operations
 * that follow are reads too.
 */
export class PostponedReads {
  readonly #cold: ColdReads;
  readonly #turn: Turn;
  readonly #resumed = new Set<CoordinatorClient>();

  constructor(keyspace: Keyspace, turn: Turn) {
    this.#turn = turn;
    this.#cold = new ColdReads(keyspace, (client) => this.resume(client));
  }

  get hasResumed(): boolean {
    return this.#resumed.size > 0;
  }

  /** Whether reads wait for the disk, or for their turn after that. */
  get isBusy(): boolean {
    return this.hasResumed || !this.#cold.isIdle;
  }

  /** Returns false when the read must run now. */
  postpone(operation: Operation): boolean {
    const { client } = operation;
    if (client.postponed) {
      client.postponed.push(operation);
      this.#cold.follow(operation);
      return true;
    }
    if (client.pendingInLog > 0) return false;
    if (client.isCongested?.() !== true) return this.postponeIfCold(operation);
    client.postponed = [operation];
    return true;
  }

  /** The same for the disk alone. The client has no write in flight and nothing deferred. */
  postponeIfCold(operation: Operation): boolean {
    const { client } = operation;
    if (client.isHeldBack === true || !this.#cold.begin(operation)) return false;
    client.postponed = [operation];
    return true;
  }

  /** Defers a read to the end of the turn. Returns false when it must run now. */
  putBack(operation: Operation): boolean {
    const { client } = operation;
    if (client.pendingInLog > 0) return false;
    (client.postponed ??= []).push(operation);
    this.resume(client);
    return true;
  }

  /** Lets a client's operations go on at the end of the turn, unless they wait for the disk. */
  resume(client: CoordinatorClient): void {
    if (this.#cold.isAwaitedBy(client)) return;
    this.#resumed.add(client);
    this.#turn.schedule();
  }

  /** Removes and returns the operations that may go on, in order for each client. */
  takeResumed(): Operation[] {
    const operations: Operation[] = [];
    for (const client of this.#resumed) {
      for (const operation of client.postponed ?? []) operations.push(operation);
      client.postponed = null;
    }
    this.#resumed.clear();
    return operations;
  }
}
