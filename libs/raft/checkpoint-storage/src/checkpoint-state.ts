import { limitError, supersededError } from './errors.ts';
import { manifestName, segmentName } from './files/file-names.ts';
import { Generation } from './generation.ts';
import { publishManifest } from './manifest/manifest-files.ts';
import type { Manifest } from './manifest/manifest-format.ts';
import { endLife, revive } from './segments/segment.ts';
import type { PageEntry, Segment } from './segments/segment.ts';
import { chooseRewriting } from './segments/rewriting.ts';
import type { StorageCore } from './storage-core.ts';

/** A new checkpoint. Its segments are already durable. */
export type CheckpointChange = {
  readonly segments: readonly Segment[];
  readonly meta: Uint8Array;
  readonly header: Uint8Array;
} & (
  | {
      /** The number of the checkpoint that it changes. */
      readonly base: number;
      /** New pages, and null for dropped ones. */
      readonly pages: ReadonlyMap<string, PageEntry | null>;
    }
  | {
      /** It replaces any checkpoint completely. */
      readonly base: null;
      readonly received: Generation;
    }
);

/** Pages to process before other work gets a turn. */
const pagesPerTurn = 4096;

/** The current checkpoint, and the transition to the next one. */
export class CheckpointState {
  readonly #core: StorageCore;
  #current: Generation;
  /** Earlier checkpoints that share the directory with the current one, and may still be held. */
  #older: readonly Generation[] = [];
  /** Higher than any number that a manifest may have used. */
  #nextNumber: number;
  #commits: Promise<unknown> = Promise.resolve();

  constructor(core: StorageCore, manifest: Manifest, nextNumber: number) {
    this.#core = core;
    this.#nextNumber = nextNumber;
    const directory = new Map<string, PageEntry>();
    for (const { pages } of manifest.segments) {
      for (const entry of pages) directory.set(entry.key, entry);
    }
    this.#current = new Generation(core.files, manifest, directory);
  }

  get current(): Generation {
    return this.#current;
  }

  get manifest(): Manifest {
    return this.#current.manifest;
  }

  get pageCount(): number {
    return this.#current.directory.size;
  }

  pagesToRewrite(bytesMax: number): readonly string[] {
    const { segments, number } = this.manifest;
    return chooseRewriting(segments, this.#core.limits, number, bytesMax);
  }

  /**
   * Makes the change durable, completely or not at all, and removes what is no longer needed. It
   * takes ownership of the segments: on an error they are removed and the current checkpoint stays.
   * Calls run one after the other.
   *
   * @throws StorageError `KIWI_STORAGE_WRITE_FAILED`, `KIWI_CHECKPOINT_SUPERSEDED`,
   *   `KIWI_CHECKPOINT_LIMIT`
   */
  commit(change: CheckpointChange): Promise<void> {
    const done = this.#commits.then(() => this.#commit(change));
    this.#commits = done.catch(() => undefined);
    return done;
  }

  /** Resolves when no commit is in progress. */
  async settled(): Promise<void> {
    await this.#commits;
  }

  async #commit(change: CheckpointChange): Promise<void> {
    await this.#check(change);
    const number = this.#nextNumber++;
    const superseded = await this.#supersede(change, number);
    const before = change.base === null ? [] : this.manifest.segments;
    const segments = [...before, ...change.segments].filter(({ livePages }) => livePages > 0);
    const meta = Buffer.from(change.meta);
    const header = Buffer.from(change.header);
    const manifest: Manifest = { number, meta, header, segments };
    try {
      await publishManifest(this.#core, manifest, change.segments);
    } catch (error) {
      superseded.forEach(revive);
      throw error;
    }
    await this.#adopt(change, manifest);
  }

  async #check({ base, meta, header, segments }: CheckpointChange): Promise<void> {
    const { headBytesMax } = this.#core.limits;
    const headBytes = Math.max(meta.length, header.length);
    const fault =
      base !== null && base !== this.manifest.number
        ? supersededError(base, this.manifest.number)
        : headBytes > headBytesMax
          ? limitError(`a head of ${headBytes} bytes, where ${headBytesMax} are allowed`)
          : null;
    if (fault === null) return;
    for (const { number } of segments) await this.#core.files.remove(segmentName(number));
    throw fault;
  }

  /**
   * Marks the pages that the change replaces. Readers of the previous checkpoint still see them.
   */
  async #supersede(change: CheckpointChange, number: number): Promise<readonly PageEntry[]> {
    const superseded: PageEntry[] = [];
    if (change.base === null) return superseded;
    let count = 0;
    for (const key of change.pages.keys()) {
      if (++count % pagesPerTurn === 0) await this.#core.nextTurn();
      const entry = this.#current.directory.get(key);
      if (entry === undefined) continue;
      endLife(entry, number);
      superseded.push(entry);
    }
    return superseded;
  }

  async #adopt(change: CheckpointChange, manifest: Manifest): Promise<void> {
    const { files } = this.#core;
    const before = this.#current;
    if (change.base !== null) await this.#changeDirectory(change, manifest.number);
    else {
      for (const segment of change.segments) segment.bornAt = manifest.number;
      change.received.manifest = manifest;
    }
    this.#current =
      change.base === null ? change.received : new Generation(files, manifest, before.directory);
    const held = [...this.#older, before].filter(({ isHeld }) => isHeld);
    this.#older = change.base === null ? [] : held;
    files.condemn(manifestName(before.manifest.number));
    const kept = new Set(manifest.segments);
    for (const segment of [...before.manifest.segments, ...change.segments]) {
      if (kept.has(segment)) continue;
      for (const generation of held) generation.keepSegment(segment);
      files.condemn(segment.name);
    }
    await files.sweep();
  }

  /** The current checkpoint stays readable meanwhile, also for a view that opens between turns. */
  async #changeDirectory(
    { pages, segments }: CheckpointChange & { readonly base: number },
    number: number,
  ): Promise<void> {
    const { directory } = this.#current;
    const readable = [...this.#older.filter(({ isHeld }) => isHeld), this.#current];
    for (const segment of segments) segment.bornAt = number;
    let count = 0;
    for (const [key, entry] of pages) {
      if (++count % pagesPerTurn === 0) await this.#core.nextTurn();
      const replaced = directory.get(key);
      if (replaced !== undefined) for (const generation of readable) generation.keepPage(replaced);
      if (entry === null) directory.delete(key);
      else directory.set(key, entry);
    }
  }
}
