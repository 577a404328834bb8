import type { LogStorage, LogWrite, StoredLog } from '@kiwi/raft-core';
import { OpenedStorage } from '../opened-storage.ts';
import type { RebuiltMark } from './rebuilt-mark.ts';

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
