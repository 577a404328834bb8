import { cutPressure, hasDueOnDisk, prefetchDue } from '@kiwi/keyspace';
import type { DiskStore, Keyspace } from '@kiwi/keyspace';
import type { Entry, LogIndex } from '@kiwi/raft-core';
import { batchCommandCountOf, batchTimestampOf } from '../entry/batch-header.ts';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import { expiryQuota } from '../expire-due.ts';
import { EntryPrefetcher } from './entry-prefetcher.ts';

/** At this `cutPressure`, apply waits for the checkpoint. The leader slows writes down before. */
const heldPressure = 1.5;

/**
 * Says when entries can be applied without blocking on the disk, and without exceeding the memory
 * for changes. It decides only about time, so members may differ in it.
 */
export class DiskGate {
  /** Whether apply is waiting for reads or for a checkpoint. */
  isWaiting = false;
  readonly #keyspace: Keyspace;
  readonly #prefetcher: EntryPrefetcher;
  readonly #expiredPerEntryMax: number;
  /** The keys that expire with this entry have been read. */
  #dueIndex: LogIndex = 0;

  constructor(keyspace: Keyspace, commands: LoggedCommands, expiredPerEntryMax: number) {
    this.#keyspace = keyspace;
    this.#prefetcher = new EntryPrefetcher(keyspace, commands);
    this.#expiredPerEntryMax = expiredPerEntryMax;
  }

  /** See `StateMachine.expect`. */
  expect(entries: readonly Entry[]): void {
    const { disk } = this.#keyspace;
    if (disk !== null) this.#prefetcher.expect(disk, entries.filter(isCommand));
  }

  /**
   * See `StateMachine.readyFor`.
   *
   * @param isPaused later entries end a pause, so they must not wait
   */
  readyFor(entries: readonly Entry[], isPaused: boolean): number | Promise<unknown> {
    const { disk } = this.#keyspace;
    if (disk === null) return entries.length;
    const ready = isPaused ? entries.length : this.#readyOf(disk, entries);
    this.isWaiting = typeof ready !== 'number';
    if (typeof ready !== 'number') return ready.then(() => (this.isWaiting = false));
    for (let i = 0; i < ready; i++) this.#prefetcher.applied((entries[i] as Entry).index);
    return ready;
  }

  /** Reads the keys that the next entry deletes at this time, if each command sets one TTL. */
  prefetchDue(timeMs: number, commandCount = 1): Promise<unknown> | null {
    const quota = expiryQuota(this.#keyspace, this.#expiredPerEntryMax, commandCount, commandCount);
    return prefetchDue(this.#keyspace, timeMs, quota);
  }

  /** The state has been replaced. */
  clear(): void {
    this.#prefetcher.clear();
  }

  #readyOf(disk: DiskStore, entries: readonly Entry[]): number | Promise<unknown> {
    if (cutPressure(disk) >= heldPressure) return disk.records.cutEnded as Promise<void>;
    for (const [count, entry] of entries.entries()) {
      if (!isCommand(entry)) continue;
      const pending = this.#prefetcher.pendingOf(disk, entry);
      if (pending !== null) return count > 0 ? count : pending;
      const timeMs = Math.max(batchTimestampOf(entry.data), this.#keyspace.clock.appliedMs);
      if (this.#dueIndex === entry.index || !hasDueOnDisk(this.#keyspace, timeMs)) continue;
      // Which keys are next depends on the entries before.
      if (count > 0) return count;
      this.#dueIndex = entry.index;
      return this.prefetchDue(timeMs, batchCommandCountOf(entry.data)) ?? 1;
    }
    return entries.length;
  }
}

function isCommand({ kind }: Entry): boolean {
  return kind === 'command';
}
