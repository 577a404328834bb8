/**
 * How much unread output a client of a class may have (Redis's `client-output-buffer-limit`). 0
 * means unlimited.
 */
export interface OutputLimit {
  /** The connection is closed when it exceeds this size. */
  readonly hardBytes: number;
  /** The connection is also closed when it exceeds this size for `softS` seconds. */
  readonly softBytes: number;
  readonly softS: number;
}

/** Limits by class, in Redis's order. */
export interface OutputLimits {
  readonly normal: OutputLimit;
  /** Redis replicas that follow this node. What waits for them in the backlog counts too. */
  readonly slave: OutputLimit;
  /**
   * Subscribers and monitors. They receive output without requesting it, so it cannot be held back.
   */
  readonly pubsub: OutputLimit;
}

const mebibyte = 1024 * 1024;

/**
 * These are Redis's defaults. In addition, commands of a normal client wait until it has read
 * earlier replies.
 */
export const defaultOutputLimits: OutputLimits = {
  normal: { hardBytes: 0, softBytes: 0, softS: 0 },
  slave: { hardBytes: 256 * mebibyte, softBytes: 64 * mebibyte, softS: 60 },
  pubsub: { hardBytes: 32 * mebibyte, softBytes: 8 * mebibyte, softS: 60 },
};

/** Tracks since when a connection has exceeded its soft limit. */
export class OutputLimitWatch {
  #sinceMs: number | null = null;

  /** Whether a connection with this many unread bytes must be closed. */
  isExceeded(limit: OutputLimit, bytes: number, nowMs: number): boolean {
    if (limit.hardBytes > 0 && bytes > limit.hardBytes) return true;
    if (limit.softBytes === 0 || bytes <= limit.softBytes) {
      this.#sinceMs = null;
      return false;
    }
    this.#sinceMs ??= nowMs;
    return nowMs - this.#sinceMs > limit.softS * 1000;
  }
}
