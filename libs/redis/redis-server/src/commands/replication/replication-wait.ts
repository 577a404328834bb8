import { pause } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { Replica } from '@kiwi/replica';

/** Interval for asking the leader again. */
const askEveryMs = 20;

/** Waits until the entries currently applied here are durable on other nodes. */
export class ReplicationWait {
  readonly #replica: Replica;
  readonly #clock: Clock;
  readonly #index: number;

  constructor(replica: Replica, clock: Clock) {
    this.#clock = clock;
    this.#replica = replica;
    this.#index = replica.stateMachine.appliedIndex;
  }

  /** The number of other nodes that have them, as far as this node knows. */
  known(): number {
    return this.#replica.progress.known(this.#index);
  }

  /**
   * Resolves with the number of other nodes that have them, once it reaches `wanted`, after
   * `timeoutMs` (0: never), when the client stops waiting, or when `signal` aborts. Never rejects.
   */
  async until(
    wanted: number,
    timeoutMs: number,
    isOver: () => boolean,
    signal: AbortSignal,
  ): Promise<number> {
    const { progress } = this.#replica;
    const clock = this.#clock;
    const deadline = timeoutMs === 0 ? Infinity : clock.now() + timeoutMs;
    let count = this.known();
    while (count < wanted && !isOver() && !signal.aborted && clock.now() < deadline) {
      const question = progress.ask(this.#index, (answer) => (count = Math.max(count, answer)));
      const pauseMs = Math.min(askEveryMs, Math.max(0, deadline - clock.now()));
      await pause(clock, pauseMs, signal);
      question.forget();
      count = Math.max(count, this.known());
    }
    return count;
  }
}
