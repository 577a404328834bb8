import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { KiwiError, release as ownRelease, silentLogger } from '@kiwi/kernel';
import type { Logger, StorageError } from '@kiwi/kernel';
import { RaftError } from '@kiwi/raft-core';
import type { Entry, LogIndex, LogStorage, LogWrite, StoredLog, Term } from '@kiwi/raft-core';
import { encodeRecord } from '../database/record.ts';
import { recordKey } from '../database/keys.ts';
import { BatchWriter } from '../database/batch-writer.ts';
import { checkAgainstMark, readMark, writeMark } from '../database/log-mark.ts';
import type { LogMark, WholeFiles } from '../database/log-mark.ts';
import { openDatabase } from '../database/log-database.ts';
import type { RecordDatabase } from '../database/log-database.ts';
import { gapError, notOpenError, openError } from '../database/storage-errors.ts';
import { readStoredRecords, segmentsFormatVersion } from '../database/stored-records.ts';
import { EntryCache } from '../log/entry-cache.ts';
import { segmentsFolder } from '../log-engine.ts';
import { NodeIdentityStore } from '../database/node-identity-store.ts';
import { changesOf } from './log-change.ts';
import type { LogChange } from './log-change.ts';
import type { LogReplay } from './log-replay.ts';
import { LogState } from './log-state.ts';
import { NodeSegmentDisk } from './node-segment-disk.ts';
import { reopenLastSegment, SegmentWriter } from './segment-writer.ts';
import type { SegmentDisk } from './segment-disk.ts';
import { SegmentPool } from './segment-pool.ts';
import { SegmentReader } from './segment-reader.ts';
import { scanSegments } from './segment-scan.ts';
import type { SegmentScan } from './segment-scan.ts';

const mebibyte = 1024 * 1024;

export interface SegmentLogStorageOptions {
  /** Created if it does not exist. No other storage may use it. */
  readonly directory: string;
  /**
   * Memory limit for recent entries. Default: 0, because `RaftNode` keeps what its peers may need,
   * and longer-lived entries burden the garbage collector.
   */
  readonly cacheBytesMax?: number;
  /**
   * Size of the first segment. Each following one is twice as large as the one before. Default: 1
   * MiB.
   */
  readonly segmentBytesMin?: number;
  /** Maximum size of a segment, unless a single write needs more. Default: 16 MiB. */
  readonly segmentBytesMax?: number;
  /** Maximum total size of used-up files that are kept for reuse. Default: 64 MiB. */
  readonly spareBytesMax?: number;
  /**
   * Stored in new files for the error message of a release that cannot read them. Default: the
   * version of this package.
   */
  readonly release?: string;
  readonly logger?: Logger;
  /** Returns Unix ms, for `bumpIncarnation`. Default: `Date.now`. */
  readonly wallClock?: () => number;
  /** Where to store the segments. Default: the folder `segments` of the directory. */
  readonly disk?: SegmentDisk;
  /** Where to store the file `log.mark`. Default: the file system. */
  readonly files?: WholeFiles;
  /** Opens and locks the database with the node's identity. Default: LevelDB in the directory. */
  readonly openRecords?: () => Promise<RecordDatabase>;
  /** The source of each segment's salt. Default: `randomBytes` of `node:crypto`. */
  readonly randomBytes?: (length: number) => Buffer;
}

/** What exists while the storage is open. */
interface Opened {
  readonly records: RecordDatabase;
  readonly recordWriter: BatchWriter;
  readonly identity: NodeIdentityStore;
  readonly pool: SegmentPool;
  readonly replay: LogReplay;
  readonly reader: SegmentReader;
  readonly writer: SegmentWriter;
}

/**
 * The log and the hard state in files of their own, which are written sequentially and then reused.
 * A `write` costs one system call and one `fdatasync` of blocks that are already allocated. A small
 * LevelDB database in the same directory stores the node's identity. While the storage is open,
 * nobody else can open the directory.
 *
 * @example
 * const storage = new SegmentLogStorage({ directory: './kiwi-data/node-1/log' });
 * const { hardState, lastIndex } = await storage.open();
 */
export class SegmentLogStorage implements LogStorage {
  readonly #options: SegmentLogStorageOptions;
  readonly #directory: string;
  readonly #disk: SegmentDisk;
  readonly #release: string;
  readonly #logger: Logger;
  readonly #cache: EntryCache;
  #opened: Opened | null = null;
  /** Includes all writes that were called. `Opened.replay` includes only those on the disk. */
  #state = new LogState();
  /** Increases whenever entries are removed, so that a concurrent read from disk notices it. */
  #removals = 0;
  /** The last maintenance task. They run one after another. */
  #maintenance: Promise<void> = Promise.resolve();

  constructor(options: SegmentLogStorageOptions) {
    this.#options = options;
    this.#directory = options.directory;
    this.#disk = options.disk ?? new NodeSegmentDisk(join(options.directory, segmentsFolder));
    this.#release = options.release ?? ownRelease;
    this.#logger = options.logger ?? silentLogger;
    this.#cache = new EntryCache(options.cacheBytesMax ?? 0);
  }

  /**
   * Opens or creates the directory. Reads and checks the whole log.
   *
   * @throws StorageError `KIWI_STORAGE_LOCKED`, `KIWI_STORAGE_FORMAT`, `KIWI_LOG_CORRUPT`,
   *   `KIWI_STORAGE_OPEN_FAILED`
   */
  async open(): Promise<StoredLog> {
    // Create the folder first, because `storedLogEngine` identifies the engine by it.
    await this.#disk.makeDirectory().catch((error: unknown) => {
      throw openError(this.#directory, error);
    });
    const records = await this.#openRecords();
    try {
      return await this.#load(records);
    } catch (error) {
      this.#opened = null;
      await records.close();
      throw error instanceof KiwiError ? error : openError(this.#directory, error);
    }
  }

  async #openRecords(): Promise<RecordDatabase> {
    const { openRecords = () => openDatabase(this.#directory, this.#logger) } = this.#options;
    return openRecords().catch((error: unknown) => {
      throw error instanceof KiwiError ? error : openError(this.#directory, error);
    });
  }

  async #load(records: RecordDatabase): Promise<StoredLog> {
    const stored = await readStoredRecords(
      records,
      this.#directory,
      this.#release,
      segmentsFormatVersion,
    );
    const scan = await scanSegments({
      disk: this.#disk,
      directory: this.#directory,
      begunNumber: stored.begunSegment,
      release: this.#release,
    });
    const mark = await readMark(this.#directory, this.#options.files);
    if (mark !== null) checkAgainstMark(this.#directory, mark, scan.replay.state.position);
    if (scan.isEndTorn) {
      this.#logger.warn('log_torn_end_dropped', { directory: this.#directory, ...scan.lastFrame });
    }
    for (const name of scan.unused) await this.#disk.remove(name);
    const recordWriter = new BatchWriter(records, this.#directory);
    this.#opened = await this.#start(records, recordWriter, scan, stored.identity);
    // After a failed write, the cache may contain entries that the disk does not.
    this.#cache.truncate(0);
    this.#removals++;
    this.#state = scan.replay.state.copy();
    this.#noteBegun(scan.replay.segments.at(-1)?.header.number ?? 0, stored.begunSegment);
    await this.#writeMark({ ...this.#state.position, isClosed: false });
    return this.#state.stored();
  }

  async #start(
    records: RecordDatabase,
    recordWriter: BatchWriter,
    scan: SegmentScan,
    identity: ConstructorParameters<typeof NodeIdentityStore>[0]['stored'],
  ): Promise<Opened> {
    const { replay, sequence, spares } = scan;
    const { segmentBytesMin = mebibyte, segmentBytesMax = 16 * mebibyte } = this.#options;
    const spareBytesMax = this.#options.spareBytesMax ?? 64 * mebibyte;
    const pool = new SegmentPool(this.#disk, spares, spareBytesMax);
    const segmentOf = (number: number) =>
      replay.segments.find(({ header }) => header.number === number);
    return {
      records,
      recordWriter,
      identity: new NodeIdentityStore({
        directory: this.#directory,
        writer: recordWriter,
        wallClock: this.#options.wallClock ?? Date.now,
        stored: identity,
      }),
      pool,
      replay,
      reader: new SegmentReader(this.#disk, this.#directory, replay.positions, segmentOf),
      writer: new SegmentWriter({
        directory: this.#directory,
        pool,
        replay,
        place: await reopenLastSegment(this.#disk, scan),
        sequence,
        release: this.#release,
        newSalt: () => (this.#options.randomBytes ?? randomBytes)(8),
        capacityAfter: (bytes) => Math.min(Math.max(2 * bytes, segmentBytesMin), segmentBytesMax),
        onBegun: (number) => this.#noteBegun(number, 0),
      }),
    };
  }

  /**
   * The node's identity.
   *
   * @throws StorageError `KIWI_STORAGE_NOT_OPEN`
   */
  get identity(): NodeIdentityStore {
    return this.#require().identity;
  }

  /** @throws StorageError `KIWI_STORAGE_FOREIGN` when the directory belongs to another node */
  claimFor(nodeId: string): Promise<void> {
    return this.identity.claim({ nodeId });
  }

  /** @throws StorageError `KIWI_STORAGE_FOREIGN` when the directory belongs to another node */
  directoryId(nodeId: string): Promise<number> {
    return this.identity.directoryId(nodeId);
  }

  /**
   * @throws StorageError `KIWI_STORAGE_WRITE_FAILED`, also for every later write until the storage
   *   is closed and opened again; `KIWI_LOG_GAP` when the write does not continue the log.
   */
  write(write: LogWrite): Promise<void> {
    let writer: SegmentWriter;
    try {
      ({ writer } = this.#require());
      if (writer.failure !== null) throw writer.failure;
      const gap = this.#state.gapBefore(write);
      if (gap !== null) throw gapError(this.#directory, gap);
    } catch (error) {
      return Promise.reject(error as StorageError);
    }
    const { reset, truncateFrom, entries } = write;
    const changes = changesOf(write);
    for (const change of changes) this.#state.apply(change);
    if (reset !== null) this.#cache.truncate(0);
    if (truncateFrom !== null) this.#cache.truncate(truncateFrom);
    if (reset !== null || truncateFrom !== null) this.#removals++;
    for (const entry of entries) this.#cache.append(entry);
    const written = writer.enqueue(
      changes,
      entries.map(({ data }) => data),
    );
    if (reset !== null) void this.#releaseUnused(written);
    return written;
  }

  /**
   * @throws RaftError `RAFT_COMPACTED`; StorageError `KIWI_LOG_CORRUPT`, `KIWI_STORAGE_READ_FAILED`
   */
  async read(from: LogIndex, to: LogIndex, bytesMax: number): Promise<readonly Entry[]> {
    const { writer, reader } = this.#require();
    const { firstIndex, lastIndex } = this.#state;
    if (from < firstIndex) {
      const text = `entry ${from} is compacted, the log begins at ${firstIndex}`;
      throw new RaftError('RAFT_COMPACTED', text);
    }
    const last = Math.min(to, lastIndex);
    if (from > last) return [];
    const recent = this.#cache.read(from, last, bytesMax);
    if (recent.length > 0) return recent;
    const removals = this.#removals;
    await writer.settled();
    const result = await reader.read({ from, to: last, bytesMax }).catch((error: StorageError) => {
      if (removals === this.#removals) throw error;
      return null;
    });
    // Entries were truncated or compacted in the meantime, so they may be missing for a good
    // reason.
    if (result === null || removals !== this.#removals) return this.read(from, to, bytesMax);
    if (result.damage !== null) throw result.damage;
    return result.entries;
  }

  /**
   * Removes all entries up to `index`, which may be beyond the end of the log after a snapshot.
   * Resolves when files that are no longer needed are released. Writes continue in the meantime.
   */
  compact(index: LogIndex, term: Term): Promise<void> {
    let writer: SegmentWriter;
    try {
      ({ writer } = this.#require());
    } catch (error) {
      return Promise.reject(error as StorageError);
    }
    if (index <= this.#state.compactedIndex) return this.#maintenance;
    const change: LogChange = { type: 'compact', index, term };
    this.#state.apply(change);
    this.#cache.compact(index);
    this.#removals++;
    return this.#releaseUnused(writer.enqueue([change]));
  }

  /** Releases unused files after the change that made them unnecessary is `durable`. */
  #releaseUnused(durable: Promise<void>): Promise<void> {
    durable.catch(() => undefined);
    const { replay, pool } = this.#require();
    return this.#inBackground(async () => {
      await durable;
      await pool.release(replay.takeUnused());
      await this.#writeMark({ ...replay.state.position, isClosed: false });
    });
  }

  #writeMark(mark: LogMark): Promise<void> {
    return writeMark(this.#directory, mark, this.#options.files);
  }

  /** Records the newest segment, so that its loss would be noticed. */
  #noteBegun(number: number, known: number): void {
    if (number <= known) return;
    const key = recordKey('segment');
    const value = encodeRecord(key, number);
    void this.#inBackground(async () => {
      await this.#opened?.recordWriter.enqueue([{ type: 'put', key, value }], value.length, true);
    });
  }

  /** Completes pending operations, including compactions. Idempotent. */
  async close(): Promise<void> {
    const opened = this.#opened;
    if (opened === null) return;
    await opened.writer.settled();
    await this.#maintenance.catch(() => undefined);
    this.#opened = null;
    await this.#noteThatItIsWhole(opened);
    try {
      await opened.pool.close();
      await opened.writer.close();
    } finally {
      await opened.records.close();
    }
  }

  async #noteThatItIsWhole({ writer, replay }: Opened): Promise<void> {
    // After a failed write, memory and disk differ.
    if (writer.failure !== null) return;
    try {
      await this.#writeMark({ ...replay.state.position, isClosed: true });
    } catch (error) {
      this.#logger.warn('log_mark_failed', { error });
    }
  }

  /**
   * A full disk, missing permissions or an unresponsive device may be temporary. Damage, another
   * format and another process are not.
   */
  isPermanent(error: unknown): boolean {
    if (!(error instanceof KiwiError)) return false;
    return error.code !== 'KIWI_STORAGE_WRITE_FAILED' && error.code !== 'KIWI_STORAGE_OPEN_FAILED';
  }

  /**
   * Runs maintenance after the current one. If the caller awaits the result, it gets the error;
   * otherwise the error is logged.
   */
  #inBackground(task: () => Promise<void>): Promise<void> {
    const result = this.#maintenance.catch(() => undefined).then(task);
    this.#maintenance = result;
    result.catch((error: unknown) => this.#logger.warn('log_maintenance_failed', { error }));
    return result;
  }

  #require(): Opened {
    if (this.#opened === null) throw notOpenError(this.#directory);
    return this.#opened;
  }
}
