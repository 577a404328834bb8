import { revision, wholeValueBytesMax } from '@kiwi/keyspace';
import type { DiskStore } from '@kiwi/keyspace';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { WorkingMemory, stringOverheadBytes } from './reserving.ts';

/** A larger budget allows a reply of this share. */
const budgetShare = 1 / 4;

/**
 * Limits the reply of a command that only reads. A reply is built in memory, and data on disk may
 * be far larger. The limit belongs to the node, so it must not affect what a script sees.
 */
export class ReplyBudget {
  readonly #bytesMax: number;
  readonly #remedy: string;
  #bytes = 0;

  /** @param remedy a sentence for the error */
  constructor({ keyspace: { disk }, isInScript, isReplyKept }: CommandContext, remedy: string) {
    this.#remedy = remedy;
    this.#bytesMax =
      disk === null || isInScript === true || isReplyKept === true ? Infinity : replyBytesMax(disk);
  }

  /** Counts a string of the reply, and returns it. The last one may exceed the limit. */
  spend(text: string): string {
    this.spendBytes(text.length);
    return text;
  }

  /** Works like {@link spend} for a string of this length. */
  spendBytes(length: number): void {
    this.check();
    this.add(length + stringOverheadBytes);
  }

  /** Throws if the reply has exceeded the limit. Call it before each element. */
  check(): void {
    if (this.#bytes > this.#bytesMax) throw replyTooLarge(this.#bytesMax, this.#remedy);
  }

  add(bytes: number): void {
    this.#bytes += bytes;
  }
}

export function replyBytesMax({ budgetBytes }: DiskStore): number {
  return Math.max(wholeValueBytesMax, budgetBytes * budgetShare);
}

export function replyTooLarge(bytesMax: number, remedy: string): CommandError {
  return new CommandError(
    `ERR the reply would take more than ${mebibytes(bytesMax)} of memory, which is the limit while data are on disk. ${remedy}`,
  );
}

export function mebibytes(bytes: number): string {
  return `${Math.floor(bytes / (1024 * 1024))} MiB`;
}

/** Ends a sentence such as "the value would take more than". */
export const sizeLimit = `${mebibytes(wholeValueBytesMax)} of memory, which is the limit while data are on disk`;
const keyCharactersMax = 128;

/**
 * Whether the limits of size apply to a command wherever it runs. What another server has run
 * already is exempt, so that a migration loses nothing.
 */
export function obeysSizeLimits({ keyspace, isRepeating }: CommandContext): boolean {
  return keyspace.hasSizeLimits && keyspace.revision >= revision.fourth && isRepeating !== true;
}

export function quoted(key: string): string {
  return `'${key.slice(0, keyCharactersMax)}'`;
}

export function tooManyElements(key: string): string {
  return `ERR the elements of ${quoted(key)} in the reply would take more than ${sizeLimit}. Ask for a smaller count.`;
}

export function resultTooLarge(sources: readonly { readonly key: string }[]): string {
  return `OOM the result from ${quoted(sources[0]?.key ?? '')} and the other sources would take more than ${sizeLimit}. Combine fewer or smaller keys.`;
}

/**
 * Limits the strings that a command gathers, to the limit of size and to the free memory. It goes
 * by their content alone, so all members agree. It throws, so a command must spend before it
 * changes anything.
 */
export class SizeBudget {
  readonly #errorLine: () => string;
  readonly #overheadBytes: number;
  readonly #workingBytes: number;
  readonly #memory: WorkingMemory;
  #bytesLeft: number;

  /**
   * @param overheadBytes what each string takes in the result beyond its bytes
   * @param workingBytes the same at the peak, while the command builds the result
   */
  constructor(
    context: CommandContext,
    errorLine: () => string,
    overheadBytes = stringOverheadBytes,
    workingBytes = overheadBytes,
  ) {
    this.#workingBytes = workingBytes;
    this.#memory = new WorkingMemory(context);
    this.#overheadBytes = overheadBytes;
    this.#errorLine = errorLine;
    this.#bytesLeft = obeysSizeLimits(context) ? wholeValueBytesMax : Infinity;
  }

  /** Counts an element, and returns it. The last one may exceed the limit, so one always fits. */
  spend<Text extends string | undefined>(text: Text): Text {
    if (this.#bytesLeft < 0) throw new CommandError(this.#errorLine());
    this.#count(text?.length ?? 0);
    return text;
  }

  /** Counts an element that consists of several strings. */
  spendAll(texts: readonly string[]): void {
    this.spend('');
    for (const { length } of texts) this.#count(length);
  }

  #count(length: number): void {
    this.#bytesLeft -= length + this.#overheadBytes;
    this.#memory.hold(length + this.#workingBytes);
  }
}
