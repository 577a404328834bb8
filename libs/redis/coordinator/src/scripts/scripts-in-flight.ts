import type { BatchOrigin } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';

/** SUBSCRIBE must also work without a quorum, because Sentinel clients wait there for a leader. */
const waitMsMax = 1_000;

interface Wait {
  readonly batch: BatchOrigin;
  readonly untilMs: number;
  readonly done: () => void;
}

/**
 * The scripts that this leader has appended and not yet applied. They cannot count a new
 * subscriber, so its confirmation waits for them. Otherwise its client could read the state before
 * a script, and then wait for a message that the script has sent to nobody.
 */
export class ScriptsInFlight {
  readonly #host: Host<'clock' | 'stateMachine'>;
  readonly #waits: Wait[] = [];
  #last: BatchOrigin | null = null;

  constructor(host: Host<'clock' | 'stateMachine'>) {
    this.#host = host;
    host.stateMachine.onApplied(() => this.refresh());
  }

  get hasAny(): boolean {
    return this.#last !== null && !this.#isApplied(this.#last);
  }

  appended(batch: BatchOrigin): void {
    this.#last = batch;
  }

  /** Calls back when those that are now in flight are committed, perhaps at once. */
  after(done: () => void): void {
    if (this.#last === null || !this.hasAny) return done();
    this.#waits.push({ batch: this.#last, untilMs: this.#host.clock.now() + waitMsMax, done });
  }

  /** The next leader answers no read before it has committed or dropped them. */
  leaderChanged(): void {
    this.#last = null;
    for (const { done } of this.#waits.splice(0)) done();
  }

  /** Call it ten times a second. */
  refresh(): void {
    for (let wait = this.#waits[0]; wait !== undefined; wait = this.#waits[0]) {
      if (!this.#isApplied(wait.batch) && this.#host.clock.now() < wait.untilMs) return;
      if (wait.batch === this.#last) this.#last = null;
      this.#waits.shift();
      wait.done();
    }
  }

  #isApplied({ node, incarnation, sequence }: BatchOrigin): boolean {
    const { origins } = this.#host.stateMachine;
    return (
      origins.lastSequence(node, incarnation) >= sequence ||
      origins.lastIncarnation(node) > incarnation
    );
  }
}
