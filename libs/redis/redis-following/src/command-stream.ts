import { replayRequestLimits, RequestParser } from '@kiwi/resp-protocol';
import type { EncodedFrame, StreamPosition } from '@kiwi/state-machine';
import type { FollowedIndexes } from './followed-indexes.ts';
import { PermanentError } from './permanent-error.ts';
import type { SourceCommands } from './source-commands.ts';

/** Limits of a transaction: those of Redis's own clients. */
const transactionBytesMax = 512 * 1024 * 1024;

/** What a Redis replicated up to a position at which another link can continue. */
export interface StreamPiece {
  readonly steps: readonly EncodedFrame[];
  readonly bytes: number;
  readonly offset: number;
  readonly database: number;
  /** Whether the Redis asks how far this replica has come. */
  readonly isQuestion: boolean;
}

/** Reads the replication stream of a Redis. Transactions remain in one piece. */
export class CommandStream {
  readonly #parser = new RequestParser(replayRequestLimits);
  readonly #commands: SourceCommands;
  readonly #indexes: FollowedIndexes;
  /** The offset after everything that was fed. */
  #fed: number;
  #database: number;
  #steps: EncodedFrame[] = [];
  #bytes = 0;
  #isInTransaction = false;

  constructor(
    commands: SourceCommands,
    indexes: FollowedIndexes,
    { offset, database }: StreamPosition,
  ) {
    this.#commands = commands;
    this.#indexes = indexes;
    this.#fed = offset;
    this.#database = database;
  }

  feed(chunk: Buffer): void {
    this.#parser.feed(chunk);
    this.#fed += chunk.length;
  }

  /**
   * The next piece with about `bytesMax` bytes, or null when more must arrive.
   * @throws PermanentError for a command that Kiwi does not have
   */
  next(bytesMax: number): StreamPiece | null {
    let isQuestion = false;
    let end: number | null = null;
    while (this.#isInTransaction || (this.#bytes < bytesMax && !isQuestion)) {
      const args = this.#parser.next();
      if (args === null) break;
      isQuestion = this.#read(args) || isQuestion;
      if (!this.#isInTransaction) end = this.#fed - this.#parser.buffered;
    }
    if (end === null || this.#isInTransaction) return null;
    const piece = { steps: this.#steps, bytes: this.#bytes, offset: end, isQuestion };
    this.#steps = [];
    this.#bytes = 0;
    return { ...piece, database: this.#database };
  }

  /** Returns whether the command is a question about the offset. */
  #read(args: readonly string[]): boolean {
    const name = (args[0] ?? '').toUpperCase();
    if (name === 'SELECT') this.#database = Number(args[1]);
    else if (name === 'MULTI') this.#isInTransaction = true;
    else if (name === 'EXEC') this.#isInTransaction = false;
    else {
      const { frame, frameStart, frameEnd, inline } = this.#parser;
      const bytes = inline ? null : frame.subarray(frameStart, frameEnd);
      const ofIndexes = this.#indexes.follow(args, this.#database);
      if (ofIndexes === null) this.#add(this.#commands.step(args, this.#database, bytes));
      else for (const step of ofIndexes) this.#add(step);
      if (this.#bytes > transactionBytesMax)
        throw new PermanentError('it sent a transaction above 512 MB');
    }
    return name === 'REPLCONF' && /^getack$/i.test(args[1] ?? '');
  }

  #add(step: EncodedFrame | null): void {
    if (step === null) return;
    this.#steps.push(step);
    this.#bytes += step.frame.length;
  }
}
