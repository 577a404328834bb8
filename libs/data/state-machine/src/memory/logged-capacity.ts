/**
 * Members must agree on which commands fit into memory, but each one has other figures. So the
 * leader logs the room of the smallest member, and apply subtracts what commands reserve after that
 * measurement. No command waits for this, so it works inside transactions and scripts too.
 *
 * While little is reserved, a reservation is one addition. Beyond that, it remembers its key, and
 * counts only as far as that key is still larger than before. A temporary key can therefore be
 * written any number of times. Other deletions count from the leader's next measurement on.
 */
import { CommandError, insufficientMemory, reservedBytesOf } from '@kiwi/commands';
import type { CommandContext, DataCommand, CommandCapacity } from '@kiwi/commands';
import { unshared } from '@kiwi/datatypes';
import type { Database, Keyspace } from '@kiwi/keyspace';
import type { CapacityMeasurement } from '../entry/control-entries.ts';

/** Stands for no limit. Unlike Infinity, it survives JSON. */
export const unlimitedBytes = Number.MAX_SAFE_INTEGER;

export const outOfMemory = "OOM command not allowed when used memory > 'maxmemory'.";

// Logs replay with these figures, so a change needs a new revision.
const unnamedShare = 1 / 16;
const keysMax = 256;
const keyLengthMax = 1024;
/** Scripts may write this much between two pauses. At a pause, the leader can stop them. */
const freeScriptBytes = 8 * 1024 * 1024;
/** The sum of all reservations starts again here, so that it stays exact. */
const totalModulus = 2 ** 52;

interface ReservedKey {
  readonly db: number;
  readonly key: string;
  /** The smallest size that the key had before one of its reservations. */
  readonly formerBytes: number;
  readonly bytes: number;
  /** `LoggedCapacity.totalBytes` after its last reservation. */
  readonly totalBytes: number;
}

export interface StoredCapacity extends CapacityMeasurement {
  readonly unnamedBytes: number;
  readonly keys: readonly ReservedKey[];
}

export class LoggedCapacity implements CommandCapacity {
  readonly #keyspace: Keyspace;
  #sharedBytes = unlimitedBytes;
  #commandBytes = unlimitedBytes;
  #allowedBytes: number | undefined;
  /** What the running command has asked for in vain. */
  #wantedBytes = 0;
  #isRefusing = false;
  #totalBytes = 0;
  /** The reservations whose keys are not remembered, and the others. */
  #unnamedBytes = 0;
  #namedBytes = 0;
  /** The oldest reservation comes first. */
  readonly #keys = new Map<string, ReservedKey>();
  #scriptBytes = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  get freeBytes(): number {
    return Math.min(this.#commandBytes, this.#leftBytes - this.#feedBytes);
  }

  fits(bytes: number): boolean {
    if (bytes <= this.freeBytes) return true;
    this.#wantedBytes = bytes > this.#commandBytes ? Infinity : bytes;
    return false;
  }

  /** Whether the results since the last measurement may have taken the data above `maxmemory`. */
  get exceedsMaxmemory(): boolean {
    const allowedBytes = this.#allowedBytes;
    return allowedBytes !== undefined && this.#unnamedBytes + this.#namedBytes > allowedBytes;
  }

  /**
   * Refuses the reservations of the next command if its node would have refused it, had the earlier
   * ones run by then. Other writes go on, because they may return what a lost client has popped.
   */
  admit({ flags }: DataCommand, { capacity, isRepeating }: CommandContext): void {
    if (capacity !== this || isRepeating === true || !flags.includes('denyoom')) return;
    this.reclaim();
    this.#isRefusing = this.exceedsMaxmemory;
  }

  /** The sum of all reservations so far. It says which of them a measurement includes. */
  get totalBytes(): number {
    return this.#totalBytes;
  }

  /** What is left of the last measurement. */
  get left(): CapacityMeasurement {
    const allowedBytes = this.#allowedBytes;
    const sharedBytes = Math.max(0, this.#leftBytes);
    return {
      sharedBytes,
      commandBytes: this.#commandBytes,
      totalBytes: this.#totalBytes,
      ...(allowedBytes !== undefined && { allowedBytes }),
    };
  }

  /** What has been reserved since {@link totalBytes} had this value. */
  reservedSince(totalBytes: number): number {
    return (this.#totalBytes - totalBytes + totalModulus) % totalModulus;
  }

  /** Applies a measurement. What was reserved while its entry was in flight stays reserved. */
  measured({
    sharedBytes,
    commandBytes,
    totalBytes,
    feedBytes,
    allowedBytes,
  }: CapacityMeasurement): void {
    const { feeds } = this.#keyspace;
    if (feedBytes !== undefined && feeds.list.length > 0) feeds.roomBytes = feedBytes;
    this.#sharedBytes = sharedBytes;
    this.#commandBytes = commandBytes;
    this.#allowedBytes = allowedBytes;
    const unseenBytes = this.#tightestBytes === unlimitedBytes ? 0 : this.reservedSince(totalBytes);
    this.#unnamedBytes = Math.min(this.#unnamedBytes, unseenBytes);
    for (const one of this.#keys.values()) {
      if (this.reservedSince(one.totalBytes) >= unseenBytes) this.#forget(one);
    }
  }

  reserve(db: Database, key: string, wantedBytes: number): void {
    if (this.#tightestBytes === unlimitedBytes) return;
    if (this.#isRefusing) throw new CommandError(outOfMemory);
    const bytes = Math.ceil(wantedBytes);
    if (bytes > this.#leftBytes - this.#feedBytes) {
      this.#wantedBytes = bytes;
      throw insufficientMemory;
    }
    this.#totalBytes = (this.#totalBytes + bytes) % totalModulus;
    if (this.#unnamedBytes + bytes <= this.#tightestBytes * unnamedShare)
      this.#unnamedBytes += bytes;
    else this.#reserveByName(db, key, bytes);
  }

  /** Reserves memory that belongs to no key of a client. Returns false if it is not free. */
  take(bytes: number): boolean {
    if (this.#tightestBytes === unlimitedBytes) return true;
    if (bytes > this.#leftBytes - this.#feedBytes) return false;
    this.#totalBytes = (this.#totalBytes + bytes) % totalModulus;
    this.#unnamedBytes += bytes;
    return true;
  }

  entryBegins(): void {
    this.#scriptBytes = 0;
  }

  scriptWrites(bytes: number): boolean {
    return (this.#scriptBytes += bytes) > freeScriptBytes;
  }

  move(from: Database, source: string, to: Database, target: string): void {
    const moved = this.#keys.size === 0 ? undefined : this.#keys.get(nameOf(from.index, source));
    if (moved === undefined) return;
    this.#forget(moved);
    this.#reserveByName(to, target, moved.bytes);
  }

  swap(first: number, second: number): void {
    const swapped = (db: number) => (db === first ? second : db === second ? first : db);
    this.#replaceKeys([...this.#keys.values()].map((one) => ({ ...one, db: swapped(one.db) })));
  }

  reclaim(): boolean {
    const formerBytes = this.#namedBytes;
    const keys = [...this.#keys.values()].map((one) => ({ ...one, bytes: this.#usedBytes(one) }));
    this.#replaceKeys(keys.filter(({ bytes }) => bytes > 0));
    return this.#namedBytes < formerBytes;
  }

  trimFeeds(): boolean {
    const keptBytes = this.#leftBytes - this.#wantedBytes;
    if (this.#feedBytes === 0 || keptBytes < 0) return false;
    // A command that learns its need piece by piece must not run again for each segment.
    this.#keyspace.feeds.trimTo(Math.min(keptBytes, this.#feedBytes / 2));
    return true;
  }

  commandEnded(): void {
    this.#wantedBytes = 0;
    this.#isRefusing = false;
    if (this.#keys.size <= keysMax) return;
    for (const oldest of this.#keys.values()) {
      this.#unnamedBytes += this.#usedBytes(oldest);
      this.#forget(oldest);
      if (this.#keys.size === keysMax) return;
    }
  }

  /** Null until the first limit. */
  stored(): StoredCapacity | null {
    if (
      Math.min(this.#commandBytes, this.#tightestBytes) === unlimitedBytes &&
      this.#totalBytes === 0
    )
      return null;
    const keys = [...this.#keys.values()];
    return { ...this.left, sharedBytes: this.#sharedBytes, unnamedBytes: this.#unnamedBytes, keys };
  }

  replaceWith(stored: StoredCapacity | null): void {
    this.#sharedBytes = stored?.sharedBytes ?? unlimitedBytes;
    this.#commandBytes = stored?.commandBytes ?? unlimitedBytes;
    this.#allowedBytes = stored?.allowedBytes;
    this.#totalBytes = stored?.totalBytes ?? 0;
    this.#unnamedBytes = stored?.unnamedBytes ?? 0;
    this.#replaceKeys(stored?.keys ?? []);
  }

  get #tightestBytes(): number {
    return Math.min(this.#sharedBytes, this.#allowedBytes ?? unlimitedBytes);
  }

  /** A measurement counts the records of feeds as free. */
  get #feedBytes(): number {
    return this.#sharedBytes === unlimitedBytes ? 0 : this.#keyspace.feeds.bytes;
  }

  get #leftBytes(): number {
    if (this.#sharedBytes === unlimitedBytes) return unlimitedBytes;
    return this.#sharedBytes - this.#unnamedBytes - this.#namedBytes;
  }

  #reserveByName(db: Database, key: string, bytes: number): void {
    if (key.length > keyLengthMax) {
      this.#unnamedBytes += bytes;
      return;
    }
    const presentBytes = reservedBytesOf(db.peek(key));
    const known = this.#keys.get(nameOf(db.index, key));
    const formerBytes = Math.min(presentBytes, known?.formerBytes ?? Infinity);
    if (known !== undefined) this.#forget(known);
    this.#remember({
      db: db.index,
      key: unshared(key),
      formerBytes,
      bytes: bytes + Math.min(known?.bytes ?? 0, presentBytes - formerBytes),
      totalBytes: this.#totalBytes,
    });
  }

  /** How much of its reservation a key uses now. */
  #usedBytes({ db, key, formerBytes, bytes }: ReservedKey): number {
    const growth = reservedBytesOf(this.#keyspace.databases[db]?.peek(key)) - formerBytes;
    return Math.max(0, Math.min(bytes, growth));
  }

  #replaceKeys(keys: readonly ReservedKey[]): void {
    this.#keys.clear();
    this.#namedBytes = 0;
    for (const one of keys) this.#remember(one);
  }

  #remember(one: ReservedKey): void {
    this.#keys.set(nameOf(one.db, one.key), one);
    this.#namedBytes += one.bytes;
  }

  #forget(one: ReservedKey): void {
    this.#keys.delete(nameOf(one.db, one.key));
    this.#namedBytes -= one.bytes;
  }
}

function nameOf(db: number, key: string): string {
  return `${db} ${key}`;
}
