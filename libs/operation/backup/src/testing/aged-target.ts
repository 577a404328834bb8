import { createHash } from 'node:crypto';
import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget, ListedFile, NameRange } from '../backup-target.ts';
import { encodeCheckpointRecord } from '../format/checkpoint-record.ts';
import { encodeObject } from '../format/claim.ts';
import { isWithin } from '../format/listing.ts';
import { encodeLogPiece } from '../format/log-piece.ts';
import { checkpointName, claimPath, logPath, progressPath } from '../format/names.ts';

export interface History {
  readonly clusterId: string;
  readonly hours: number;
  /** The time of the last entry, in Unix ms. */
  readonly endMs: number;
  /** The data of an entry. */
  readonly dataOf?: (index: LogIndex, timeMs: number) => Uint8Array;
}

const entriesPerFile = 5;
const entriesPerHour = 3600;
const piecesPerHour = 4;

/** Files whose names and contents are computed from their position. */
interface Folder {
  readonly removed: Uint8Array;
  /** All files before this one are removed. */
  first: number;
  nameAt(at: number): string;
  read(at: number): Buffer | Promise<Buffer>;
}

/**
 * A target that begins with years of files, as Kiwi 1.2 writes them, in little memory: an entry for
 * each second, a log file for every five, and a checkpoint at the end of each hour. Each checkpoint
 * has four pieces of its own, whose content is made up. Like a store, it lists only forwards.
 */
export class AgedTarget implements BackupTarget {
  readonly name = 'aged';
  readonly lastIndex: LogIndex;
  /** The requests so far, and the names that they have listed. */
  readonly counts = { lists: 0, names: 0, reads: 0, writes: 0, removals: 0 };
  readonly #history: History;
  readonly #written = new Map<string, Buffer>();
  readonly #folders: ReadonlyMap<string, Folder>;

  constructor(history: History) {
    const { clusterId, hours, endMs, dataOf = () => Buffer.alloc(0) } = history;
    this.#history = history;
    this.lastIndex = hours * entriesPerHour;
    const pieceAt = (at: number) => {
      const firstIndex = at * entriesPerFile + 1;
      const lastIndex = (at + 1) * entriesPerFile;
      return { firstIndex, lastIndex, term: 1, timeMs: this.timeOf(lastIndex) };
    };
    const log = folderOf(
      this.lastIndex / entriesPerFile,
      (at) => logPath(pieceAt(at)).slice('log/'.length),
      (at) => {
        const entries = Array.from({ length: entriesPerFile }, (_, i) => {
          const index = pieceAt(at).firstIndex + i;
          return {
            index,
            term: 1,
            kind: 'command' as const,
            data: dataOf(index, this.timeOf(index)),
          };
        });
        return encodeLogPiece(clusterId, pieceAt(at), entries);
      },
    );
    const checkpoints = folderOf(
      hours,
      (hour) => {
        const index = (hour + 1) * entriesPerHour;
        return checkpointName({ index, term: 1, timeMs: this.timeOf(index) });
      },
      (hour) => {
        const files = [{ name: 'segment', bytes: 0, pieces: this.piecesOf(hour) }];
        return encodeCheckpointRecord({ clusterId, files });
      },
    );
    const data = folderOf(
      hours * piecesPerHour,
      (at) => this.#pieceName(at),
      () => Buffer.alloc(0),
    );
    this.#folders = new Map(Object.entries({ log, checkpoints, data }));
    if (hours === 0) return;
    this.#written.set(claimPath, encodeObject({ clusterId, release: '1.2.0' }));
    this.#written.set(
      progressPath,
      encodeObject({ clusterId, index: this.lastIndex, timeMs: endMs }),
    );
  }

  timeOf(index: LogIndex): number {
    return this.#history.endMs - (this.lastIndex - index) * 1000;
  }

  /** The pieces of the checkpoint at the end of an hour, which is counted from 0. */
  piecesOf(hour: number): string[] {
    const { hours } = this.#history;
    return Array.from({ length: piecesPerHour }, (_, i) => this.#pieceName(i * hours + hour));
  }

  async read(path: string): Promise<Buffer | null> {
    this.counts.reads++;
    const [folder, at] = this.#find(path);
    return this.#written.get(path) ?? (await folder?.read(at)) ?? null;
  }

  async write(path: string, bytes: Uint8Array): Promise<void> {
    this.counts.writes++;
    this.#hide(path);
    this.#written.set(path, Buffer.from(bytes));
  }

  async remove(path: string): Promise<void> {
    this.counts.removals++;
    this.#hide(path);
    this.#written.delete(path);
  }

  async list(folder: string): Promise<readonly string[]> {
    return (await this.page(folder, { limit: Infinity })).map(({ name }) => name);
  }

  async page(folderName: string, range: NameRange): Promise<readonly ListedFile[]> {
    const names: string[] = [];
    const folder = this.#folders.get(folderName);
    let at = folder ? positionAfter(folder, range.after ?? '') : 0;
    for (; folder && at < folder.removed.length && names.length < range.limit; at++) {
      if (folder.removed[at] === 0) names.push(folder.nameAt(at));
    }
    for (const path of this.#written.keys()) {
      if (path.startsWith(`${folderName}/`)) names.push(path.slice(folderName.length + 1));
    }
    const page = names
      .filter((name) => isWithin(name, range))
      .sort()
      .slice(0, range.limit);
    this.counts.lists++;
    this.counts.names += page.length;
    return page.map((name) => ({ name, isArchived: false }));
  }

  async removeUnfinished(): Promise<void> {
    // A store keeps nothing of an interrupted upload.
  }

  #pieceName(at: number): string {
    const start = Math.floor((at / (this.#history.hours * piecesPerHour)) * 2 ** 32);
    const rest = createHash('sha256').update(String(at)).digest('hex').slice(8);
    return start.toString(16).padStart(8, '0') + rest;
  }

  #find(path: string): [folder: Folder | undefined, at: number] {
    const [folderName = '', name = ''] = path.split('/');
    const folder = this.#folders.get(folderName);
    const at = folder ? positionAfter(folder, name) - 1 : -1;
    return [folder?.removed[at] === 0 && folder.nameAt(at) === name ? folder : undefined, at];
  }

  #hide(path: string): void {
    const [folder, at] = this.#find(path);
    if (folder === undefined) return;
    folder.removed[at] = 1;
    while (folder.removed[folder.first] === 1) folder.first++;
  }
}

function folderOf(count: number, nameAt: Folder['nameAt'], read: Folder['read']): Folder {
  return { removed: new Uint8Array(count), first: 0, nameAt, read };
}

function positionAfter(folder: Folder, name: string): number {
  // Most removals take the first file.
  if (folder.nameAt(folder.first) === name) return folder.first + 1;
  let low = folder.first;
  let high = folder.removed.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (folder.nameAt(middle) > name) high = middle;
    else low = middle + 1;
  }
  return low;
}
