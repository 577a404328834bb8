import type { SupervisorLink } from './process-messages.ts';

/**
 * Keeps the process of a shard running until the workers at all processes of a stopping machine
 * have finished their jobs. A job may use any shard, and the end of any process disconnects the
 * machine's subscribers, which makes Celery drop its job.
 */
export class JobBarrier {
  readonly #supervisor: SupervisorLink;
  #hasArrived = false;
  #isReleased = false;

  constructor(supervisor: SupervisorLink) {
    this.#supervisor = supervisor;
    supervisor.onMessage(({ type }) => (this.#isReleased ||= type === 'release'));
  }

  /** Call it while this process has no job left, until it returns true. */
  readonly pass = (): boolean => {
    if (!this.#hasArrived) this.#supervisor.tell({ type: 'jobsFinished' });
    this.#hasArrived = true;
    return this.#isReleased;
  };
}
