import type { Cancel, Clock, Logger } from '@kiwi/kernel';
import { recordHeadBytesMax } from '../format/block.ts';
import type { Page } from '../format/page.ts';
import { pieceBytesOf } from '../limits.ts';
import type { RunLimits } from '../limits.ts';
import type { CutWriterOptions, MeasuredMerge } from '../writing/cut-writer.ts';
import { Inbox } from './messages.ts';
import type { CompactionData, FromThread, ToThread } from './messages.ts';
import { mergeRemotely, orderOf, portionBytes } from './remote-merge.ts';
import type { ThreadLink } from './remote-merge.ts';

/** The resident memory of the thread, less the read buffers that it spares the cut. */
export const compactorBytes = 24 * 1024 * 1024;
/** A thread without work ends after this time. After a failure, none starts for as long. */
const idleMs = 30_000;

/** A `Worker` that runs a `CompactionService`. */
export interface CompactionThread {
  postMessage(message: ToThread): void;
  on(event: 'message', listener: (message: FromThread) => void): unknown;
  on(event: 'error' | 'messageerror' | 'exit', listener: (cause: unknown) => void): unknown;
  ref(): void;
  unref(): void;
  terminate(): unknown;
}

interface CompactorOptions {
  readonly start: (data: CompactionData) => CompactionThread;
  readonly clock: Pick<Clock, 'now' | 'schedule'>;
  readonly logger: Pick<Logger, 'warn'>;
}

type Link = ThreadLink & { readonly thread: CompactionThread };

/**
 * Runs merges on a worker thread, which it starts on demand. Whatever goes wrong there, the cut
 * repeats the merge itself. So damage and read errors are reported in only one way.
 */
export class Compactor {
  readonly #options: CompactorOptions;
  #link: Link | null = null;
  #isBusy = false;
  #startsFromMs = -Infinity;
  #cancelEnd: Cancel | null = null;

  constructor(options: CompactorOptions) {
    this.#options = options;
  }

  get memoryBytes(): number {
    return this.#link === null ? 0 : compactorBytes;
  }

  /** Returns null if the caller must do the merge. It passes errors of the sink on. */
  async merge(merge: MeasuredMerge, host: CutWriterOptions): Promise<Page[] | null> {
    if (this.#isBusy || this.#options.clock.now() < this.#startsFromMs) return null;
    const order = orderOf(merge, host);
    const link = order && this.#linkFor(host.limits);
    if (order === null || link === null) return null;
    this.#isBusy = true;
    this.#cancelEnd?.();
    // During the last checkpoint, nothing else may keep the process alive.
    link.thread.ref();
    try {
      return await mergeRemotely(link, order, merge, host);
    } catch (error) {
      this.#end();
      throw error;
    } finally {
      this.#isBusy = false;
      link.thread.unref();
      if (link === this.#link)
        this.#cancelEnd = this.#options.clock.schedule(idleMs, () => this.#end());
    }
  }

  /** Ends the thread for good. */
  stop(): void {
    this.#startsFromMs = Infinity;
    this.#end();
  }

  #linkFor(limits: RunLimits): Link | null {
    if (this.#link?.data.limits === limits) return this.#link;
    this.#end();
    try {
      this.#link = this.#start(limits);
    } catch (error) {
      this.#fail(error);
    }
    return this.#link;
  }

  #start(limits: RunLimits): Link {
    const changes = new SharedArrayBuffer(recordHeadBytesMax + portionBytes(limits));
    const data = { limits, changes, page: new SharedArrayBuffer(pieceBytesOf(limits)) };
    const thread = this.#options.start(data);
    const link: Link = { thread, data, inbox: new Inbox() };
    const failed = (error: unknown): void => {
      if (link === this.#link) this.#fail(error);
    };
    thread.on('message', (message) => link.inbox.add(message));
    thread.on('error', failed);
    thread.on('messageerror', failed);
    thread.on('exit', (code) => failed(new Error(`The thread exited with code ${String(code)}.`)));
    return link;
  }

  #fail(error: unknown): void {
    this.#options.logger.warn('compaction_thread_failed', { error });
    this.#startsFromMs = this.#options.clock.now() + idleMs;
    this.#end();
  }

  #end(): void {
    const link = this.#link;
    this.#link = null;
    this.#cancelEnd?.();
    link?.inbox.add(null);
    link?.thread.terminate();
  }
}
