const mebibyte = 1024 * 1024;
/** The pauses of a bursty client are shorter, and its next burst needs the memory again. */
const calmSeconds = 3;
/** Health checks and light traffic keep the event loop busy for less than this share. */
const calmShare = 0.1;
/** A collection costs more in a larger process, so it must promise more there. */
const gainBytesMin = 24 * mebibyte;
const gainShareMin = 1 / 16;
/** A process that starts with more overhead has garbage from loading its data. */
const startOverheadBytes = 128 * mebibyte;

/**
 * The steps of a release, by calm seconds since its start. V8 compacts only the pages that an
 * earlier collection has left sparse. The late steps free what a checkpoint was still holding.
 */
const steps: Readonly<Record<number, 'collect' | 'trim'>> = {
  0: 'collect',
  1: 'trim',
  2: 'collect',
  3: 'trim',
  8: 'trim',
  30: 'collect',
  35: 'trim',
};
/** No release begins within this many calm seconds of the last one. */
const spacingSeconds = 8;
/** Above this share of its memory, a busy process collects each time it has grown by the step. */
const tightShare = 0.8;
const tightStepShare = 1 / 64;

interface Times {
  readonly nowMs: number;
  readonly busyMs: number;
}

export interface IdleReleaseHost {
  residentBytes(): number;
  /** The system may kill the process above this resident memory. */
  limitBytes(): number;
  /** The time since the start of the process, and how much of it the event loop was busy. */
  times(): Times;
  /** Starts a major collection, which runs in small steps. */
  collect(): void;
  /** Returns the free pages of the C library to the system. */
  trim(): void;
}

/**
 * Returns memory to the system after a burst or a deletion. V8 collects old garbage only when more
 * is allocated, and the C library keeps freed buffers, so a calm process would hold both for good.
 */
export class IdleRelease {
  readonly #host: IdleReleaseHost;
  readonly #recent: Times[] = [];
  /** The least resident memory beyond the estimate since the last release began. */
  #overheadBytes = startOverheadBytes;
  #second = Infinity;
  #limitBytes: number | undefined;
  /** The least resident memory since the last collection under load. */
  #lowestBytes = 0;
  #isTight = false;

  constructor(host: IdleReleaseHost) {
    this.#host = host;
  }

  /** Whether the last tick has found the process busy, and near its limit. */
  get isTight(): boolean {
    return this.#isTight;
  }

  /** Call it once a second, with an estimate of the memory that the process needs. */
  tick(usedBytes: number): void {
    this.#isTight = false;
    if (!this.#isCalm()) return this.#releaseIfTight();
    this.#second++;
    if (this.#hasSurplus(usedBytes) && this.#second > spacingSeconds) this.#begin(usedBytes);
    const step = steps[this.#second];
    if (step !== undefined) this.#host[step]();
  }

  /** A cache whose keys give way to large values grows in V8, and leaves gaps in the C library. */
  #releaseIfTight(): void {
    const limitBytes = (this.#limitBytes ??= this.#host.limitBytes());
    this.#isTight = this.#host.residentBytes() > limitBytes * tightShare;
    if (this.#isTight) this.#host.trim();
    const residentBytes = this.#isTight ? this.#host.residentBytes() : 0;
    this.#lowestBytes = Math.min(this.#lowestBytes, residentBytes);
    if (residentBytes - this.#lowestBytes < limitBytes * tightStepShare) return;
    this.#lowestBytes = residentBytes;
    this.#host.collect();
  }

  #begin(usedBytes: number): void {
    // Linux slowly fills trimmed huge pages again, which is no reason for a collection.
    this.#host.trim();
    if (!this.#hasSurplus(usedBytes)) return;
    this.#second = 0;
    this.#overheadBytes = this.#host.residentBytes() - usedBytes;
  }

  #hasSurplus(usedBytes: number): boolean {
    const residentBytes = this.#host.residentBytes();
    const overheadBytes = residentBytes - usedBytes;
    this.#overheadBytes = Math.min(this.#overheadBytes, overheadBytes);
    return (
      overheadBytes - this.#overheadBytes > Math.max(gainBytesMin, residentBytes * gainShareMin)
    );
  }

  #isCalm(): boolean {
    const now = this.#host.times();
    if (this.#recent.push(now) <= calmSeconds) return false;
    const then = this.#recent.shift() as Times;
    return now.busyMs - then.busyMs < (now.nowMs - then.nowMs) * calmShare;
  }
}
