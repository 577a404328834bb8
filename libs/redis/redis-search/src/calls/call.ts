import { CommandError } from '@kiwi/commands';
import type { Clock } from '@kiwi/kernel';
import type { Session } from '@kiwi/redis-server';
import { serverLimits } from '../limits.ts';
import type { Task } from './task.ts';

/** Clients look for this text of RediSearch. */
const timedOut = new CommandError('Timeout limit was reached');
const abandoned = new CommandError('ERR The client has left');

/** Each wait may take this share of the time limit. */
const lastWaitShare = 1 / 8;

export interface CallOptions {
  /** It is null for work that another process has asked for, or the node itself. */
  readonly session?: Session | null;
  /** Whether nobody waits for the result any more. */
  readonly isCancelled?: () => boolean;
}

/** One run of a command, and the reasons to end it early. */
export class Call {
  readonly session: Session | null;
  /** Whether it runs within EXEC. Its task must not wait then, and has its read index. */
  readonly isImmediate: boolean;
  /** Whether it goes on without its client, because it has begun to change something. */
  isCommitted = false;
  /** Whether it has deleted keys, so that no later error may deny that. */
  hasDeleted = false;
  /** The leader's clock at its read index, in Unix ms. Keys that are due by then must not count. */
  readMs = 0;
  /** The memory of its results so far. */
  heldBytes = 0;
  readonly #clock: Clock;
  readonly #isCancelled: (() => boolean) | undefined;
  readonly #startedMs: number;
  /** It is earlier than the start if the call has waited behind others of its pipeline. */
  readonly #arrivedMs: number;
  #timeoutMs = 0;
  #endedSlicesMs = 0;
  /** When the running slice began, or null between two. */
  #sliceMs: number | null = null;
  /** The work that it has done for the index, and not for itself. */
  #excusedMs = 0;
  #wait: { readonly endMs: number; readonly error: () => CommandError } | null = null;

  constructor(clock: Clock, { session = null, isCancelled }: CallOptions, isImmediate: boolean) {
    this.#clock = clock;
    this.session = session;
    this.#isCancelled = isCancelled;
    this.isImmediate = isImmediate;
    this.#startedMs = clock.now();
    const queuedMs = session === null ? 0 : clock.wallClock() - session.traffic.lastInputMs;
    this.#arrivedMs = this.#startedMs - Math.max(0, queuedMs);
  }

  get ageMs(): number {
    return this.#clock.now() - this.#startedMs;
  }

  /** The time of its slices. */
  get workMs(): number {
    return this.#endedSlicesMs + (this.#sliceMs === null ? 0 : this.#clock.now() - this.#sliceMs);
  }

  sliceBegins(nowMs: number): void {
    this.#sliceMs = nowMs;
  }

  sliceEnds(): void {
    this.#endedSlicesMs = this.workMs;
    this.#sliceMs = null;
  }

  /**
   * TIMEOUT. It limits the query's own work, because in Redis the writes pay for indexing. With
   * null or 0, there is no limit.
   */
  limitTime(timeoutMs: number | null): void {
    this.#timeoutMs = timeoutMs ?? 0;
  }

  /**
   * Runs a task that ends with this error `defaultMs` after the call's arrival, or after a longer
   * TIMEOUT. A call that has used up that time otherwise may still wait for a moment.
   */
  *waitingAtMost<T>(defaultMs: number, error: () => CommandError, task: Task<T>): Task<T> {
    const { workMs } = this;
    const limitMs = Math.max(defaultMs, this.#timeoutMs);
    const endMs = Math.max(this.#arrivedMs + limitMs, this.#clock.now() + limitMs * lastWaitShare);
    this.#wait = { endMs, error };
    try {
      return yield* task;
    } finally {
      this.#wait = null;
      this.#excusedMs += this.workMs - workMs;
    }
  }

  /** Why the call must end now, or null. */
  interruption(nowMs: number): CommandError | null {
    if (this.isCommitted) return null;
    const { session } = this;
    const ageMs = nowMs - this.#startedMs;
    // A client may end its side and still read, but one that has died looks the same.
    const hasLeft = session?.gate.hasClientEnded === true && ageMs > serverLimits.leftClientMs;
    if (hasLeft && !session.input.hasUnrun) session.destroy();
    if (session?.closed === true || this.#isCancelled?.() === true) return abandoned;
    if (this.#wait !== null) return nowMs >= this.#wait.endMs ? this.#wait.error() : null;
    return this.#timeoutMs > 0 && this.workMs - this.#excusedMs >= this.#timeoutMs
      ? timedOut
      : null;
  }
}
