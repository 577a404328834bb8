import { fitsCall, keysOf } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { allOf, prefetchWithValue } from '@kiwi/keyspace';
import type { Database, DiskStore, Keyspace, Prefetch } from '@kiwi/keyspace';
import type { Entry, LogIndex, Term } from '@kiwi/raft-core';
import { replayRequestLimits, RequestParser } from '@kiwi/resp-protocol';
import { selectFrame } from '../entry/prefix-frames.ts';
import { findKind } from '../frames/frame-table.ts';
import { batchHeaderBytes, isBatchEntry } from '../entry/batch-header.ts';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import { chunkFrame } from '../frames/upload-frames.ts';
import { unwrap } from '../batches/logged-calls.ts';

interface EntryCall {
  readonly db: number;
  readonly args: readonly string[];
  /** Whether it stands for the lookup of a token's record. */
  readonly isOfToken?: true;
}

/**
 * The calls of a batch as their clients sent them, up to the first part of an upload. A frame that
 * looks up keys appears as a command that needs the same.
 */
function* entryCalls(entry: Buffer): Generator<EntryCall, void, undefined> {
  const parser = new RequestParser(replayRequestLimits);
  parser.feed(entry.subarray(batchHeaderBytes));
  let db = 0;
  for (
    let args = parser.next();
    args !== null && args[0] !== chunkFrame.name;
    args = parser.next()
  ) {
    const [name = ''] = args;
    const kind = findKind(name);
    if (name === selectFrame) db = Number(args[1]);
    else if (kind !== undefined) yield { db, args: ['del', ...kind.keys(args)] };
    else {
      const { calls, token } = unwrap(args);
      if (token !== undefined) yield { db, args: ['get', token], isOfToken: true };
      for (const call of calls) yield { db, args: call };
    }
  }
}

/**
 * Starts the reads that a command will need for its declared keys, and adds them to `reads`.
 * It stops when that list has `readsMax` elements.
 */
export function prefetchCommand(
  database: Database,
  command: DataCommand,
  args: readonly string[],
  reads: Promise<unknown>[],
  readsMax: number,
): void {
  const { keys } = command;
  if (typeof command.prefetch === 'function') return add(reads, command.prefetch(database, args));
  const spec = keys[0];
  if (spec === undefined) return;
  const prefetch = command.prefetch === 'withoutValues' ? prefetchKey : prefetchWithValue;
  const isWhole = command.prefetch === 'wholeValues';
  // Most commands have one key, and hot ones must not pay for a list.
  if (keys.length === 1 && spec.type === 'range' && spec.first === spec.last) {
    const key = args[spec.first];
    if (key !== undefined) add(reads, prefetch(database, key, isWhole));
    return;
  }
  for (const key of keysOf(command, args)) {
    if (reads.length >= readsMax) return;
    add(reads, prefetch(database, key, isWhole));
  }
}

function prefetchKey(database: Database, key: string): Prefetch {
  return database.prefetch(key);
}

function add(reads: Promise<unknown>[], read: Prefetch): void {
  if (read !== null) reads.push(read);
}

/**
 * A look at a command costs a second parse and lookup, which hot keys and bulk loads must not pay.
 * So only the first commands of each entry get one, and each read that was needed pays for more.
 */
const sampledCalls = 8;
const sampledArguments = 17;
const callsPerRead = 64;
const earnedCallsMax = 16_384;
/** Entries that are further ahead of apply wait for their turn. */
const entriesAheadMax = 1024;

interface Prefetched {
  readonly term: Term;
  /** The calls that have had no look yet, because the cache was full. */
  rest: ReturnType<typeof entryCalls> | null;
  readCount: number;
  pending: Prefetch;
}

/** Reads the declared keys of log entries from disk before they are applied. */
export class EntryPrefetcher {
  readonly #keyspace: Keyspace;
  readonly #commands: LoggedCommands;
  readonly #entries = new Map<LogIndex, Prefetched>();
  /** The reads for entries that are not applied yet. The cache must keep their results. */
  #readCount = 0;
  #earnedCalls = 0;
  #blockingReads = 0;
  #appliedIndex: LogIndex = 0;

  constructor(keyspace: Keyspace, commands: LoggedCommands) {
    this.#keyspace = keyspace;
    this.#commands = commands;
  }

  /** Begins with the reads of later entries, as far as the cache has room. */
  expect(disk: DiskStore, entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (this.#readCount >= disk.records.prefetchesMax) return;
      if (this.#entries.size >= entriesAheadMax) return;
      if (entry.index <= this.#appliedIndex) continue;
      this.#begin(disk, entry, disk.records.prefetchesMax - this.#readCount);
    }
  }

  /** The reads that an entry still waits for. Call it when its turn has come. */
  pendingOf(disk: DiskStore, entry: Entry): Prefetch {
    return this.#begin(disk, entry, disk.records.prefetchesMax).pending;
  }

  applied(index: LogIndex): void {
    this.#appliedIndex = index;
    this.#forget(index);
  }

  #forget(index: LogIndex): void {
    this.#readCount -= this.#entries.get(index)?.readCount ?? 0;
    this.#entries.delete(index);
  }

  /** The state has been replaced. */
  clear(): void {
    this.#entries.clear();
    this.#readCount = 0;
  }

  #begin(disk: DiskStore, { index, term, data }: Entry, readsMax: number): Prefetched {
    let known = this.#entries.get(index);
    if (known?.term !== term) {
      this.#forget(index);
      const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
      const rest = isBatchEntry(bytes) ? entryCalls(bytes) : null;
      known = { term, rest, readCount: 0, pending: null };
      this.#entries.set(index, known);
    }
    if (known.rest !== null && known.readCount < readsMax) this.#goOn(disk, known, readsMax);
    return known;
  }

  #goOn(disk: DiskStore, entry: Prefetched, readsMax: number): void {
    const { blockingReads } = disk.records.statistics;
    this.#earn(Math.max(0, blockingReads - this.#blockingReads));
    this.#blockingReads = blockingReads;
    const reads: Promise<unknown>[] = [];
    try {
      this.#look(entry, reads, readsMax - entry.readCount);
    } catch {
      // Apply reports an entry that cannot be read.
      entry.rest = null;
    }
    if (reads.length === 0) return;
    entry.readCount += reads.length;
    this.#readCount += reads.length;
    if (entry.pending !== null) reads.push(entry.pending);
    const pending: Prefetch = (allOf(reads) as Promise<unknown>).then(() => {
      if (entry.pending === pending) entry.pending = null;
    });
    entry.pending = pending;
  }

  #look(entry: Prefetched, reads: Promise<unknown>[], readsMax: number): void {
    for (let calls = 0; reads.length < readsMax; calls++) {
      const isPaid = calls < sampledCalls || this.#earnedCalls > 0;
      const call = isPaid ? entry.rest?.next().value : undefined;
      if (call === undefined) {
        entry.rest = null;
        return;
      }
      const { db, args, isOfToken } = call;
      const command = this.#commands.clientCommandOf(args);
      const database = isOfToken
        ? this.#keyspace.existingTokensOf(db)
        : this.#keyspace.databases[db];
      if (command === undefined || database === undefined) continue;
      if (!fitsCall(command, args)) continue;
      const before = reads.length;
      const isSampled = this.#earnedCalls === 0 && args.length > sampledArguments;
      if (isSampled) {
        prefetchCommand(database, command, args.slice(0, sampledArguments), reads, readsMax);
        if (reads.length === before && command.runsScript !== true) continue;
      }
      prefetchCommand(database, command, args, reads, readsMax);
      this.#earnedCalls = Math.max(0, this.#earnedCalls - (args.length >> 1));
      this.#earn(reads.length - before);
    }
  }

  #earn(reads: number): void {
    this.#earnedCalls = Math.min(this.#earnedCalls + reads * callsPerRead, earnedCallsMax);
  }
}
