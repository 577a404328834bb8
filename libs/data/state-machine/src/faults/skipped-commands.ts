import { hook } from '@kiwi/kernel';
import type { Entry } from '@kiwi/raft-core';
import { entrySeed } from '../entry/batch-header.ts';
import { isSkipEntry, readSkipEntry } from '../entry/control-entries.ts';
import { ApplyError } from './apply-error.ts';
import { commandId, stuckEntryAdvice } from './apply-position.ts';

/** No cluster ever skips this many commands. */
const decidedMax = 10_000;

function isCommandId(text: string): boolean {
  return /^\d{1,16}-\d{1,16}-[\da-f]{8}$/.test(text);
}

/** A command that does not run, for the operator. */
export interface SkippedCommand {
  readonly id: string;
  readonly command: string;
  /** The beginning of its first argument, which is usually a key. */
  readonly argument: string;
}

/**
 * The way past a command that hangs or crashes on every member.
 *
 * The operator's request alone skips nothing. It holds the command's entry and all later ones back,
 * until the leader has appended a skip entry. So the log decides, and a member that has run the
 * command finds out at that entry and stops. A node that knows of the decision in advance, from a
 * peer or from reading ahead, needs no request.
 */
export class SkippedCommands {
  /** Called for each command that does not run. */
  readonly onSkipped = hook<SkippedCommand>();
  /** Whether the running entry has commands to skip. */
  affectsEntry = false;
  #requested: readonly string[] = [];
  /** The ids of the committed skip entries that this node knows of. */
  readonly #decided = new Set<string>();
  /** The ids that were in force when their entries ran. This is replicated state. */
  #skipped = new Set<string>();
  /** The skipped commands of the running entry. */
  #current: readonly string[] = [];
  #held: Entry[] = [];
  #isGivenUp = false;

  /** The operator wants these commands to be skipped. Call it before the first entry. */
  request(ids: readonly string[]): void {
    this.#requested = ids;
  }

  /** The committed log has a skip entry for this id, perhaps far ahead. */
  decided(id: string): void {
    if (isCommandId(id) && this.#decided.size < decidedMax) this.#decided.add(id);
  }

  /** Notes the skip entries among committed entries. */
  readAhead(entries: readonly Entry[]): void {
    for (const { kind, data } of entries) {
      if (kind === 'command' && isSkipEntry(data)) this.decided(readSkipEntry(data));
    }
  }

  get isHolding(): boolean {
    return this.#held.length > 0;
  }

  /** The requested ids that hold entries back, because the log has not decided about them. */
  get awaited(): readonly string[] {
    const [first] = this.#held;
    return first === undefined ? [] : this.#undecidedOf(first);
  }

  /** No decision will come, so the next entry stops the node. */
  giveUp(): void {
    this.#isGivenUp = true;
  }

  /**
   * Takes the next committed entries, and returns those that may run now.
   * @throws ApplyError after {@link giveUp}
   */
  admit(entries: readonly Entry[]): readonly Entry[] {
    this.readAhead(entries);
    if (this.#requested.length === 0) return entries;
    const { awaited } = this;
    if (awaited.length > 0 && this.#isGivenUp) {
      throw new ApplyError(
        `This node was told to skip the command ${awaited.join()}, but the leader has run it or ` +
          `was not told. Start the node without --skip-commands. ${stuckEntryAdvice}`,
      );
    }
    const held = this.#held;
    for (const entry of entries) held.push(entry);
    const end = held.findIndex((entry) => this.#undecidedOf(entry).length > 0);
    return held.splice(0, end < 0 ? held.length : end);
  }

  entryBegins(index: number, seed: number): void {
    if (this.#decided.size === 0) return;
    this.#current = [...this.#decided].filter((id) => isOfEntry(id, index, seed));
    for (const id of this.#current) this.#skipped.add(id);
    this.affectsEntry = this.#current.length > 0;
  }

  /** Whether this command of the running entry must not run. */
  skips(id: string, command: string, [, argument = '']: readonly string[]): boolean {
    if (!this.#current.includes(id)) return false;
    this.onSkipped.emit({ id, command, argument: argument.slice(0, 100) });
    return true;
  }

  /**
   * Applies a skip entry.
   * @throws ApplyError when this node has run the command
   */
  confirm(id: string): void {
    if (this.#skipped.has(id)) return;
    throw new ApplyError(
      `The cluster has skipped the command ${id}, but this node has run it, so its data differ. ` +
        `Start it with --skip-commands ${id}. If this error returns, rebuild the node from the ` +
        `other members. ${stuckEntryAdvice}`,
    );
  }

  /** Returns the skipped commands for a checkpoint or a peer. */
  list(): string[] {
    return [...this.#skipped];
  }

  /** Restores the ids of a checkpoint. It replaces the entries that are held back. */
  replaceWith(ids: readonly string[]): void {
    this.#skipped = new Set(ids);
    this.#held = [];
  }

  #undecidedOf({ index, data }: Entry): string[] {
    const seed = entrySeed(data);
    return this.#requested.filter((id) => !this.#decided.has(id) && isOfEntry(id, index, seed));
  }
}

function isOfEntry(id: string, index: number, seed: number): boolean {
  return id === commandId(index, Number(id.split('-')[1]), seed);
}
