import { busyError, streamError } from '../errors.ts';
import type { CheckpointState } from '../checkpoint-state.ts';
import { ByteFeeder, UnreadableBytes } from '../format/byte-parser.ts';
import { scanPages } from '../segments/page-scanner.ts';
import type { CheckpointPage } from '../segments/page-scanner.ts';
import { PageWriter } from '../segments/page-writer.ts';
import type { PageEntry, Segment } from '../segments/segment.ts';
import type { StorageCore } from '../storage-core.ts';
import { parseTransfer } from './transfer-format.ts';
import type { TransferHead } from './transfer-format.ts';

/**
 * Receives a peer's checkpoint in addition to the current one. The first error (damage, another
 * format, a missing end) removes everything received.
 */
export class CheckpointReceiver {
  readonly #core: StorageCore;
  readonly #state: CheckpointState;
  readonly #onEnd: () => void;
  readonly #writer: PageWriter;
  readonly #feeder: ByteFeeder<TransferHead>;
  readonly #pages = new Map<string, PageEntry>();
  #received: ReceivedCheckpoint | null = null;
  #ended: Promise<void> | null = null;

  constructor(core: StorageCore, state: CheckpointState, onEnd: () => void) {
    this.#core = core;
    this.#state = state;
    this.#onEnd = onEnd;
    this.#writer = new PageWriter(core);
    this.#feeder = new ByteFeeder(parseTransfer(core.limits, (page) => this.#take(page)));
  }

  /**
   * Takes the next bytes of the stream, split anywhere. Resolves when the disk is ready for more.
   *
   * @throws StorageError `KIWI_CHECKPOINT_STREAM`, `KIWI_STORAGE_WRITE_FAILED`
   */
  async write(chunk: Uint8Array): Promise<void> {
    this.#checkOpen();
    try {
      this.#feeder.push(chunk);
      await this.#writer.room();
    } catch (error) {
      await this.abort();
      throw error instanceof UnreadableBytes ? streamError(error.message) : error;
    }
  }

  /**
   * Call it after the last chunk. Checks that the checkpoint is complete, and makes its files
   * durable.
   *
   * @throws StorageError `KIWI_CHECKPOINT_STREAM`, `KIWI_STORAGE_WRITE_FAILED`
   */
  async finish(): Promise<ReceivedCheckpoint> {
    this.#checkOpen();
    const head = this.#feeder.result?.value;
    if (head === undefined) {
      await this.abort();
      throw streamError(`is not whole: it ends after ${this.#feeder.offset} bytes`);
    }
    try {
      const segments = await this.#writer.finish();
      this.#received = new ReceivedCheckpoint({
        core: this.#core,
        head,
        segments,
        commit: () => this.#commit(head, segments),
        abort: () => this.abort(),
      });
      return this.#received;
    } catch (error) {
      await this.abort();
      throw error;
    }
  }

  /** Discards everything received. Idempotent. After a commit it only waits for its end. */
  abort(): Promise<void> {
    const reason = busyError('The taking in of a checkpoint was aborted.');
    this.#ended ??= this.#writer.discard(reason).finally(this.#onEnd);
    return this.#ended;
  }

  async #commit(head: TransferHead, segments: readonly Segment[]): Promise<void> {
    if (this.#ended !== null) throw busyError('The checkpoint is committed or aborted already.');
    const change = { base: null, pages: this.#pages, segments, ...head };
    const commit = this.#state.commit(change).finally(this.#onEnd);
    this.#ended = commit.catch(() => undefined);
    await commit;
  }

  #take({ key, data }: CheckpointPage): void {
    if (this.#pages.has(key)) throw new UnreadableBytes('damaged', `has page "${key}" twice`);
    this.#pages.set(key, this.#writer.put(key, data));
  }

  #checkOpen(): void {
    if (this.#ended !== null || this.#received !== null) {
      throw busyError('The checkpoint is received, or its taking in was aborted.');
    }
  }
}

/** A complete, verified checkpoint of a peer on disk that is not current yet. */
export class ReceivedCheckpoint {
  readonly meta: Uint8Array;
  readonly header: Uint8Array;
  readonly #core: StorageCore;
  readonly #segments: readonly Segment[];
  readonly #commit: () => Promise<void>;
  readonly #abort: () => Promise<void>;

  constructor(options: {
    readonly core: StorageCore;
    readonly head: TransferHead;
    readonly segments: readonly Segment[];
    readonly commit: () => Promise<void>;
    readonly abort: () => Promise<void>;
  }) {
    this.meta = options.head.meta;
    this.header = options.head.header;
    this.#core = options.core;
    this.#segments = options.segments;
    this.#commit = options.commit;
    this.#abort = options.abort;
  }

  /** Its pages, readable before `commit`; like `CheckpointStorage.pages`. */
  pages(): AsyncIterable<readonly CheckpointPage[]> {
    return scanPages(this.#core, this.#segments, 0);
  }

  /**
   * Replaces the current checkpoint durably and atomically, and removes its files.
   *
   * @throws StorageError `KIWI_STORAGE_WRITE_FAILED`: the current checkpoint stays, and the
   *   received one is gone
   */
  commit(): Promise<void> {
    return this.#commit();
  }

  /** Removes the checkpoint. It has no effect a second time, or after `commit`. */
  abort(): Promise<void> {
    return this.#abort();
  }
}
