import type { Incarnation } from './watches.ts';

/** The largest upload. It has room for the frame of a command with a value of 512 MB. */
export const uploadBytesMax = 1024 * 1024 * 1024;

/** An upload in a checkpoint. */
export interface StoredUpload extends Incarnation {
  readonly upload: number;
  /** The buffer has the length of the complete upload. Received bytes never change. */
  readonly bytes: Buffer;
  readonly receivedBytes: number;
}

interface Upload {
  readonly bytes: Buffer;
  receivedBytes: number;
}

interface OfIncarnation {
  readonly incarnation: number;
  readonly uploads: Map<number, Upload>;
}

/**
 * Large commands that are being uploaded to the log, part of the replicated state. A node uploads
 * the frames of a large command in chunks. Each chunk has its own log entry, so that other entries
 * fit in between. A last, small entry then runs the command.
 *
 * An upload ends when it is taken or aborted, or when its node begins a new incarnation.
 */
export class Uploads {
  readonly #incarnations = new Map<number, OfIncarnation>();

  /** Total size of all uploads, including the chunks still to come. */
  get totalBytes(): number {
    let total = 0;
    for (const { uploads } of this.#incarnations.values()) {
      for (const { bytes } of uploads.values()) total += bytes.length;
    }
    return total;
  }

  /**
   * Adds a chunk. A chunk that does not continue its upload ends it, because nobody will complete
   * it.
   * @param whole the complete upload, if this node has it anyway
   */
  add(
    incarnation: Incarnation,
    upload: number,
    totalBytes: number,
    offset: number,
    chunk: Uint8Array,
    whole?: Buffer,
  ): void {
    const uploads = this.#uploadsOf(incarnation);
    let known = uploads.get(upload);
    if (known === undefined && offset === 0 && totalBytes <= uploadBytesMax) {
      known = { bytes: whole ?? Buffer.allocUnsafeSlow(totalBytes), receivedBytes: 0 };
      uploads.set(upload, known);
    }
    if (offset !== known?.receivedBytes || offset + chunk.length > known.bytes.length) {
      uploads.delete(upload);
      return;
    }
    if (known.bytes !== whole) known.bytes.set(chunk, offset);
    known.receivedBytes += chunk.length;
  }

  /**
   * Ends a complete upload and returns its frames. Returns null when it is incomplete or was
   * dropped.
   */
  take(incarnation: Incarnation, upload: number): Buffer | null {
    const uploads = this.#uploadsOf(incarnation);
    const known = uploads.get(upload);
    uploads.delete(upload);
    return known?.receivedBytes === known?.bytes.length ? (known?.bytes ?? null) : null;
  }

  abort({ node, incarnation }: Incarnation, upload: number): void {
    const known = this.#incarnations.get(node);
    if (known?.incarnation === incarnation) known.uploads.delete(upload);
  }

  /** Drops the uploads of earlier incarnations of the node, because nobody will complete them. */
  incarnationBegan({ node, incarnation }: Incarnation): void {
    const known = this.#incarnations.get(node);
    if (known !== undefined && known.incarnation < incarnation) this.#incarnations.delete(node);
  }

  /** All uploads, sorted by node. Part of a checkpoint. */
  list(): readonly StoredUpload[] {
    const incarnations = [...this.#incarnations].sort(([a], [b]) => a - b);
    return incarnations.flatMap(([node, { incarnation, uploads }]) =>
      Array.from(uploads, ([upload, { bytes, receivedBytes }]) => ({
        node,
        incarnation,
        upload,
        bytes,
        receivedBytes,
      })),
    );
  }

  /**
   * Restores the result of `list`, possibly from another node. The buffers must not change
   * afterwards.
   */
  replaceWith(stored: readonly StoredUpload[]): void {
    this.#incarnations.clear();
    for (const { upload, bytes, receivedBytes, ...incarnation } of stored) {
      this.#uploadsOf(incarnation).set(upload, { bytes, receivedBytes });
    }
  }

  #uploadsOf(incarnation: Incarnation): Map<number, Upload> {
    this.incarnationBegan(incarnation);
    const empty = { incarnation: incarnation.incarnation, uploads: new Map<number, Upload>() };
    return this.#incarnations.getOrInsert(incarnation.node, empty).uploads;
  }
}
