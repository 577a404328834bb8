import { StreamValue } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { inMemory } from '../disk/disk-settings.ts';
import { heldKeys } from '../held-keys.ts';
import { slotCount } from '../key-slot.ts';
import type { SlotRange } from '../key-slot.ts';
import { Keyspace } from '../keyspace.ts';
import { newestRevision } from '../revision.ts';
import { keyUsage } from '../table/key-usage.ts';
import type { ContentCursor, ContentVisitor } from '../types/content-visitor.ts';
import { visitContent } from '../types/value-types.ts';
import type { ReadonlyValue } from '../value.ts';
import { MemoryCheckpoint } from './memory-checkpoint.ts';
import { MemoryRuns, onDisk } from './memory-runs.ts';

export const everySlot: SlotRange = { first: 0, last: slotCount - 1 };

/** A keyspace with its checkpoints, in memory or on disk. */
export class MovingMember {
  keyspace = new Keyspace();
  readonly #pages = new MemoryCheckpoint();
  readonly #runs = new MemoryRuns();

  /** @param budget null keeps the data in memory */
  constructor(budget: number | null = null) {
    this.keyspace.diskSettings = budget === null ? inMemory : onDisk(budget);
    this.keyspace.settle();
  }

  get db(): Database {
    return this.keyspace.databases[0] as Database;
  }

  async save(): Promise<void> {
    if (this.keyspace.disk === null) this.#pages.write(this.keyspace.beginCut());
    else await this.#runs.save(this.keyspace);
  }

  /** Goes on with nothing but a checkpoint. */
  async restart(): Promise<void> {
    await this.save();
    const { diskSettings, disk } = this.keyspace;
    this.keyspace = new Keyspace();
    this.keyspace.diskSettings = diskSettings;
    (disk === null ? this.#pages : this.#runs).loadInto(this.keyspace);
  }

  /** A line for each key with all that clients and digests can see of it, even if it is overdue. */
  content({ first, last } = everySlot): string[] {
    const lines: string[] = [];
    for (const database of this.keyspace.allDatabases) {
      const { counts } = database.contents;
      for (let slot = counts.nextFilledSlot(first); slot <= last;) {
        for (const { key, value, deadlineMs } of heldKeys(database, slot, 0)) {
          const usage = keyUsage(newestRevision, key, value, deadlineMs !== null);
          lines.push(
            textOf([database.index, key, deadlineMs, usage, factsOf(value), pagesOf(value)]),
          );
        }
        slot = counts.nextFilledSlot(slot + 1);
      }
    }
    return lines;
  }
}

function textOf(facts: unknown): string {
  const isOdd = (one: unknown) => typeof one === 'bigint' || one === Infinity || one === -Infinity;
  return JSON.stringify(facts, (_, one: unknown) =>
    Object.is(one, -0) ? '-0' : isOdd(one) ? String(one) : one,
  );
}

function pagesOf(value: ReadonlyValue): unknown[] {
  const seen: unknown[] = [];
  const visitor: ContentVisitor = {
    element: (text) => seen.push(String(text)),
    member: (...member) => seen.push(member),
    detail: (...facts) => seen.push(facts),
  };
  for (let cursor: ContentCursor | null = []; cursor !== null; seen.push(cursor)) {
    cursor = visitContent(value, cursor, visitor);
  }
  return seen;
}

/** What decides encodings, orders and later results. */
function factsOf(value: ReadonlyValue): unknown {
  if (typeof value !== 'object') return typeof value;
  if (value.type === 'hash')
    return [value.peaks, value.firstDeadline, [...value.entries()].map(([name]) => name)];
  if (!(value instanceof StreamValue)) return 'peaks' in value ? value.peaks : value.type;
  const parts = value.partOrder().map((index) => value.partAt(index));
  const sizes = parts.map(
    (part) => (part as { size?: number }).size ?? (part as { nextTurn?: number }).nextTurn,
  );
  const consumers = value.groups.flatMap((group) => [...group.consumers()]);
  const counts = consumers.map(({ number, pendingCount }) => [number, pendingCount]);
  return [value.firstId, value.radixNodeCount, sizes, counts, value.producers?.list()];
}
