import { pause } from '@kiwi/kernel';
import type { Timers } from '@kiwi/kernel';
import type { Coordinator } from '@kiwi/coordinator';
import type { EncodedFrame } from '@kiwi/state-machine';
import { PermanentError } from './permanent-error.ts';

/** Pieces on their way into the log. More would only fill memory. */
const bytesMax = 8 * 1024 * 1024;
const piecesMax = 64;
/** A larger piece is uploaded in chunks, and must not be overtaken. */
const sharedBytesMax = 512 * 1024;
const roomCheckMs = 50;

/** Where a piece ends. */
export interface PieceEnd {
  readonly offset: number;
  readonly database: number;
}

export interface PieceQueueOptions {
  readonly coordinator: Coordinator;
  readonly clock: Timers;
  readonly link: string;
  /** The position in the replicated state. */
  readonly offset: number;
  readonly signal: AbortSignal;
  /**
   * It is called when a piece did not get into the log or has failed, so that the link must end.
   */
  readonly onLost: (reason: Error) => void;
}

/** Submits what a link receives, in order, and waits while too much is on its way. */
export class PieceQueue {
  readonly #options: PieceQueueOptions;
  #end: number;
  #pieces = 0;
  #bytes = 0;
  #failure: Error | null = null;
  #progressed: () => void = () => undefined;

  constructor(options: PieceQueueOptions) {
    this.#options = options;
    this.#end = options.offset;
  }

  /** Rejects when an earlier piece did not get into the log. */
  async submit(
    steps: readonly EncodedFrame[],
    bytes: number,
    { offset, database }: PieceEnd,
    onApplied: () => void = () => undefined,
  ): Promise<void> {
    const isLarge = bytes > sharedBytesMax;
    await this.#room(isLarge ? 0 : piecesMax - 1);
    const { coordinator, link } = this.#options;
    const piece = { link, from: this.#end, to: offset, database };
    this.#end = offset;
    this.#pieces++;
    this.#bytes += bytes;
    coordinator.followed
      .replicate(piece, steps, (fault) => this.#fail(new PermanentError(fault)))
      .then((isCurrent) => {
        if (!isCurrent) throw new Error('another link has taken over');
        if (this.#failure === null) onApplied();
      })
      .catch((error: Error) => this.#fail(error))
      .finally(() => {
        this.#pieces--;
        this.#bytes -= bytes;
        this.#progressed();
      });
    if (isLarge) await this.settled();
  }

  /** Resolves when everything is applied. */
  settled(): Promise<void> {
    return this.#room(0);
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#options.onLost(this.#failure);
  }

  async #room(pieces: number): Promise<void> {
    while (this.#pieces > pieces || this.#bytes > bytesMax) {
      if (this.#failure !== null) break;
      await new Promise<void>((resolve) => (this.#progressed = resolve));
    }
    if (this.#failure !== null) throw this.#failure;
    const { coordinator, clock, signal } = this.#options;
    while (coordinator.memory.refusal !== null) {
      await pause(clock, roomCheckMs, signal);
      signal.throwIfAborted();
    }
  }
}
