import type { Timers } from '@kiwi/kernel';
import type { BackupHealth } from './backup-health.ts';

/** With this much new log, the next copy begins at once, before the node drops the log. */
const urgentBytes = 4 * 1024 * 1024;
/** The backup asks the node to keep this much log for it, at most. */
const heldBytesMax = 256 * 1024 * 1024;

/** Counts the log that waits for a copy, and shortens the pause before that if there is much. */
export class CopyPace {
  readonly #clock: Timers;
  readonly #health: BackupHealth;
  /** Written to the log since the last copy began. */
  #writtenBytes = 0;
  /** Written to the log since the last successful copy began. */
  #uncopiedBytes = 0;
  #endPause: (() => void) | null = null;

  constructor(clock: Timers, health: BackupHealth) {
    this.#clock = clock;
    this.#health = health;
  }

  get uncopiedBytes(): number {
    return this.#uncopiedBytes;
  }

  get isKeepingUp(): boolean {
    return this.#health.failuresInARow === 0 && this.#uncopiedBytes <= heldBytesMax;
  }

  written(bytes: number): void {
    this.#writtenBytes += bytes;
    this.#uncopiedBytes += bytes;
    if (this.#isUrgent) this.wake();
  }

  beginRound(): void {
    this.#writtenBytes = 0;
  }

  /** This node or another one has taken care of these bytes. */
  copied(bytes: number): void {
    this.#uncopiedBytes = Math.max(0, this.#uncopiedBytes - bytes);
  }

  pause(ms: number): Promise<void> {
    if (this.#isUrgent) return Promise.resolve();
    return new Promise((resolve) => {
      const cancel = this.#clock.schedule(ms, resolve);
      this.#endPause = () => {
        cancel();
        resolve();
      };
    });
  }

  /** Ends the present pause. */
  wake(): void {
    this.#endPause?.();
  }

  get #isUrgent(): boolean {
    return this.#writtenBytes >= urgentBytes && this.#health.failuresInARow === 0;
  }
}
