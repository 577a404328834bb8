import type { Clock } from '@kiwi/kernel';
import type { SupervisorLink } from './process-messages.ts';

/** After a start, the map and the links take a few seconds to show the own members as healthy. */
const settlingMs = 10_000;

/** Whether the members on this machine still load their data, as one of its processes sees it. */
export class MachineStart {
  readonly #tell: SupervisorLink['tell'];
  readonly #clock: Clock;
  #hasCaughtUp = false;
  #endedMs = Infinity;

  constructor(tell: SupervisorLink['tell'], clock: Clock) {
    this.#tell = tell;
    this.#clock = clock;
  }

  get isUnderWay(): boolean {
    return this.#endedMs === Infinity;
  }

  /** Whether a member on this machine may only seem to be down. */
  get isRecent(): boolean {
    return !this.isUnderWay && this.#clock.now() < this.#endedMs + settlingMs;
  }

  /** The member of this process has no backlog. */
  caughtUp(): void {
    if (!this.#hasCaughtUp) this.#tell({ type: 'caughtUp' });
    this.#hasCaughtUp = true;
  }

  /** The supervisor has heard that from all processes. */
  ended(): void {
    this.#endedMs = this.#clock.now();
  }
}
