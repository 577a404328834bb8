import type { KeyObserver, Keyspace } from '@kiwi/keyspace';
import type { Services } from '@kiwi/redis-server';
import type { IndexDefinition } from '@kiwi/search';
import { Snapshot } from './snapshot.ts';
import type { SnapshotOwner } from './snapshot.ts';

/** They are measured against the node's memory whenever they have grown by this much. */
const checkedBytes = 64 * 1024;

type Context = Services<'keyspace' | 'memory'>;

/** The open snapshots of this node. Without any, writes pay nothing for them. */
export class Snapshots implements SnapshotOwner {
  bytes = 0;
  readonly keyspace: Keyspace;
  readonly open = new Set<Snapshot>();
  readonly #context: Context;
  #uncheckedBytes = 0;

  readonly #observer: KeyObserver = {
    keyWillChange: (db, key) => {
      if (db === 0) for (const snapshot of this.open) snapshot.preserve(key);
    },
    keysCleared: (db) => {
      if (db === null || db === 0) this.endAll();
    },
    databasesSwapped: (a, b) => {
      if (a === 0 || b === 0) this.endAll();
    },
    keysReplaced: () => this.endAll(),
  };

  constructor(context: Context) {
    this.#context = context;
    this.keyspace = context.keyspace;
  }

  /** The caller must end it. */
  take(definition: IndexDefinition, isComplete: boolean): Snapshot {
    const snapshot = new Snapshot(this, definition, isComplete);
    this.open.add(snapshot);
    this.keyspace.addKeyObserver(this.#observer);
    return snapshot;
  }

  resized(addedBytes: number): void {
    this.bytes += addedBytes;
    if (addedBytes <= 0 || (this.#uncheckedBytes += addedBytes) < checkedBytes) return;
    this.#uncheckedBytes = 0;
    this.#context.memory.accounts.cursors.shrink();
  }

  ended(snapshot: Snapshot): void {
    this.open.delete(snapshot);
    if (this.open.size === 0) this.keyspace.removeKeyObserver(this.#observer);
  }

  endAll(): void {
    for (const snapshot of this.open) snapshot.end();
  }
}
