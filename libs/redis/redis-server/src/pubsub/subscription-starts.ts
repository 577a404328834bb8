/**
 * Decides where in the log a subscription starts. A member may apply old entries at any time: after
 * a restart, a rebuild, a partition or a pause. It cannot tell by itself, so each new subscription
 * waits for a read index. Whatever the member applies after that is newer than the subscription.
 *
 * Until then, a message of the log is treated in one of three ways:
 *
 * - It is delivered if it is recent (`Member.isBehind`). So a member that keeps up also serves a
 *   client that does not wait for its confirmation.
 * - Otherwise it is dropped while the confirmation is held back, because nothing is promised yet.
 * - Otherwise the subscriber is disconnected. Its subscription was confirmed without a read index,
 *   so nobody knows whether the message is older.
 *
 * A wrong clock can therefore never lose a message that was promised.
 */
import { Queue } from '../queue.ts';
import type { Member } from './member.ts';

/** After this many ticks without a leader, subscriptions are confirmed without a read index. */
const leaderTicksMax = 2;

interface Confirmation {
  readonly round: number;
  readonly confirm: () => void;
}

interface StartsHost {
  member(): Pick<Member, 'leader' | 'mayBeBehind' | 'reachReadPoint'>;
  readonly atEndOfTurn: (task: () => void) => void;
  hasSubscribers(): boolean;
}

export class SubscriptionStarts {
  readonly #host: StartsHost;
  readonly #confirmations = new Queue<Confirmation>();
  /** The subscriptions of one turn are a round, and share a read index. */
  #round = 0;
  #confirmedRound = 0;
  #startedRound = 0;
  #isRoundOpen = false;
  #readsInFlight = 0;
  #ticksWithoutLeader = 0;

  constructor(host: StartsHost) {
    this.#host = host;
  }

  /** Whether any subscription still waits for its read index. */
  get arePending(): boolean {
    return this.#startedRound < this.#round;
  }

  /** Returns the round of a new subscription, or 0 if it starts at once. */
  add(): number {
    if (!this.#host.member().mayBeBehind()) return 0;
    if (this.#isRoundOpen) return this.#round;
    this.#isRoundOpen = true;
    this.#host.atEndOfTurn(() => {
      this.#isRoundOpen = false;
      void this.#read();
      this.#confirmWithoutLeader();
    });
    return ++this.#round;
  }

  hasStarted(round: number): boolean {
    return round <= this.#startedRound;
  }

  isConfirmed(round: number): boolean {
    return round <= this.#confirmedRound;
  }

  /** Calls back, perhaps at once, when the subscriptions of a round may be confirmed. */
  whenConfirmed(round: number, confirm: () => void): void {
    if (this.isConfirmed(round)) confirm();
    else this.#confirmations.push({ round, confirm });
  }

  /** Call it once a second. */
  tick(): void {
    const hasLeader = this.#host.member().leader() !== null;
    this.#ticksWithoutLeader = hasLeader ? 0 : this.#ticksWithoutLeader + 1;
    this.#confirmWithoutLeader();
    if (!this.arePending || this.#readsInFlight > 0) return;
    if (this.#host.hasSubscribers()) void this.#read();
    else this.endAll();
  }

  /** No subscriber depends on this member's log any more. */
  endAll(): void {
    this.#startedRound = this.#round;
    this.#confirmThrough(this.#round);
  }

  async #read(): Promise<void> {
    const round = this.#round;
    this.#readsInFlight++;
    const isReached = await this.#host.member().reachReadPoint();
    this.#readsInFlight--;
    if (isReached) this.#startedRound = Math.max(this.#startedRound, round);
    this.#confirmThrough(round);
  }

  #confirmWithoutLeader(): void {
    if (this.#ticksWithoutLeader >= leaderTicksMax && this.#host.member().leader() === null)
      this.#confirmThrough(this.#round);
  }

  #confirmThrough(round: number): void {
    this.#confirmedRound = Math.max(this.#confirmedRound, round);
    while (this.isConfirmed(this.#confirmations.at(0)?.round ?? Infinity))
      this.#confirmations.shift().confirm();
  }
}
