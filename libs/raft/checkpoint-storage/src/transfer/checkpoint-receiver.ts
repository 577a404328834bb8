import { busyError, streamError } from '../errors.ts';
import type { CheckpointState } from '../checkpoint-state.ts';
import { ByteFeeder, UnreadableBytes } from '../format/byte-parser.ts';
import { Generation } from '../generation.ts';
import { OpenPages } from '../open-pages.ts';
import { scanPages } from '../segments/page-scanner.ts';
import type { CheckpointPage, PagesOptions } from '../segments/page-scanner.ts';
import { PageWriter } from '../segments/page-writer.ts';
import type { PageEntry } from '../segments/segment.ts';
import type { StorageCore } from '../storage-core.ts';
import { parseTransfer } from './transfer-format.ts';
import type { TransferHead } from './transfer-format.ts';

export interface ReceiveOptions {
  /**
   * The stream has the pages in the order of the sender's files, but not where those end. Where
   * this name changes from one page to the next, the receiver does what `separate` does.
   */
  readonly lifetimeOf?: (key: string) => string;
}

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
  readonly #lifetimeOf: ReceiveOptions['lifetimeOf'];
  #lifetime: string | undefined;
  #received: ReceivedCheckpoint | null = null;
  #ended: Promise<void> | null = null;

  constructor(
    core: StorageCore,
    state: CheckpointState,
    options: ReceiveOptions,
    onEnd: () => void,
  ) {
    this.#core = core;
    this.#state = state;
    this.#lifetimeOf = options.lifetimeOf;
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
      await this.#writer.backpressure();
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
      const manifest = { number: 0, segments, ...head };
      const generation = new Generation(this.#core.files, manifest, this.#pages);
      this.#received = new ReceivedCheckpoint({
        core: this.#core,
        generation,
        checkPending: () => this.#checkPending(),
        commit: () => this.#commit(generation),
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

  async #commit(received: Generation): Promise<void> {
    this.#checkPending();
    const { meta, header, segments } = received.manifest;
    const change = { base: null, received, meta, header, segments };
    const commit = this.#state.commit(change).finally(this.#onEnd);
    this.#ended = commit.catch(() => undefined);
    await commit;
  }

  #take({ key, data }: CheckpointPage): void {
    if (this.#pages.has(key)) throw new UnreadableBytes('damaged', `has page "${key}" twice`);
    const lifetime = this.#lifetimeOf?.(key);
    if (lifetime !== this.#lifetime) this.#writer.separate();
    this.#lifetime = lifetime;
    this.#pages.set(key, this.#writer.put(key, data));
  }

  #checkPending(): void {
    if (this.#ended !== null) throw busyError('The checkpoint is committed or aborted already.');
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
  readonly #generation: Generation;
  readonly #checkPending: () => void;
  readonly #commit: () => Promise<void>;
  readonly #abort: () => Promise<void>;

  constructor(options: {
    readonly core: StorageCore;
    readonly generation: Generation;
    readonly checkPending: () => void;
    readonly commit: () => Promise<void>;
    readonly abort: () => Promise<void>;
  }) {
    this.meta = options.generation.manifest.meta;
    this.header = options.generation.manifest.header;
    this.#core = options.core;
    this.#generation = options.generation;
    this.#checkPending = options.checkPending;
    this.#commit = options.commit;
    this.#abort = options.abort;
  }

  /** Its pages, readable before `commit`; like `CheckpointStorage.pages`. */
  pages(options?: PagesOptions): AsyncIterable<readonly CheckpointPage[]> {
    return scanPages(this.#core, this.#generation.manifest.segments, 0, options);
  }

  /**
   * Like `CheckpointStorage.openPages`; call it before `commit`. The view stays readable after the
   * commit. If the commit fails or the checkpoint is aborted, its files are gone and reads fail.
   *
   * @throws StorageError `KIWI_CHECKPOINT_BUSY` after `commit` or `abort`
   */
  openPages(): OpenPages {
    this.#checkPending();
    return new OpenPages(this.#core, this.#generation);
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
