import { messageOf } from '@kiwi/kernel';

/** The state of checkpoints for INFO, metrics and health checks. */
export class CheckpointStatus {
  /** Set while a starting node loads its state. */
  loading: {
    readonly startedAtMs: number;
    readonly totalBytes: number;
    loadedBytes: number;
  } | null = null;
  /** Start of the current checkpoint in Unix ms; null if there is none. */
  savingSinceMs: number | null = null;
  /** End of the newest checkpoint in Unix ms; the process start before the first one. */
  lastSaveMs: number;
  lastSaveDurationMs: number | null = null;
  /** Why the last checkpoint failed; null if it succeeded. */
  lastSaveFailed: string | null = null;
  saves = 0;
  failures = 0;
  /** The failures since the last checkpoint that succeeded. */
  failuresInRow = 0;
  /** Number of peers' snapshots that replaced the state. */
  installs = 0;
  readonly #now: () => number;
  readonly #wallClock: () => number;
  #begunMs = 0;

  constructor(now: () => number, wallClock: () => number) {
    this.#now = now;
    this.#wallClock = wallClock;
    this.lastSaveMs = wallClock();
  }

  loadingBegun(totalBytes: number): void {
    this.#begunMs = this.#now();
    this.loading = { startedAtMs: this.#wallClock(), totalBytes, loadedBytes: 0 };
  }

  pageLoaded(bytes: number): void {
    if (this.loading !== null) this.loading.loadedBytes += bytes;
  }

  /** Returns the duration in ms. */
  loaded(): number {
    this.loading = null;
    return this.#now() - this.#begunMs;
  }

  saveBegun(): void {
    this.#begunMs = this.#now();
    this.savingSinceMs = this.#wallClock();
  }

  /** Returns the duration in ms. */
  saved(): number {
    this.savingSinceMs = null;
    this.lastSaveMs = this.#wallClock();
    this.lastSaveDurationMs = this.#now() - this.#begunMs;
    this.lastSaveFailed = null;
    this.failuresInRow = 0;
    this.saves++;
    return this.lastSaveDurationMs;
  }

  saveFailed(error: unknown): void {
    this.savingSinceMs = null;
    this.lastSaveFailed = messageOf(error);
    this.failures++;
    this.failuresInRow++;
  }

  installed(): void {
    this.installs++;
  }
}
