import { StorageError } from '@kiwi/kernel';
import type { StoredUpload } from '@kiwi/state-machine';
import type { CheckpointPage } from './checkpoint-files.ts';

/**
 * The part of an upload that is stored in a checkpoint's metadata. Its bytes are stored in pages.
 */
export type UploadHead = Omit<StoredUpload, 'bytes'> & { readonly totalBytes: number };

const pageBytes = 256 * 1024;

export function isUploadPage(key: string): boolean {
  return key.startsWith('u');
}

export function headOf({ bytes, ...upload }: StoredUpload): UploadHead {
  return { ...upload, totalBytes: bytes.length };
}

/**
 * Stores uploads as pages of checkpoints, named `u<node>.<incarnation>.<upload>.<page>`. Received
 * bytes never change, so a checkpoint writes only those that arrived since the previous one.
 */
export class UploadPages {
  /** The length of each page in the current checkpoint. */
  #written = new Map<string, number>();

  /** Returns the pages that a checkpoint of these uploads has to write. */
  *changed(uploads: readonly StoredUpload[]): Generator<CheckpointPage> {
    for (const upload of uploads) {
      for (const page of pagesOf(upload)) {
        if (this.#written.get(page.key) !== page.data.length) yield page;
      }
    }
  }

  /** Returns the pages that it has to drop. */
  dropped(uploads: readonly StoredUpload[]): readonly string[] {
    const kept = lengthsOf(uploads);
    return [...this.#written.keys()].filter((key) => !kept.has(key));
  }

  /** A checkpoint of these uploads has become the current one. */
  committed(uploads: readonly StoredUpload[]): void {
    this.#written = lengthsOf(uploads);
  }

  /** Makes the next checkpoint write a page again. Ignores pages that do not belong to uploads. */
  markDirty(key: string): void {
    this.#written.delete(key);
  }
}

/** Builds the uploads of a checkpoint from its pages, which may come in any order. */
export class UploadLoader {
  readonly #uploads: readonly StoredUpload[];
  readonly #byName: ReadonlyMap<string, StoredUpload>;
  #missingBytes: number;

  constructor(heads: readonly UploadHead[]) {
    this.#uploads = heads.map(({ totalBytes, ...upload }) => ({
      ...upload,
      bytes: Buffer.allocUnsafeSlow(totalBytes),
    }));
    this.#byName = new Map(this.#uploads.map((upload) => [nameOf(upload), upload]));
    this.#missingBytes = heads.reduce((sum, { receivedBytes }) => sum + receivedBytes, 0);
  }

  /** Returns false if the page does not belong to an upload. */
  addPage(key: string, data: Uint8Array): boolean {
    const end = key.lastIndexOf('.') + 1;
    const upload = this.#byName.get(key.slice(0, end));
    if (upload === undefined) return false;
    const at = Number(key.slice(end)) * pageBytes;
    if (!(at + data.length <= upload.receivedBytes)) throw malformed(`page ${key} is too long`);
    upload.bytes.set(data, at);
    this.#missingBytes -= data.length;
    return true;
  }

  /** Returns the uploads after all pages were added. */
  finish(): readonly StoredUpload[] {
    if (this.#missingBytes !== 0) throw malformed('pages of a large command are missing');
    return this.#uploads;
  }
}

function* pagesOf(upload: StoredUpload): Generator<CheckpointPage> {
  const name = nameOf(upload);
  const { bytes, receivedBytes } = upload;
  for (let at = 0; at < receivedBytes; at += pageBytes) {
    const data = bytes.subarray(at, Math.min(at + pageBytes, receivedBytes));
    yield { key: `${name}${at / pageBytes}`, data };
  }
}

function nameOf({ node, incarnation, upload }: Omit<StoredUpload, 'bytes'>): string {
  return `u${node}.${incarnation}.${upload}.`;
}

function lengthsOf(uploads: readonly StoredUpload[]): Map<string, number> {
  const lengths = new Map<string, number>();
  for (const upload of uploads) {
    for (const { key, data } of pagesOf(upload)) lengths.set(key, data.length);
  }
  return lengths;
}

function malformed(what: string): StorageError {
  return new StorageError('KIWI_CHECKPOINT_MALFORMED', `The checkpoint cannot be read: ${what}.`);
}
