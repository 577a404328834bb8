import type { Logger } from '@kiwi/kernel';
import type { PersistenceView } from './persistence-view.ts';

/** How the process is to end. */
export interface ShutdownOptions {
  /** Whether to create a checkpoint of recent changes. The log contains them in any case. */
  readonly save: boolean;
}

export interface ServerShutdownOptions {
  readonly persistence: PersistenceView;
  /** Stops the process. Null when clients may not request that. */
  readonly stop: ((options: ShutdownOptions) => void) | null;
  readonly logger: Logger;
}

/**
 * Handles shutdowns requested by clients: creates a checkpoint, then stops the process. Until then,
 * a shutdown can be aborted.
 */
export class ServerShutdown {
  readonly #options: ServerShutdownOptions;
  /** The number of requests that wait for their checkpoint. */
  #waiting = 0;
  #aborts = 0;
  #stopping = false;

  constructor(options: ServerShutdownOptions) {
    this.#options = options;
  }

  get possible(): boolean {
    return this.#options.stop !== null;
  }

  /**
   * Resolves with true when the process is about to stop. Resolves with false when it continues,
   * because the checkpoint failed or the shutdown was aborted.
   *
   * @param force stop even if the checkpoint fails
   */
  async request(save: boolean, force: boolean): Promise<boolean> {
    const abortsBefore = this.#aborts;
    const saved = save && (await this.#checkpoint());
    if (this.#aborts !== abortsBefore || (save && !saved && !force)) return false;
    if (!this.#stopping) this.#options.stop?.({ save: saved });
    this.#stopping = true;
    return true;
  }

  /** Aborts the requested shutdown. Returns false when there is none, or when it is too late. */
  abort(): boolean {
    if (this.#waiting === 0) return false;
    this.#aborts++;
    return true;
  }

  async #checkpoint(): Promise<boolean> {
    this.#waiting++;
    try {
      await this.#options.persistence.save();
      return true;
    } catch (error) {
      this.#options.logger.error('shutdown_checkpoint_failed', { error });
      return false;
    } finally {
      this.#waiting--;
    }
  }
}
