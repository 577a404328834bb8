import { join } from 'node:path';
import { messageOf, StorageError } from '@kiwi/kernel';
import { rebuiltHardState } from '@kiwi/raft-core';
import type { LogStorage, LogWrite, RebuildPoint, StoredLog } from '@kiwi/raft-core';
import { exists, readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { dataFiles } from '../layout.ts';
import { OpenedStorage } from '../opened-storage.ts';

/**
 * A file that marks this node as being rebuilt with the consent of its cluster. While it exists,
 * the node accepts the members only from the leader, and may start with an empty data directory. It
 * is removed when the first members are durable in the node's own log. It must not remain:
 * otherwise a node that loses its data later would start without data again, and without consent.
 */
export class RebuiltMark {
  readonly #dataDirectory: string;
  readonly #disk: Disk;
  readonly #path: string;

  constructor(dataDirectory: string, disk = realDisk) {
    this.#disk = disk;
    this.#dataDirectory = dataDirectory;
    this.#path = join(dataDirectory, dataFiles.rebuilt);
  }

  isThere(): Promise<boolean> {
    return exists(this.#disk, this.#path);
  }

  /** Durable when it resolves. */
  async leave(nodeId: number, point: RebuildPoint | null = null): Promise<void> {
    const text = `node ${nodeId} is being rebuilt from the other members of its cluster\n`;
    const goal = point === null ? '' : `up to entry ${point.commitIndex} of term ${point.term}\n`;
    await this.#disk.replaceFile(this.#path, text + goal);
  }

  /**
   * Hands the point of the rebuild to an unused log, which keeps it for as long as Raft needs it.
   * The mark of an earlier release has none. Resolves with the content of the log.
   */
  async prepare(log: LogStorage, stored: StoredLog): Promise<StoredLog> {
    const text = await readText(this.#disk, this.#path);
    const match = /^up to entry (\d+) of term (\d+)$/m.exec(text ?? '');
    if (match === null) return stored;
    const hardState = rebuiltHardState({ commitIndex: Number(match[1]), term: Number(match[2]) });
    await log.write({ hardState, reset: null, truncateFrom: null, entries: [] });
    return { ...stored, hardState };
  }

  /**
   * Durable when it resolves. Succeeds if the file does not exist. @throws StorageError
   * `KIWI_STORAGE_WRITE_FAILED`
   */
  async remove(): Promise<void> {
    try {
      await this.#disk.removeAll(this.#path);
      await this.#disk.syncDirectory(this.#dataDirectory);
    } catch (cause) {
      const reason = messageOf(cause);
      throw new StorageError(
        'KIWI_STORAGE_WRITE_FAILED',
        `Removing ${this.#path} failed: ${reason}. Check the disk and the permissions.`,
        { cause, details: { path: this.#path } },
      );
    }
  }
}

/**
 * The log of a node that is being rebuilt. The mark is removed before the write with the first
 * members is reported as durable. So if the node loses what it acknowledges from then on, this will
 * be noticed. If the mark cannot be removed, the write fails.
 */
export class RebuiltStorage extends OpenedStorage {
  readonly #mark: Pick<RebuiltMark, 'remove'>;
  /** Null until the first members arrive. */
  #unmarked: Promise<void> | null = null;

  constructor(storage: LogStorage, stored: StoredLog, mark: Pick<RebuiltMark, 'remove'>) {
    super(storage, stored);
    this.#mark = mark;
  }

  override async open(): Promise<StoredLog> {
    const stored = await super.open();
    this.#unmarked = stored.memberships.length === 0 ? null : this.#mark.remove();
    await this.#unmarked;
    return stored;
  }

  override write(write: LogWrite): Promise<void> {
    const written = super.write(write);
    if (this.#unmarked === null && bringsMembers(write)) {
      this.#unmarked = written.then(() => this.#mark.remove());
    }
    if (this.#unmarked === null) return written;
    // The returned promise reports this error, unless removing the mark fails first.
    written.catch(() => undefined);
    return this.#unmarked.then(() => written);
  }
}

function bringsMembers({ reset, entries }: LogWrite): boolean {
  return reset !== null || entries.some(({ kind }) => kind === 'membership');
}
