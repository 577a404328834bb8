import { notOpenError } from '../errors.ts';
import type { CheckpointView } from '../checkpoint-view.ts';
import type { StorageCore } from '../storage-core.ts';
import { encodeTransfer } from './transfer-format.ts';

/** The largest read, whatever the caller requests. */
const chunkBytesMax = 8 * 1024 * 1024;

/**
 * A checkpoint as a byte stream for a peer: the meta, the header and all pages, with checksums and
 * an end mark. Later commits do not affect it, and its files are kept until `close`. The same
 * checkpoint always gives the same bytes.
 */
export class CheckpointReader {
  readonly number: number;
  readonly meta: Uint8Array;
  readonly header: Uint8Array;
  readonly #core: StorageCore;
  readonly #view: CheckpointView;
  readonly #onClose: () => void;
  readonly #encoded: AsyncGenerator<readonly Uint8Array[], void, undefined>;
  #parts: readonly Uint8Array[] = [];
  /** The index of the current part, and the bytes of it already sent. */
  #part = 0;
  #partBytes = 0;
  #closed: Promise<void> | null = null;

  constructor(core: StorageCore, view: CheckpointView, onClose: () => void) {
    this.#core = core;
    this.#view = view;
    this.#onClose = onClose;
    this.number = view.manifest.number;
    this.meta = view.manifest.meta;
    this.header = view.manifest.header;
    this.#encoded = encodeTransfer(view.manifest, core.release, view.pages({ reusesMemory: true }));
  }

  /**
   * The next bytes, at least one and at most `bytesMax` (and 8 MiB); null at the end. Wait for each
   * promise before the next call.
   *
   * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`, `KIWI_STORAGE_READ_FAILED`,
   *   `KIWI_STORAGE_NOT_OPEN`
   */
  async next(bytesMax: number): Promise<Uint8Array | null> {
    const chunk = Buffer.allocUnsafeSlow(Math.max(1, Math.min(bytesMax, chunkBytesMax)));
    let filled = 0;
    while (filled < chunk.length) {
      if (this.#closed !== null) throw notOpenError(this.#core.files.directory);
      const part = this.#parts[this.#part];
      if (part === undefined) {
        const next = await this.#encoded.next().catch((error: unknown) => {
          this.#core.readFailed(error);
          throw error;
        });
        if (next.done === true) break;
        this.#parts = next.value;
        this.#part = 0;
        continue;
      }
      const taken = part.subarray(this.#partBytes, this.#partBytes + chunk.length - filled);
      chunk.set(taken, filled);
      filled += taken.length;
      this.#partBytes += taken.length;
      if (this.#partBytes < part.length) continue;
      this.#part++;
      this.#partBytes = 0;
    }
    return filled === 0 ? null : chunk.subarray(0, filled);
  }

  /** A second call has no effect. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    this.#onClose();
    // Waits for a read in progress.
    await this.#encoded.return().catch(() => undefined);
    await this.#view.release();
  }
}
