import { silentLogger, StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { isRunsHeader, needsConversion } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type {
  SnapshotMeta,
  SnapshotReader,
  SnapshotReceiver,
  SnapshotStore,
} from '@kiwi/raft-core';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import type { CheckpointFiles, CheckpointWriter, ReceivedCheckpoint } from './checkpoint-files.ts';
import { CheckpointLoader, currentOf, loadMeta } from './checkpoint-loader.ts';
import type { CheckpointSource, LoadedMeta, LoadedState } from './checkpoint-loader.ts';
import { CheckpointPace } from './checkpoint-pace.ts';
import type { Pacing } from './checkpoint-pace.ts';
import { CheckpointSchedule } from './checkpoint-schedule.ts';
import { CheckpointStatus } from './checkpoint-status.ts';
import { beginSave, lifetimeOf, RecordingOutput } from './keyspace-save.ts';
import type { ExpectedPages, KeyspaceSave } from './keyspace-save.ts';
import { ListPages } from './list-pages.ts';
import { decodeCheckpointMeta } from './meta/decode-meta.ts';
import { encodeCheckpointMeta } from './meta/encode-meta.ts';
import { Slices, whileServing, whileStarting } from './slices.ts';
import type { SliceLimits } from './slices.ts';
import { expectedUploads, headOf, UploadPages } from './upload-pages.ts';

export interface StateMemory {
  /**
   * Whether there is memory for a peer's state of about this size in addition to the current one.
   */
  hasRoomFor(bytes: number): boolean;
  /**
   * The state in memory is lost. The process must end, and the next one loads the state from the
   * disk.
   */
  stateLost(error: unknown): void;
}

export interface CheckpointStoreOptions {
  readonly files: CheckpointFiles;
  /** The release of Kiwi, recorded in every checkpoint. */
  readonly release: string;
  readonly keyspace: Keyspace;
  readonly stateMachine: Pick<KiwiStateMachine, 'save' | 'load' | 'users' | 'uploads'>;
  /** Returns monotonic milliseconds. */
  readonly now: () => number;
  /** Returns Unix milliseconds. */
  readonly wallClock: () => number;
  /** Resolves after one iteration of the event loop. */
  readonly nextTurn: () => Promise<void>;
  /** Called after a peer's state replaced this one, outside `apply`. */
  readonly onReplaced: () => void;
  /** Default: there is always memory for a peer's state in addition to the current one. */
  readonly memory?: StateMemory;
  /**
   * Makes a checkpoint at once, even if nothing has changed, and never rejects. The store asks for
   * one to repair damaged pages from memory, and to spare a peer data that have been deleted.
   */
  readonly requestSave?: () => Promise<unknown>;
  /** With this, a checkpoint that is not urgent takes only a small share of the time. */
  readonly pacing?: Pacing;
  /** Receives each checkpoint as it begins. The promise resolves when it ends or fails. */
  readonly onSaving?: (ended: Promise<unknown>) => void;
  readonly logger?: Logger;
}

/**
 * Kiwi's checkpoints as the snapshots of its Raft node. A checkpoint writes the pages of the
 * keyspace that changed since the last one, in slices between other work. It contains the state at
 * the log index at which it started.
 */
export class CheckpointStore implements SnapshotStore {
  readonly status: CheckpointStatus;
  readonly schedule: CheckpointSchedule;
  readonly #options: CheckpointStoreOptions;
  readonly #files: CheckpointFiles;
  readonly #logger: Logger;
  readonly #uploadPages = new UploadPages();
  readonly #listPages = new ListPages();
  readonly #loader: CheckpointLoader;
  /** The checkpoint in progress; never rejects. */
  #saving: Promise<unknown> | null = null;
  #pace: CheckpointPace | undefined;
  #isHealing = false;

  constructor(options: CheckpointStoreOptions) {
    this.#options = options;
    this.#files = options.files;
    this.#logger = options.logger ?? silentLogger;
    this.status = new CheckpointStatus(options.now, options.wallClock);
    const { keyspace, now } = options;
    this.schedule = new CheckpointSchedule(keyspace, options.files, now);
    this.#loader = new CheckpointLoader({
      keyspace,
      now,
      status: this.status,
      logger: this.#logger,
    });
  }

  /** Total size of the large commands that are being uploaded, including the bytes yet to come. */
  get uploadBytes(): number {
    return this.#options.stateMachine.uploads.totalBytes;
  }

  async open(): Promise<SnapshotMeta | null> {
    const { current } = this.#files;
    if (current === null) return null;
    this.status.loadingBegun(current.bytes);
    const record = decodeCheckpointMeta(current.meta);
    const { snapshot } = record;
    this.#logger.info('checkpoint_loading', { index: snapshot.index, bytes: current.bytes });
    // Clients may connect while the data is loaded.
    const { users } = this.#options.stateMachine;
    users.replaceWith(record.firstUsers);
    const files = this.#files;
    const { meta, digests } = await loadMeta(record, files);
    if (record.paged.includes('users')) users.replaceWith(meta.users);
    const slices = this.#slices(whileStarting);
    if (needsConversion(current.header, current.bytes, this.#options.keyspace.diskSettings)) {
      await this.#loader.convert(meta, { source: currentOf(files), files, slices }, current.bytes);
    }
    const loaded = await this.#loader.load(meta, currentOf(files), slices);
    this.#replaceWith({ meta, digests }, loaded);
    const durationMs = this.status.loaded();
    this.#logger.info('checkpoint_loaded', { index: snapshot.index, durationMs });
    return snapshot;
  }

  save(snapshot: SnapshotMeta, urgency = (): number => 1): Promise<void> {
    const { keyspace, pacing, onSaving } = this.#options;
    const cut = beginSave(keyspace, this.#files);
    this.status.saveBegun();
    this.schedule.saveBegun();
    this.#pace = pacing && new CheckpointPace(keyspace, pacing, urgency);
    const writing = this.#write(cut, snapshot);
    const saving = writing
      .catch(() => undefined)
      .finally(() => {
        if (this.#saving === saving) this.#saving = null;
      });
    this.#saving = saving;
    onSaving?.(saving);
    return writing;
  }

  /** Lets the checkpoint in progress go on at full speed. */
  hurry(): void {
    this.#pace?.hurry();
  }

  async #write(cut: KeyspaceSave, snapshot: SnapshotMeta): Promise<void> {
    const { release, stateMachine, now, nextTurn } = this.#options;
    const slices = new Slices(now, nextTurn, whileServing, {
      urgency: () => cut.urgency(),
      restAfter: (sliceMs) => this.#pace?.restAfter(sliceMs) ?? null,
    });
    let writer: CheckpointWriter | null = null;
    let output: RecordingOutput;
    try {
      // Nothing has been awaited since the cut, so this is the state at the same index.
      const { uploads, ...state } = stateMachine.save();
      const meta = { ...state, release, snapshot, uploads: uploads.map(headOf) };
      const { record, lists } = encodeCheckpointMeta(meta);
      writer = await this.#files.begin();
      output = new RecordingOutput(writer);
      const header = await cut.write(output, slices);
      for (const { key, data } of this.#uploadPages.changed(uploads)) {
        await output.put(key, data);
        if (slices.over) await slices.yield();
      }
      for (const key of this.#uploadPages.dropped(uploads)) output.drop(key);
      const digests = await this.#listPages.write(lists, output, slices);
      const expected = [cut.expected(), expectedUploads(uploads), { listed: digests.keys() }];
      await this.#checkNames(output, expected, slices);
      await writer.commit(record, header);
      this.#uploadPages.committed(uploads);
      this.#listPages.committed(digests);
    } catch (error) {
      await cut.abandoned(slices);
      this.status.saveFailed(error);
      await writer?.abort();
      throw error;
    }
    await cut.committed(slices);
    const durationMs = this.status.saved();
    const bytes = this.#files.current?.bytes ?? 0;
    const { written } = output;
    const { index } = snapshot;
    this.#logger.info('checkpoint_saved', { index, pages: written.pages, bytes, durationMs });
    await this.#markForRewriting(written.bytes, slices);
  }

  /**
   * Keeps a checkpoint that could not be loaded from replacing the log. A stale page is dropped. A
   * missing one makes this checkpoint fail, and the next one write it.
   */
  async #checkNames(
    output: RecordingOutput,
    expected: readonly ExpectedPages[],
    slices: Slices,
  ): Promise<void> {
    const base = this.#files.openPages();
    const { missing, stale } = await slices
      .run(output.compare(base, expected))
      .finally(() => base.release());
    if (missing.length > 0) {
      for (const key of missing) this.#markDirty(key);
      const message = `The new checkpoint lacks page ${missing[0]}, so it is discarded and the log is kept.`;
      throw new StorageError('KIWI_CHECKPOINT_INCOMPLETE', message);
    }
    if (stale.length === 0) return;
    this.#logger.warn('checkpoint_stale_pages', { pages: stale.length, first: stale[0] });
    for (const key of stale) output.drop(key);
  }

  /** Makes the next checkpoint rewrite pages that keep nearly empty files alive. */
  async #markForRewriting(writtenBytes: number, slices: Slices): Promise<void> {
    for (const key of this.schedule.saved(writtenBytes, slices.workMs)) {
      this.#markDirty(key);
      if (slices.over) await slices.yield();
    }
  }

  async read(): Promise<SnapshotReader | null> {
    if (this.schedule.hasShrunk) await this.#options.requestSave?.();
    const reader = this.#files.read();
    if (reader === null) return null;
    return {
      meta: decodeCheckpointMeta(reader.meta).snapshot,
      next: async (bytesMax) => {
        try {
          return await reader.next(bytesMax);
        } catch (error) {
          void this.heal(error);
          throw error;
        }
      },
      close: () => reader.close(),
    };
  }

  /** Marks damaged pages as changed, if memory still has their content. Runs need a peer. */
  async heal(error: unknown): Promise<void> {
    if (this.#options.keyspace.disk?.hasPages === true) return;
    const keys = this.#files.pagesDamagedBy(error);
    if (keys.length === 0 || this.#isHealing) return;
    this.#isHealing = true;
    this.hurry();
    this.#logger.error('checkpoint_damaged', { error, pages: keys.length });
    const slices = this.#slices();
    for (const key of keys) {
      // Between two checkpoints, like the pages that are rewritten to save space.
      while (this.#saving !== null) await this.#saving;
      this.#markDirty(key);
      if (slices.over) await slices.yield();
    }
    this.#isHealing = false;
    void this.#options.requestSave?.();
  }

  async receive(announced: SnapshotMeta): Promise<SnapshotReceiver> {
    const receiver = await this.#files.receive({ lifetimeOf });
    let bytes = 0;
    return {
      write: (chunk) => {
        bytes += chunk.byteLength;
        return receiver.write(chunk);
      },
      abort: () => receiver.abort(),
      install: async () => {
        const received = await receiver.finish();
        const record = decodeCheckpointMeta(received.meta);
        const { snapshot } = record;
        if (snapshot.index !== announced.index || snapshot.term !== announced.term) {
          throw new StorageError(
            'KIWI_CHECKPOINT_STREAM',
            `A peer announced its checkpoint at index ${announced.index} and sent the one at ${snapshot.index}. It was discarded.`,
          );
        }
        const { memory, keyspace } = this.#options;
        const { header } = received;
        const meta = await loadMeta(record, received);
        if (needsConversion(header, bytes, keyspace.diskSettings)) {
          await this.#installConverted(meta, received, bytes);
          // Only its files are removed, and the next start does that if this fails.
          await receiver.abort().catch(() => undefined);
        } else if (memory === undefined || isRunsHeader(header) || memory.hasRoomFor(bytes)) {
          await this.#install(meta, received, received, whileServing);
        } else await this.#installAlone(meta, received, bytes, memory);
        this.#options.onReplaced();
        this.status.installed();
      },
    };
  }

  /**
   * Builds the new state while the current one still serves reads. Only then is the checkpoint on
   * disk replaced.
   */
  async #install(
    described: LoadedMeta,
    received: ReceivedCheckpoint,
    source: CheckpointSource,
    limits: SliceLimits,
  ): Promise<void> {
    const loaded = await this.#loader.load(described.meta, source, this.#slices(limits));
    try {
      await received.commit();
    } catch (error) {
      loaded.keyspace.disk?.close();
      throw error;
    }
    this.#replaceWith(described, loaded);
  }

  /** Writes the received checkpoint again as runs, while the current state still serves reads. */
  async #installConverted(
    described: LoadedMeta,
    source: ReceivedCheckpoint,
    bytes: number,
  ): Promise<void> {
    const { meta } = described;
    const files = this.#files;
    const slices = this.#slices();
    await this.#loader.convert(meta, { source, files, slices }, bytes);
    try {
      this.#replaceWith(described, await this.#loader.load(meta, currentOf(files), slices));
    } catch (error) {
      // The disk is ahead of the state in memory, so Raft must not continue.
      if (this.#options.memory === undefined) throw error;
      this.#options.memory.stateLost(error);
      await new Promise(() => undefined);
    }
  }

  /**
   * Drops the current state first, because there is no memory for two. Clients get `LOADING` in the
   * meantime. The disk keeps the checkpoint that matches the log until the new state is complete.
   */
  async #installAlone(
    meta: LoadedMeta,
    received: ReceivedCheckpoint,
    bytes: number,
    memory: StateMemory,
  ): Promise<void> {
    let isDropped = false;
    const drop = (): void => {
      this.#logger.info('state_dropped', { reason: 'no memory for two', incomingBytes: bytes });
      this.status.loadingBegun(bytes);
      this.#options.keyspace.feeds.clear();
      this.#options.keyspace.flushAll();
      isDropped = true;
    };
    try {
      const source = {
        header: received.header,
        pages: () => afterFirst(received.pages(), drop),
        openPages: () => received.openPages(),
      };
      await this.#install(meta, received, source, whileStarting);
      this.status.loaded();
    } catch (error) {
      if (!isDropped) throw error;
      memory.stateLost(error);
      // Raft must not continue, because the state in memory no longer matches its log.
      await new Promise(() => undefined);
    }
  }

  close(): Promise<void> {
    return this.#files.close();
  }

  #replaceWith({ meta, digests }: LoadedMeta, { keyspace, uploads }: LoadedState): void {
    this.#options.keyspace.replaceWith(keyspace);
    this.schedule.loaded();
    this.#options.stateMachine.load(meta.snapshot.index, { ...meta, uploads });
    this.#uploadPages.committed(uploads);
    this.#listPages.committed(digests);
  }

  #markDirty(pageKey: string): void {
    this.#options.keyspace.markDirty(pageKey);
    this.#uploadPages.markDirty(pageKey);
    this.#listPages.markDirty(pageKey);
  }

  #slices(limits: SliceLimits = whileServing): Slices {
    return new Slices(this.#options.now, this.#options.nextTurn, limits);
  }
}

/** Calls `action` after the first item was consumed. */
async function* afterFirst<T>(items: AsyncIterable<T>, action: () => void): AsyncGenerator<T> {
  let isFirst = true;
  for await (const item of items) {
    yield item;
    if (isFirst) action();
    isFirst = false;
  }
}
