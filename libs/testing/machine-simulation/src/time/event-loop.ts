import type { Cancel } from '@kiwi/kernel';
import type { Scheduler } from './scheduler.ts';

/** A process that has had no task for longer than this has gone to sleep. */
const awakeMs = 0.25;

/** A pause acts like SIGSTOP, or like a slow command, which uses the processor. */
export type PauseKind = 'stopped' | 'computing';

/**
 * The event loop of one simulated process. Its timers, sockets and disk reach the process only
 * through this. So a paused process does nothing, and a killed one never does anything again.
 */
export class EventLoop {
  readonly scheduler: Scheduler;
  /** How often the process has had a task after it had gone to sleep. */
  wakeUps = 0;
  #lastTaskMs = -Infinity;
  #state: 'running' | 'paused' | 'ended' = 'running';
  /** When a pause began in which the process computes. */
  #computingSinceMs: number | null = null;
  #held: (() => void)[] = [];
  readonly #endListeners = new Set<() => void>();

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler;
  }

  get state(): 'running' | 'paused' | 'ended' {
    return this.#state;
  }

  /** Runs the task in the process after `delayMs` of true time, or when a pause is over. */
  after(delayMs: number, task: () => void): Cancel {
    let isCancelled = false;
    const due = (): void => {
      if (isCancelled) return;
      if (this.#state === 'running') this.#run(task);
      else if (this.#state === 'paused') this.#held.push(due);
    };
    const cancel = this.scheduler.after(delayMs, due);
    return () => {
      isCancelled = true;
      cancel();
    };
  }

  /** Resolves in the process, like `after`. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  /** How long the process has been computing in its present pause, or null. */
  get computingMs(): number | null {
    return this.#computingSinceMs === null ? null : this.scheduler.now - this.#computingSinceMs;
  }

  pause(kind: PauseKind = 'stopped'): void {
    if (this.#state !== 'running') return;
    this.#state = 'paused';
    if (kind === 'computing') this.#computingSinceMs = this.scheduler.now;
  }

  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'running';
    this.#computingSinceMs = null;
    for (const due of this.#held.splice(0)) this.scheduler.after(0, due);
  }

  /** Acts like SIGKILL. */
  end(): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    this.#held = [];
    for (const listener of this.#endListeners) listener();
    this.#endListeners.clear();
  }

  /** Lets the operating system close the sockets and files of the process. */
  onEnd(listener: () => void): Cancel {
    this.#endListeners.add(listener);
    return () => void this.#endListeners.delete(listener);
  }

  #run(task: () => void): void {
    const { now } = this.scheduler;
    if (now - this.#lastTaskMs > awakeMs) this.wakeUps++;
    this.#lastTaskMs = now;
    task();
  }
}
