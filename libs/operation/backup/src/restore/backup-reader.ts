import { mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { realClock } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { Entry, LogIndex } from '@kiwi/raft-core';
import type { BackupTarget } from '../backup-target.ts';
import { damagedError, incompleteError, listingError, nullIfUnreadable } from '../errors.ts';
import { readCheckpointRecord } from '../format/checkpoint-record.ts';
import type { RecordedFile } from '../format/checkpoint-record.ts';
import { readClaim, readOwner } from '../format/claim.ts';
import { sha256 } from '../format/digest.ts';
import { continues, contradicts, isSamePoint, lastPointOf } from '../format/history.ts';
import type { CommandTerm, RecordedDigest } from '../format/history.ts';
import { chainFrom, decodeLogPiece, lastPointIn } from '../format/log-piece.ts';
import type { PieceContent } from '../format/log-piece.ts';
import { pageFiles, pagesOf } from '../format/listing.ts';
import {
  checkpointFolder,
  checkpointPath,
  checkpointsIn,
  claimPath,
  dataPath,
  logPath,
  namePrefix,
  progressPath,
} from '../format/names.ts';
import type { StoredCheckpoint, StoredLogPiece } from '../format/names.ts';
import { readProgress } from '../format/progress.ts';
import type { StoredProgress } from '../format/progress.ts';
import { PagedLog, piecesBetween } from '../format/stored-log.ts';
import type { StoredLog } from '../format/stored-log.ts';
import { unlistedCheckpoints, withoutRemoved } from '../format/unlisted.ts';

/** Where a restore puts the files of a checkpoint. */
interface LocalFiles {
  /** Creates the directory and its parents. */
  createDirectory(directory: string): Promise<void>;
  /** Creates an empty file that grows at its end. It fails if the name exists. */
  create(path: string): Promise<{
    write(bytes: Uint8Array): Promise<void>;
    sync(): Promise<void>;
    close(): Promise<void>;
  }>;
}

/** The file system of this machine. Only the owner may read what it creates. */
const privateFiles: LocalFiles = {
  async createDirectory(directory) {
    await mkdir(directory, { recursive: true, mode: 0o700 });
  },
  async create(path) {
    const file = await open(path, 'wx', 0o600);
    return {
      write: (bytes) => file.appendFile(bytes),
      sync: () => file.sync(),
      close: () => file.close(),
    };
  },
};

/** A checkpoint and the log that follows it without a gap. */
export interface RestorePlan {
  readonly checkpoint: StoredCheckpoint;
  readonly log: readonly StoredLogPiece[];
}

/** The parts of the outside world that a reader uses besides the target. */
export interface ReaderWorld {
  readonly disk: LocalFiles;
  readonly clock: Clock;
}

/** The state before the first entry. It has no files. */
const emptyCheckpoint: StoredCheckpoint = { index: 0, term: 0, timeMs: 0 };

/** What a reader learns when it opens a backup. */
type OpenedBackup = Pick<
  PagedReader,
  'target' | 'clusterId' | 'checkpoints' | 'unlisted' | 'log' | 'progress'
>;

/** What a replay checks beside the files themselves. */
export interface ReplayChecks {
  /** That of the checkpoint to which the entries are applied. */
  readonly lineage?: readonly CommandTerm[];
  /** Hears of each digest before the entries up to it are yielded. */
  readonly onDigest?: (digest: RecordedDigest) => void;
}

/** Reads a backup and checks everything it reads. It lists only the log that it is asked for. */
export class PagedReader {
  readonly target: BackupTarget;
  readonly clusterId: string;
  /** They are in ascending order. There is at least one. */
  readonly checkpoints: readonly StoredCheckpoint[];
  /** Those of them that the store has left out of its listing. */
  readonly unlisted: readonly StoredCheckpoint[];
  readonly log: StoredLog;
  /** Null when the backup does not say up to which moment it is complete. */
  readonly progress: StoredProgress | null;
  readonly #world: ReaderWorld;

  protected constructor(
    { target, clusterId, checkpoints, unlisted, log, progress }: OpenedBackup,
    { disk = privateFiles, clock = realClock }: Partial<ReaderWorld>,
  ) {
    this.#world = { disk, clock };
    this.target = target;
    this.clusterId = clusterId;
    this.checkpoints = checkpoints;
    this.unlisted = unlisted;
    this.log = log;
    this.progress = progress;
  }

  /**
   * @param beginsEmpty whether the group had no data before its first entry. Its log then restores
   *   the moments before its first checkpoint too.
   * @param checkpointsMax later checkpoints than so many may be left out
   * @throws StorageError `KIWI_BACKUP_INCOMPLETE` when there is nothing to restore
   */
  static async open(
    whole: BackupTarget,
    world: Partial<ReaderWorld> = {},
    beginsEmpty = false,
    checkpointsMax = Infinity,
  ): Promise<PagedReader> {
    const clusterId = await readOwner(whole);
    if (clusterId === null) throw incompleteError(`There is no backup in ${whole.name}.`);
    // The cluster may still be copying, and the lists must have all that the progress promises.
    const progress = await readProgress(whole, clusterId);
    const target = withoutRemoved(whole, progress?.removed);
    const found = await findCheckpoints(target, clusterId, progress?.checkpoint, checkpointsMax);
    const { checkpoints, unlisted } = found;
    const log = new PagedLog(target, progress?.index ?? checkpoints.at(-1)?.index ?? 0);
    if (beginsEmpty && (await log.first())?.firstIndex === 1) checkpoints.unshift(emptyCheckpoint);
    if (checkpoints.length === 0) {
      throw incompleteError(
        `The backup in ${target.name} has no checkpoint yet, so nothing can be restored.`,
      );
    }
    return new PagedReader({ target, clusterId, checkpoints, unlisted, log, progress }, world);
  }

  /**
   * The entries after `index`, piece by piece.
   *
   * @throws StorageError `KIWI_BACKUP_DAMAGED`, also for a file of another history
   */
  async *entries(
    log: readonly StoredLogPiece[],
    index: LogIndex,
    checks: ReplayChecks = {},
  ): AsyncGenerator<readonly Entry[], void, undefined> {
    let reached = index;
    let last = lastPointOf(checks.lineage ?? []);
    if (this.#isForeignState(checks.lineage ?? []))
      throw foreignFileError(`${checkpointFolder}/${namePrefix(index)}-*`);
    for await (const [piece, content] of prefetch(log, (one) => this.contentOf(one))) {
      const before = lastPointIn(content, reached);
      const isMixed = last !== null && before !== null && !isSamePoint(last, before);
      if (isMixed || this.#isForeignPiece(piece, content)) throw foreignFileError(logPath(piece));
      const entries = entriesAfter(content.entries, reached);
      if (content.digest !== null) checks.onDigest?.(content.digest);
      yield entries;
      reached = piece.lastIndex;
      if (entries.length > 0) last = content.last;
    }
  }

  /** The history that counts is that of the progress, because its writer owns the target. */
  #isForeignState(lineage: readonly CommandTerm[]): boolean {
    const owned = this.progress?.lineage ?? [];
    const last = lastPointOf(lineage);
    const end = lastPointOf(owned);
    if (last === null || end === null) return false;
    return last.index <= end.index ? contradicts(owned, last) : !continues(lineage, end, end.index);
  }

  #isForeignPiece({ firstIndex, lastIndex }: StoredLogPiece, content: PieceContent): boolean {
    const owned = this.progress?.lineage ?? [];
    const end = lastPointOf(owned);
    const last = end !== null && firstIndex <= end.index ? lastPointIn(content, end.index) : null;
    if (end === null || last === null) return false;
    return lastIndex < end.index ? contradicts(owned, last) : !isSamePoint(last, end);
  }

  /** @throws StorageError `KIWI_BACKUP_DAMAGED` */
  async entriesOf(piece: StoredLogPiece): Promise<readonly Entry[]> {
    return (await this.contentOf(piece)).entries;
  }

  /** @throws StorageError `KIWI_BACKUP_DAMAGED` */
  async contentOf(piece: StoredLogPiece): Promise<PieceContent> {
    const stored = await this.#read(logPath(piece));
    return decodeLogPiece(this.clusterId, piece, stored, this.target.gzip);
  }

  /**
   * Writes the files of a checkpoint into a new directory.
   *
   * @throws StorageError `KIWI_BACKUP_DAMAGED`
   */
  async fetchCheckpoint(
    checkpoint: StoredCheckpoint,
    directory: string,
    onBytes: (bytes: number) => void = () => undefined,
  ): Promise<void> {
    const files = await this.filesOf(checkpoint);
    await this.#world.disk.createDirectory(directory);
    // Reads run ahead across files, because a checkpoint may have thousands with one piece each.
    const fetched = prefetch(
      files.flatMap(({ pieces }) => pieces),
      (piece) => this.#read(dataPath(piece)),
    );
    for (const file of files)
      await this.#fetchFile(file, fetched, join(directory, file.name), onBytes);
  }

  /**
   * Reads one file of a checkpoint into memory. Returns null if none has a wanted name.
   *
   * @throws StorageError `KIWI_BACKUP_DAMAGED`
   */
  async checkpointFile(
    checkpoint: StoredCheckpoint,
    isWanted: (name: string) => boolean,
  ): Promise<Buffer | null> {
    const file = (await this.filesOf(checkpoint)).find(({ name }) => isWanted(name));
    if (file === undefined) return null;
    const parts: Buffer[] = [];
    for (const piece of file.pieces) {
      parts.push(await this.#verified(piece, await this.#read(dataPath(piece))));
    }
    return Buffer.concat(parts);
  }

  /** @throws StorageError `KIWI_BACKUP_DAMAGED` */
  async filesOf(checkpoint: StoredCheckpoint): Promise<readonly RecordedFile[]> {
    if (checkpoint === emptyCheckpoint) return [];
    const record = await readCheckpointRecord(this.target, this.clusterId, checkpoint);
    if (record === null) throw damagedError(checkpointPath(checkpoint), 'is missing');
    return record.files;
  }

  /** Sentences about what is wrong with the backup, although it can be read. */
  async findDefects(): Promise<string[]> {
    const { target, checkpoints, progress } = this;
    const errors = this.unlisted.slice(0, 1).map((one) => {
      return listingError(target.name, checkpointPath(one));
    });
    const missing = (path: string) =>
      errors.push(damagedError(`${target.name}/${path}`, 'is missing'));
    if ((await readClaim(target)) === null) missing(claimPath);
    const newest = checkpoints.at(-1) as StoredCheckpoint;
    if (progress?.checkpoint !== undefined && progress.checkpoint.index > newest.index)
      missing(checkpointPath(progress.checkpoint));
    if (progress === null && newest !== emptyCheckpoint) {
      const reading = readCheckpointRecord(target, this.clusterId, newest);
      // The first releases wrote no progress.
      const isDue = (await reading.catch(nullIfUnreadable))?.earlier !== undefined;
      // A new backup may have got its first progress and checkpoint while it was being opened.
      if (isDue && (await target.read(progressPath)) === null) missing(progressPath);
    }
    return errors.map(({ message }) => message);
  }

  async #verified(piece: string, data: Buffer | undefined): Promise<Buffer> {
    // Decryption has shown that it was written under this name.
    if (data !== undefined && this.target.keys !== undefined) return data;
    if (data !== undefined && (await sha256(data, this.#world.clock)) === piece) return data;
    throw damagedError(dataPath(piece), 'does not match its checksum');
  }

  async #fetchFile(
    { name, bytes, pieces }: RecordedFile,
    fetched: AsyncIterator<readonly [string, Buffer], void>,
    path: string,
    onBytes: (bytes: number) => void,
  ): Promise<void> {
    const file = await this.#world.disk.create(path);
    try {
      let written = 0;
      for (const piece of pieces) {
        const data = await this.#verified(piece, (await fetched.next()).value?.[1]);
        await file.write(data);
        written += data.length;
        onBytes(data.length);
      }
      if (written !== bytes) throw damagedError(name, `has ${written} bytes instead of ${bytes}`);
      await file.sync();
    } finally {
      await file.close();
    }
  }

  async #read(path: string): Promise<Buffer> {
    const bytes = await this.target.read(path);
    if (bytes === null) throw damagedError(path, 'is missing');
    return bytes;
  }
}

function entriesAfter(entries: readonly Entry[], index: LogIndex): Entry[] {
  return entries.filter((entry) => entry.index > index);
}

function foreignFileError(path: string): Error {
  return damagedError(path, 'belongs to another history: a copy of the cluster has written here');
}

/** @param newest that which `progress.json` names */
async function findCheckpoints(
  target: BackupTarget,
  clusterId: string,
  newest: StoredCheckpoint | undefined,
  countMax: number,
): Promise<Record<'checkpoints' | 'unlisted', StoredCheckpoint[]>> {
  const listed: StoredCheckpoint[] = [];
  let oldest: StoredCheckpoint | undefined;
  const limit = Math.min(countMax, 10 * pageFiles);
  for await (const page of pagesOf(target, checkpointFolder, { limit })) {
    oldest ??= checkpointsIn(page.filter(({ isArchived }) => !isArchived))[0];
    if (listed.push(...checkpointsIn(page)) >= countMax) break;
  }
  const starts = oldest !== undefined && oldest.index === listed[0]?.index ? [oldest] : [];
  const isWhole = listed.length < countMax;
  if (isWhole && newest && !listed.some(({ index }) => index === newest.index)) starts.push(newest);
  const unlisted: StoredCheckpoint[] = [];
  for await (const checkpoint of unlistedCheckpoints(target, clusterId, listed, starts)) {
    if (unlisted.push(checkpoint) >= countMax) break;
  }
  return { checkpoints: [...listed, ...unlisted].sort((a, b) => a.index - b.index), unlisted };
}

/** A reader that holds the names of all files, for tools that look at a whole backup. */
export class BackupReader extends PagedReader {
  /** What the backup holds, in ascending order. */
  readonly catalog: {
    readonly checkpoints: readonly StoredCheckpoint[];
    readonly log: readonly StoredLogPiece[];
  };

  private constructor(
    opened: OpenedBackup,
    world: Partial<ReaderWorld>,
    log: readonly StoredLogPiece[],
  ) {
    super(opened, world);
    this.catalog = { checkpoints: opened.checkpoints, log };
  }

  static override async open(
    target: BackupTarget,
    world: Partial<ReaderWorld> = {},
    beginsEmpty = false,
  ): Promise<BackupReader> {
    const opened = await PagedReader.open(target, world, beginsEmpty);
    return new BackupReader(opened, world, await piecesBetween(opened.log, 0, Infinity));
  }

  /** The newest checkpoint that `isEarlyEnough`, with the log after it. Null if there is none. */
  plan(isEarlyEnough: (checkpoint: StoredCheckpoint) => boolean): RestorePlan | null {
    const checkpoint = this.checkpoints.findLast(isEarlyEnough);
    if (checkpoint === undefined) return null;
    return { checkpoint, log: chainFrom(this.catalog.log, checkpoint.index + 1) };
  }
}

/** Hides the latency of a store. A piece has about 8 MiB at most, so this needs little memory. */
const aheadMax = 8;

/**
 * The results of `read` in the order of the items, while the next few are being read. A failure
 * counts only when its item is reached.
 */
export async function* prefetch<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
): AsyncGenerator<readonly [Item, Result], void, undefined> {
  const pending: Promise<Result>[] = [];
  for (const [i, item] of items.entries()) {
    for (const later of items.slice(i + pending.length, i + aheadMax)) {
      const result = read(later);
      result.catch(() => undefined);
      pending.push(result);
    }
    yield [item, await (pending.shift() as Promise<Result>)];
  }
}
