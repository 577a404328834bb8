import { revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import { clockLeadMaxMs } from './entry/batch-header.ts';

/**
 * What TIME returns, in Unix microseconds. Programs use it to name and order their requests, so
 * the scripts of a batch must not share one value.
 *
 * Each logged script or transaction takes the next unused microsecond of the log's clock. That
 * clock cannot run ahead of real time, because either takes longer than a microsecond.
 */
export class CommandTime {
  /** The next unused microsecond after `clock.appliedMs`, up to 1,000. It is replicated state. */
  microsecond = 0;
  readonly #keyspace: Keyspace;
  #lastLocalUs = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Moves the log's clock to this time, unless it is later already. */
  advanceTo(timeMs: number, microsecond: number): void {
    const { clock } = this.#keyspace;
    if (timeMs < clock.appliedMs) return;
    if (timeMs > clock.appliedMs) {
      clock.appliedMs = timeMs;
      this.microsecond = 0;
    }
    if (microsecond > this.microsecond && this.#keyspace.revision >= revision.eighth) {
      this.microsecond = microsecond;
    }
  }

  /** The time of a logged script or transaction. TTLs follow it into the next millisecond. */
  nextLogged(): number {
    const { clock } = this.#keyspace;
    if (this.#keyspace.revision < revision.eighth) return clock.nowMs * 1000;
    if (this.microsecond >= 1000) this.advanceTo(clock.appliedMs + 1, 0);
    clock.nowMs = clock.appliedMs;
    return clock.appliedMs * 1000 + this.microsecond++;
  }

  /**
   * The time of a command that runs on this node alone. It is later than any that this node has
   * returned, unless that came from a wrong clock.
   *
   * @param clockUs the time by the command's own clock
   */
  nextLocal(clockUs: number): number {
    const loggedUs = this.#keyspace.clock.appliedMs * 1000 + this.microsecond;
    const latestUs = clockUs + clockLeadMaxMs * 1000;
    let timeUs = clockUs;
    if (loggedUs <= latestUs) timeUs = Math.max(timeUs, loggedUs);
    if (this.#lastLocalUs < latestUs) timeUs = Math.max(timeUs, this.#lastLocalUs + 1);
    this.#lastLocalUs = timeUs;
    return timeUs;
  }
}

/** The two elements of the reply of TIME. */
export function timeReply(timeUs: number): readonly [seconds: string, microseconds: string] {
  const seconds = Math.floor(timeUs / 1e6);
  return [String(seconds), String(timeUs - seconds * 1e6)];
}
