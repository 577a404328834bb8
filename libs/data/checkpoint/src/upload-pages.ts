import { StorageError } from '@kiwi/kernel';
import type { StoredUpload } from '@kiwi/state-machine';
import type { CheckpointPage, OpenPages } from './checkpoint-files.ts';
import type { ExpectedPages } from './keyspace-save.ts';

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
  /** The length of each page in the current checkpoint; null if it must be written again. */
  #written = new Map<string, number | null>();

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
    // The page stays known, because it must be dropped if its upload ends first.
    if (this.#written.has(key)) this.#written.set(key, null);
  }
}

/** Builds the uploads of a checkpoint from its pages, which may come in any order. */
export class UploadLoader {
  readonly #uploads: readonly StoredUpload[];
  /** For each page that has not come yet, its place in its upload. */
  readonly #missing = new Map<string, Uint8Array>();

  constructor(heads: readonly UploadHead[]) {
    this.#uploads = heads.map(({ totalBytes, ...upload }) => ({
      ...upload,
      bytes: Buffer.allocUnsafeSlow(totalBytes),
    }));
    for (const upload of this.#uploads) {
      for (const { key, data } of pagesOf(upload)) this.#missing.set(key, data);
    }
  }

  /**
   * Takes a page whose name passes `isUploadPage`. It ignores one that the metadata does not list,
   * because older releases could leave the pages of an ended upload behind.
   */
  addPage(key: string, data: Uint8Array): void {
    if (!/^u\d+\.\d+\.\d+\.\d+$/.test(key)) throw malformed(`${key} is not the name of a page`);
    const place = this.#missing.get(key);
    if (place === undefined) return;
    if (data.length !== place.length) {
      throw malformed(`page ${key} has ${data.length} bytes instead of ${place.length}`);
    }
    place.set(data);
    this.#missing.delete(key);
  }

  /** Returns the uploads after all pages were added. */
  finish(): readonly StoredUpload[] {
    for (const key of this.#missing.keys()) throw malformed(`page ${key} is missing`);
    return this.#uploads;
  }
}

/** Reads the uploads of a checkpoint, and no other page. */
export async function readUploads(
  heads: readonly UploadHead[],
  pages: OpenPages,
): Promise<readonly StoredUpload[]> {
  const loader = new UploadLoader(heads);
  for (const name of [...pages.names()].filter(isUploadPage)) {
    loader.addPage(name, await pages.readPage(name));
  }
  return loader.finish();
}

export function expectedUploads(uploads: readonly StoredUpload[]): ExpectedPages {
  return { listed: lengthsOf(uploads).keys() };
}

export function* pagesOf(upload: StoredUpload): Generator<CheckpointPage> {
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
