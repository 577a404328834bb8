import { invariant } from '../errors.ts';
import type { RaftEffect } from './events.ts';
import type { Entry, HardState, LogIndex, SnapshotMeta, WriteTicket } from './types.ts';

type PersistEffect = Extract<RaftEffect, { type: 'persist' }>;

interface PendingWrite {
  readonly ticket: WriteTicket;
  /** This write makes the log durable up to here. Lowered when a later write truncates below it. */
  lastIndex: LogIndex;
}

/**
 * Tracks disk writes: the changes of the current step (one atomic batch), and earlier writes that
 * are still in progress.
 *
 * A late acknowledgement must not mark truncated entries as durable (etcd#1690, the ABA race of
 * late disk acks), even when entries with the same index and term were appended again since. So a
 * truncation lowers the index of every write in progress.
 */
export class WriteLedger {
  #lastTicket: WriteTicket;
  #persistedTicket: WriteTicket;
  /** The newest write that contains a change of term or vote. */
  #electionTicket: WriteTicket = 0;
  #pending: PendingWrite[] = [];
  #hardStateChanged = false;
  #reset: SnapshotMeta | null = null;
  #truncateFrom: LogIndex | null = null;
  #entries: Entry[] = [];
  #open = false;
  #writtenCommitIndex: LogIndex;

  constructor(writtenCommitIndex: LogIndex, lastTicket: WriteTicket = 0) {
    this.#lastTicket = this.#persistedTicket = lastTicket;
    this.#writtenCommitIndex = writtenCommitIndex;
  }

  /** The term or the vote has changed, so the current step must write it. */
  changeHardState(): WriteTicket {
    this.#hardStateChanged = true;
    this.#electionTicket = this.#openWrite();
    return this.#electionTicket;
  }

  /** The current step writes the term and the vote again, which no message waits for. */
  repeatHardState(): void {
    this.#hardStateChanged = true;
    this.#openWrite();
  }

  append(entries: readonly Entry[]): void {
    this.#openWrite();
    for (const entry of entries) this.#entries.push(entry);
  }

  truncate(from: LogIndex): void {
    invariant(this.#entries.length === 0, 'a step truncates before it appends');
    this.#openWrite();
    this.#truncateFrom = from;
    for (const write of this.#pending) {
      if (write.lastIndex >= from) write.lastIndex = from - 1;
    }
  }

  /** A snapshot replaces the log, so writes in progress no longer make any of it durable. */
  reset(snapshot: SnapshotMeta): void {
    invariant(
      this.#entries.length === 0 && this.#truncateFrom === null,
      'a step resets the log before it changes it',
    );
    this.#openWrite();
    this.#reset = snapshot;
    for (const write of this.#pending) write.lastIndex = 0;
  }

  /**
   * The write that a message about the whole log and state must wait for. Null when everything is
   * durable.
   */
  get everything(): WriteTicket | null {
    return this.#lastTicket > this.#persistedTicket ? this.#lastTicket : null;
  }

  /** The write that a message about only the term and vote must wait for. */
  get termAndVote(): WriteTicket | null {
    return this.#electionTicket > this.#persistedTicket ? this.#electionTicket : null;
  }

  /** The commit index in the last write. */
  get writtenCommitIndex(): LogIndex {
    return this.#writtenCommitIndex;
  }

  isPersisted(ticket: WriteTicket): boolean {
    return ticket <= this.#persistedTicket;
  }

  /**
   * The write of the current step, if there is one. It includes the commit index if that rose since
   * the last write. The commit index alone does not cause a write.
   */
  close(hardState: HardState, lastIndex: LogIndex): PersistEffect | null {
    if (!this.#open) return null;
    const commitRose = hardState.commitIndex > this.#writtenCommitIndex;
    const effect: PersistEffect = {
      type: 'persist',
      ticket: this.#lastTicket,
      hardState: this.#hardStateChanged || commitRose ? hardState : null,
      reset: this.#reset,
      truncateFrom: this.#truncateFrom,
      entries: this.#entries,
    };
    this.#writtenCommitIndex = Math.max(this.#writtenCommitIndex, hardState.commitIndex);
    this.#pending.push({ ticket: this.#lastTicket, lastIndex });
    this.#open = false;
    this.#hardStateChanged = false;
    this.#reset = null;
    this.#truncateFrom = null;
    this.#entries = [];
    return effect;
  }

  /**
   * All writes up to `ticket` are durable. Returns the index up to which the log is durable, or 0
   * when there is no change.
   */
  acknowledge(ticket: WriteTicket): LogIndex {
    invariant(ticket <= this.#lastTicket, 'acknowledged a write that was never asked for');
    if (ticket <= this.#persistedTicket) return 0;
    this.#persistedTicket = ticket;
    let lastIndex = 0;
    let done = 0;
    for (const write of this.#pending) {
      if (write.ticket > ticket) break;
      // The last write determines the index, because it may have truncated what an earlier one
      // wrote.
      lastIndex = write.lastIndex;
      done++;
    }
    this.#pending.splice(0, done);
    return lastIndex;
  }

  #openWrite(): WriteTicket {
    if (!this.#open) {
      this.#open = true;
      this.#lastTicket++;
    }
    return this.#lastTicket;
  }
}
