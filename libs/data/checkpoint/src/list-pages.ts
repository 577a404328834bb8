import { createHash } from 'node:crypto';
import { StorageError, valuePages, ValueReader } from '@kiwi/kernel';
import type { CheckpointWriter, OpenPages } from './checkpoint-files.ts';
import type { Slices } from './slices.ts';

/**
 * The lists in a checkpoint's metadata that can outgrow one record, by their paths. All other
 * fields together have less than half of a record's limit; `full-state.slow.spec.ts` fills them.
 */
export const largeLists = [
  ...(['scripts', 'users', 'watches', 'waiters', 'subscribers', 'taken'] as const),
  ...(['feeds.feeds', 'following.leftOut', 'slots.strays'] as const),
] as const;

export type LargeList = (typeof largeLists)[number];
export type Lists = ReadonlyMap<LargeList, unknown>;
/** The digest of each page, by its name. It is null if the page must be written again. */
export type PageDigests = Map<string, string | null>;

export function isListPage(key: string): boolean {
  return key.startsWith('m');
}

/**
 * Stores large lists as pages of checkpoints, named `m<list>.<page>`. A checkpoint encodes all of
 * them, and writes only the pages that differ from those of the previous one.
 */
export class ListPages {
  #written: PageDigests = new Map();

  /** Puts and drops pages. Resolves with all that the new checkpoint has. */
  async write(
    lists: Lists,
    output: Pick<CheckpointWriter, 'put' | 'drop'>,
    slices: Slices,
  ): Promise<PageDigests> {
    const digests: PageDigests = new Map();
    for (const [list, items] of lists) {
      let number = 0;
      for (const data of valuePages(items)) {
        const key = nameOf(list, number++);
        const digest = digestOf(data);
        digests.set(key, digest);
        if (this.#written.get(key) !== digest) await output.put(key, data);
        if (slices.over) await slices.yield();
      }
    }
    for (const key of this.#written.keys()) if (!digests.has(key)) output.drop(key);
    return digests;
  }

  /** A checkpoint with these pages has become the current one. */
  committed(digests: PageDigests): void {
    this.#written = digests;
  }

  /** Makes the next checkpoint write a page again. Ignores pages that do not belong to lists. */
  markDirty(key: string): void {
    if (this.#written.has(key)) this.#written.set(key, null);
  }
}

/** Reads these lists of a checkpoint, and no other page. */
export async function readLists(
  wanted: readonly LargeList[],
  pages: Pick<OpenPages, 'has' | 'readPage'>,
): Promise<{ lists: Lists; digests: PageDigests }> {
  const lists = new Map<LargeList, unknown>();
  const digests: PageDigests = new Map();
  for (const list of wanted) {
    const reader = new ValueReader();
    for (let number = 0; !reader.isComplete; number++) {
      const key = nameOf(list, number);
      if (!pages.has(key)) throw malformed(`page ${key} is missing`);
      const data = await pages.readPage(key);
      digests.set(key, digestOf(data));
      try {
        reader.add(data);
      } catch (cause) {
        throw malformed(`page ${key} is malformed`, cause);
      }
    }
    lists.set(list, reader.value);
  }
  return { lists, digests };
}

function nameOf(list: LargeList, number: number): string {
  return `m${list}.${number}`;
}

function digestOf(data: Uint8Array): string {
  return createHash('sha256').update(data).digest('base64');
}

function malformed(what: string, cause?: unknown): StorageError {
  const message = `The checkpoint cannot be read: ${what}.`;
  return new StorageError('KIWI_CHECKPOINT_MALFORMED', message, { cause });
}
