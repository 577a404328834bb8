import type { Coordinator } from '@kiwi/coordinator';
import { sumOf } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { isUnreadable, wholeValueBytesMax } from '@kiwi/keyspace';
import type { DiskSettings, Keyspace, ValueType } from '@kiwi/keyspace';
import { emptyBytes } from '@kiwi/memory';
import type { Ledger } from '@kiwi/memory';
import type { ProcessView } from '../environment/process-view.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { Backlog } from '../replication/backlog.ts';
import type { TrackingTable } from '../tracking/tracking-table.ts';

/** Memory of a connection besides its buffers: the session, the socket and its handle. */
const connectionBytes = 6 * 1024;
/** More is garbage from opening the log, which would leave a restarted node less room for good. */
const startupBytesMax = 36 * 1024 * 1024;

/** Indexes count against the budget, but the cache always keeps this share of it. */
const cacheShareMin = 1 / 4;
/** Memory counts as available again after this many seconds. One deleted key is not enough. */
const calmSeconds = 10;

/** Says how much data may stay in memory, while the server needs so much for other things. */
export type DiskSettingsOf = (otherBytes: number) => DiskSettings;

interface MemorySources {
  readonly keyspace: Keyspace;
  readonly coordinator: Coordinator;
  readonly sessions: Iterable<{ readonly queryBufferBytes: number }> & {
    readonly relayedBytes: number;
  };
  readonly unread: Readonly<Record<'bytes' | 'heapBytes', number> & { isCalm: boolean }>;
  readonly backlog: Backlog;
  readonly process: ProcessView;
  readonly pubsub: PubSub;
  readonly tracking: TrackingTable;
  readonly logger: Logger;
  /** What connections count themselves, with incomplete commands and unapplied WATCHes. */
  readonly held: Record<'transactions' | 'watches', number>;
  readonly diskSettingsOf: DiskSettingsOf | null;
}

/** Measures each consumer of memory for the ledger. */
export class ServerMemory {
  readonly accounts: Ledger['accounts'];
  readonly held: MemorySources['held'];
  readonly #sources: MemorySources;
  #isHeapTight = false;
  #secondsSinceFull = Infinity;

  constructor(sources: MemorySources) {
    const { coordinator, keyspace, sessions, backlog, pubsub, tracking, held } = sources;
    const { stateMachine: state, memory } = coordinator;
    const { accounts } = memory.ledger;
    this.accounts = accounts;
    this.held = held;
    this.#sources = sources;
    const { heapUsed, external } = sources.process.memoryUsage();
    const startupBytes = Math.max(0, heapUsed + external - keyspace.memoryBytes);
    accounts.startup.measureWith(() => Math.min(startupBytes, startupBytesMax));
    accounts.connections.measureWith(() =>
      sources.unread.isCalm
        ? accounts.connections.bytes
        : sumOf(sessions, (one) => connectionBytes + one.queryBufferBytes),
    );
    accounts.output.measureWith(
      () =>
        sources.unread.bytes +
        sessions.relayedBytes +
        backlog.unreadBytes +
        sources.process.replyPoolBytes(),
      () => sources.unread.heapBytes + sessions.relayedBytes,
    );
    accounts.log.measureWith(() => coordinator.logMemoryBytes);
    accounts.published.measureWith(() => pubsub.keptBytes);
    accounts.backlog.measureWith(() => backlog.end - backlog.start - backlog.unreadBytes);
    accounts.receipts.measureWith(() => state.receipts.heapBytes + state.taken.heapBytes);
    accounts.users.measureWith(() => state.users.memoryBytes);
    accounts.watches.measureWith(
      () => Math.max(held.watches, state.watches.memoryBytes) + state.waiters.memoryBytes,
    );
    accounts.subscriptions.measureWith(
      () => pubsub.memoryBytes + state.subscribers.memoryBytes + tracking.prefixBytes,
    );
    accounts.tracking.measureWith(() => tracking.keyBytes);
    accounts.transactions.measureWith(() => held.transactions);
    const { scripts } = state;
    if (scripts === null) return;
    // The images of function libraries are outside the heap.
    const loaded = () => scripts.store.loadedBytes;
    accounts.scripts.measureWith(() => loaded() + scripts.functions.memoryBytes, loaded);
    accounts.scriptCache.measureWith(
      () => scripts.store.memoryBytes - loaded() + scripts.functions.infoBytes,
    );
  }

  /** Call it after a change of the settings, and once a second, because shards come and go. */
  refreshBudget(): void {
    if (this.#sources.diskSettingsOf === null) return;
    const { ledger } = this.#sources.coordinator.memory;
    ledger.measure();
    const indexBytes = this.accounts.indexes.bytes;
    const otherBytes = ledger.otherBytes + ledger.droppable.bytes;
    const settings = this.#sources.diskSettingsOf(otherBytes - indexBytes);
    const cached = (bytes: number) =>
      Math.floor(Math.max(bytes - indexBytes, bytes * cacheShareMin));
    this.#sources.keyspace.diskSettings = {
      ...settings,
      memoryBytes: settings.memoryBytes === null ? null : cached(settings.memoryBytes),
      defaultBytes: cached(settings.defaultBytes),
    };
    if (this.#isHeapTight || this.#sources.keyspace.disk === null) return;
    // Large values pass through the heap all the time, and their garbage would exceed the budget.
    this.#isHeapTight = true;
    this.#sources.process.keepHeapTight();
  }

  /** Logs when writes start and stop being refused for lack of memory. Call it once a second. */
  logChanges(): void {
    const { coordinator, logger } = this.#sources;
    const { isFull, fullDisk, exceededLimit, ledger } = coordinator.memory;
    // While a disk is full, the leader's reports say nothing about memory.
    if (fullDisk !== null) return;
    const usedBytes = Math.round(ledger.usedBytes);
    if (isFull && this.#secondsSinceFull >= calmSeconds) {
      logger.warn('memory_full', { limit: exceededLimit ?? 'another member', usedBytes });
    }
    this.#secondsSinceFull = isFull ? 0 : this.#secondsSinceFull + 1;
    if (this.#secondsSinceFull === calmSeconds) logger.info('memory_available', { usedBytes });
  }

  /** Measures now, and groups the accounts as INFO and MEMORY of Redis do. */
  figures() {
    const { coordinator, keyspace } = this.#sources;
    const { ledger } = coordinator.memory;
    coordinator.memory.limitOutput();
    ledger.measure();
    const { startup, connections, output, log, backlog } = this.accounts;
    const usedBytes = Math.round(ledger.usedBytes);
    const datasetBytes = Math.round(keyspace.memoryBytes - keyspace.overheadBytes);
    return {
      usedBytes,
      peakBytes: Math.round(ledger.peakBytes),
      datasetBytes,
      datasetPercent: Math.min(100, (datasetBytes * 100) / Math.max(1, usedBytes - startup.bytes)),
      overheadBytes: usedBytes - datasetBytes,
      notCountedBytes: Math.max(0, usedBytes - emptyBytes - Math.round(keyspace.contentBytes)),
      startupBytes: startup.bytes,
      clientBytes: connections.bytes + output.bytes,
      clientStateBytes: sumOf(ledger.all, ({ consumer, bytes }) => (consumer.isOnHeap ? bytes : 0)),
      logBytes: log.bytes,
      backlogBytes: backlog.bytes,
    };
  }
}

/**
 * How a node with data on disk fares. The counts begin again when a peer's state is installed. It
 * returns null if the data are in memory, and are meant to stay there.
 */
export function storageFigures(keyspace: Keyspace) {
  const { disk, diskSettings } = keyspace;
  const budgetBytes = disk?.budgetBytes ?? diskSettings.memoryBytes;
  if (budgetBytes === null) return null;
  const runs = disk?.records.statistics;
  return {
    /** It is false while the budget waits for the third revision. */
    isOnDisk: disk !== null,
    budgetBytes,
    /** The memory of all keys and values if they were loaded. `maxmemory` limits it. */
    dataBytes: Math.round(keyspace.contentBytes),
    /** The size of the runs. */
    storedBytes: runs?.storedBytes ?? 0,
    /** The memory of the records that wait for a checkpoint. */
    changedBytes: runs?.dirtyBytes ?? 0,
    mergeBacklogBytes: runs?.mergeBacklogBytes ?? 0,
    /** The mean number of runs in which a key may be. It rises when merges fall behind. */
    runsPerStack: runs === undefined ? 0 : runs.runs / Math.max(1, runs.stacks),
    /** Lookups of existing keys that found them in memory, and those that loaded them. */
    hits: disk?.statistics.hits ?? 0,
    misses: disk?.statistics.loadedKeys ?? 0,
    reads: runs?.reads ?? 0,
    /** The reads during which the node did nothing else. */
    blockingReads: runs?.blockingReads ?? 0,
    readBytes: runs?.bytesRead ?? 0,
    writtenBytes: runs?.bytesWritten ?? 0,
    /** The largest value of each type with a limit, as a share of it. Only metrics ask for them. */
    get largestJsonShare() {
      return shareOfLimit(keyspace, 'ReJSON-RL');
    },
    get largestBloomShare() {
      return shareOfLimit(keyspace, 'MBbloom--');
    },
  };
}

function shareOfLimit({ disk }: Keyspace, type: ValueType): number {
  try {
    return (disk?.largestBytes(type) ?? 0) / wholeValueBytesMax;
  } catch (error) {
    // The other metrics matter most when the disk fails.
    if (isUnreadable(error)) return 0;
    throw error;
  }
}
