import type { MemoryGuard, Coordinator } from '@kiwi/coordinator';
import type { Logger } from '@kiwi/kernel';
import { isUnreadable, wholeValueBytesMax } from '@kiwi/keyspace';
import type { DiskSettings, Keyspace, ValueType } from '@kiwi/keyspace';
import type { ProcessView } from '../environment/process-view.ts';
import type { Extension } from '../extension.ts';
import type { Backlog } from '../replication/backlog.ts';
import type { ClientStateMemory } from './client-state-memory.ts';

/** Memory of a connection besides its buffers: the session, the socket and its handle. */
const connectionBytes = 6 * 1024;
/** More is garbage from opening the log, which would leave a restarted node less room for good. */
const startupBytesMax = 36 * 1024 * 1024;
/** About this much of a connection's output is in parts that are too short to leave the heap. */
const outputHeapBytesMax = 2 * 1024 * 1024;

/** Indexes count against the budget, but the cache always keeps this share of it. */
const cacheShareMin = 1 / 4;

/** Says how much data may stay in memory, while the server needs so much for other things. */
export type DiskSettingsOf = (otherBytes: number) => DiskSettings;

interface MemorySources {
  readonly keyspace: Keyspace;
  readonly coordinator: Coordinator;
  readonly sessions: Iterable<Record<'queryBufferBytes' | 'outputBufferBytes', number>>;
  readonly backlog: Backlog;
  readonly process: ProcessView;
  readonly diskSettingsOf: DiskSettingsOf | null;
}

/**
 * Memory in use by the server's own estimate, in bytes. Unlike the size of the process, it does not
 * fluctuate with garbage collection, so the limits are based on it.
 */
export class ServerMemory {
  /** Memory of the process before it had data or clients. */
  readonly startupBytes: number;
  /** Scripts, users, subscriptions and whatever else clients create besides data. */
  readonly clientState: ClientStateMemory;
  extension: Pick<Extension, 'bytes' | 'heapBytes'> | null = null;
  readonly #sources: MemorySources;
  #isHeapTight = false;

  constructor(clientState: ClientStateMemory, sources: MemorySources) {
    this.clientState = clientState;
    this.#sources = sources;
    const { heapUsed, external } = sources.process.memoryUsage();
    const measuredBytes = Math.max(0, heapUsed + external - sources.keyspace.memoryBytes);
    this.startupBytes = Math.min(measuredBytes, startupBytesMax);
    sources.coordinator.stateMachine.executor.replyRoom.measure = () => this.#unsentReplies();
  }

  #unsentReplies() {
    let [bytes, heapBytes] = [0, 0];
    for (const { outputBufferBytes } of this.#sources.sessions) {
      bytes += outputBufferBytes;
      heapBytes += Math.min(outputBufferBytes, outputHeapBytesMax);
    }
    const room = this.#sources.coordinator.memory.workingRoom(this.otherBytes - bytes);
    return { bytes, heapBytes, bytesMax: room.totalBytes, heapBytesMax: room.heapBytes };
  }

  /** Call it after a change of the settings, and once a second, because shards come and go. */
  refreshBudget(): void {
    if (this.#sources.diskSettingsOf === null) return;
    const { indexBytes } = this;
    const settings = this.#sources.diskSettingsOf(this.otherBytes - indexBytes);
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

  /** Connections, with their unprocessed input and unread output. */
  get clientBytes(): number {
    let bytes = 0;
    for (const session of this.#sources.sessions) {
      bytes += connectionBytes + session.queryBufferBytes + session.outputBufferBytes;
    }
    return bytes;
  }

  /** The newest entries of the log. */
  get logBytes(): number {
    return this.#sources.coordinator.logMemoryBytes;
  }

  /** The end of the stream to Redis replicas, and what the slow ones have yet to read. */
  get backlogBytes(): number {
    return this.#sources.backlog.end - this.#sources.backlog.start;
  }

  /** The search indexes, with their noted keys and cursors. */
  get indexBytes(): number {
    return this.extension?.bytes ?? 0;
  }

  /** Everything except the data. */
  get otherBytes(): number {
    const { startupBytes, clientBytes, logBytes, backlogBytes, clientState, indexBytes } = this;
    return startupBytes + clientBytes + clientState.bytes + logBytes + backlogBytes + indexBytes;
  }

  /** The part of that which shares the capacity of the heap with the data. */
  get otherHeapBytes(): number {
    return this.clientState.heapBytes + (this.extension?.heapBytes ?? 0);
  }

  /** All memory in use. The figures for log and connections may be a tenth of a second old. */
  get usedBytes(): number {
    return Math.round(this.#sources.coordinator.memory.usedBytes);
  }

  /** Memory that `maxmemory` does not limit, because eviction cannot free it. */
  get notCountedBytes(): number {
    return Math.max(0, this.usedBytes - Math.round(this.#sources.coordinator.memory.countedBytes));
  }

  get peakBytes(): number {
    return Math.round(this.#sources.coordinator.memory.peakBytes);
  }

  /**
   * Everything but the data itself: the process at its start, connections, the state of clients,
   * the log, the stream to Redis replicas, and the hash tables of keys and deadlines.
   */
  get overheadBytes(): number {
    return Math.round(this.otherBytes + this.#sources.keyspace.overheadBytes);
  }

  get datasetBytes(): number {
    return Math.round(this.#sources.keyspace.memoryBytes - this.#sources.keyspace.overheadBytes);
  }

  /** The data's share of the memory allocated since the start, in percent. */
  get datasetPercent(): number {
    const net = this.usedBytes - this.startupBytes;
    return net <= 0 ? 0 : Math.min(100, (this.datasetBytes * 100) / net);
  }
}

/**
 * Memory counts as available again after this many calls without rejections. A single deleted key
 * is not enough.
 */
const calmLooks = 10;

/** Logs when writes start and stop being rejected for lack of memory. */
export class MemoryReport {
  readonly #memory: MemoryGuard;
  readonly #logger: Logger;
  #isFull = false;
  #looksSinceFull = 0;

  constructor(memory: MemoryGuard, logger: Logger) {
    this.#memory = memory;
    this.#logger = logger;
  }

  /** Call it once a second. */
  look(): void {
    const { isFull, exceededLimit, usedBytes } = this.#memory;
    this.#looksSinceFull = isFull ? 0 : this.#looksSinceFull + 1;
    if (isFull && !this.#isFull) {
      this.#isFull = true;
      const { fullDisk } = this.#memory;
      const limit =
        fullDisk === null ? (exceededLimit ?? 'another member') : `disk of member ${fullDisk}`;
      this.#logger.warn('memory_full', { limit, usedBytes: Math.round(usedBytes) });
    } else if (this.#isFull && this.#looksSinceFull >= calmLooks) {
      this.#isFull = false;
      this.#logger.info('memory_available', { usedBytes: Math.round(usedBytes) });
    }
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
