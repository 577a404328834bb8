import { CommandError } from '@kiwi/commands';
import type { Steps } from '@kiwi/keyspace';
import type { Services } from '@kiwi/redis-server';
import type { ProcessName } from '@kiwi/rpc';
import type { CellLoader, Lease, LoadedRow } from '@kiwi/search';
import type { Task } from '../calls/task.ts';
import { serverLimits } from '../limits.ts';
import { newId } from './new-id.ts';
import { outdated } from './snapshot.ts';
import type { Snapshot } from './snapshot.ts';

export const cursorLost = (reason: string): CommandError =>
  new CommandError(`ERR The cursor has ended, because ${reason}. Run the query again`);

const snapshotLost = cursorLost(
  'its documents are gone: their node ran short of memory or restarted, or database 0 was replaced',
);
const insufficientMemory = new CommandError(
  'OOM The cursors of this node have no room for the keys of this result. Narrow the query',
);

/** A lease ends with its cursor. This is for one whose cursor's process has died. */
const idleMsMax = 2 * serverLimits.cursorIdleMs;

export interface PlacedLease extends Lease {
  /** The process that has the snapshot. It is null without shards. */
  readonly holder: ProcessName | null;
}

interface Held {
  readonly snapshot: Snapshot;
  readonly load: CellLoader;
  readonly usedMs: number;
}

type Context = Services<'clock' | 'random' | 'shards'>;

/** The snapshots that this node keeps for cursors, which may be in other processes. */
export class Leases {
  readonly #context: Context;
  /** The least recently used comes first. */
  readonly #byId = new Map<number, Held>();

  constructor(context: Context) {
    this.#context = context;
  }

  has(id: number): boolean {
    return this.#byId.has(id);
  }

  *grant(snapshot: Snapshot, keys: readonly string[], load: CellLoader): Steps<PlacedLease> {
    const { clock, random, shards } = this.#context;
    yield* snapshot.narrowTo(keys);
    if (snapshot.isEnded) throw insufficientMemory;
    const id = newId(random, this.#byId);
    this.#byId.set(id, { snapshot, load, usedMs: clock.now() });
    return { id, holder: shards && { machine: shards.machine, shard: shards.index } };
  }

  /** Gives the cells for the first of these keys. It changes nothing, so it may be repeated. */
  *load(id: number, keys: readonly string[], hold: (bytes: number) => void): Task<LoadedRow[]> {
    const held = this.#byId.get(id);
    if (held === undefined) throw snapshotLost;
    try {
      return yield* held.snapshot.read((values) => held.load(keys, { ...values, hold }));
    } catch (error) {
      throw error === outdated ? snapshotLost : error;
    }
  }

  /** The cursor is still in use, and no longer needs these keys. */
  renew(id: number, readKeys: readonly string[]): void {
    const held = this.#byId.get(id);
    if (held === undefined) return;
    held.snapshot.forget(readKeys);
    this.#byId.delete(id);
    this.#byId.set(id, { ...held, usedMs: this.#context.clock.now() });
  }

  end(id: number): void {
    this.#byId.get(id)?.snapshot.end();
    this.#byId.delete(id);
  }

  /** Call it once a second. */
  expire(): void {
    const nowMs = this.#context.clock.now();
    for (const [id, { snapshot, usedMs }] of this.#byId) {
      const isSurplus = this.#byId.size > serverLimits.cursors;
      if (isSurplus || snapshot.isEnded || nowMs - usedMs > idleMsMax) this.end(id);
    }
  }
}
