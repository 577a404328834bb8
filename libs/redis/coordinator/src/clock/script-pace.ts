import type { Host } from '../cluster/host.ts';

/** A follower resends a refused batch after about this long, so a smaller lead would idle it. */
const leadMaxMs = 20;

export interface ScriptPaceHost extends Host<'clock' | 'stateMachine' | 'turn'> {
  /** How far the log's clock is ahead of the leader's, in ms. */
  readonly aheadMs: () => number;
}

/**
 * Scripts advance the log's clock by their work. A machine that runs them faster than that would
 * expire keys ever earlier, so the leader lets scripts wait until real time has caught up.
 *
 * It is a leaky bucket. The distance between the clocks alone would not do: it also contains the
 * skew of an earlier leader, for which nobody should wait.
 */
export class ScriptPace {
  readonly #host: ScriptPaceHost;
  #leadMs = 0;
  #workedUs = 0;
  #measuredMs = 0;
  #hasTimer = false;

  constructor(host: ScriptPaceHost) {
    this.#host = host;
  }

  /** Whether scripts may run now. If not, a turn follows when they may. */
  admits(): boolean {
    this.refresh();
    if (this.#leadMs <= leadMaxMs) return true;
    if (this.#hasTimer) return false;
    this.#hasTimer = true;
    this.#host.clock.schedule(Math.ceil(this.#leadMs - leadMaxMs), () => {
      this.#hasTimer = false;
      this.#host.turn.schedule();
    });
    return false;
  }

  /** Call it ten times a second on every member, so that a new leader knows the lead. */
  refresh(): void {
    const { clock, stateMachine, aheadMs } = this.#host;
    const nowMs = clock.now();
    const { workedUs } = stateMachine.executor.time;
    const gainMs = (workedUs - this.#workedUs) / 1000 - (nowMs - this.#measuredMs);
    const leadMs = this.#leadMs + gainMs;
    // A member that replays its log works fast too, but on a clock that is behind.
    this.#leadMs = leadMs > 0 ? Math.max(0, Math.min(leadMs, aheadMs())) : 0;
    this.#workedUs = workedUs;
    this.#measuredMs = nowMs;
  }
}
