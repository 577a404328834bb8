import { revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { Shard } from '@kiwi/sharding';
import { clockLeadMaxMs } from './entry/batch-header.ts';

/**
 * A script that calls TIME takes at least this long. Generators of ids count on the number of
 * scripts that Redis can run in a millisecond, which is about 200.
 */
const timedScriptUs = 5;
/** About the speed of Lua in Redis, so the clock rarely gains on real time. */
const unitsPerUs = 500;
/** An entry pauses after more work than this stands for, and goes on at the leader's time. */
const workUsMax = 2_000;
/** Up to this many shards take turns at microseconds. With more, each would get too few. */
const turnsMax = 16;

/**
 * The time that commands see. TIME returns it in Unix microseconds. Programs use that to name and
 * order their requests, so the scripts of a batch must not share one value.
 *
 * Each logged script or transaction takes the next unused microsecond of the log's clock. As in
 * Redis, the clock stands still while it runs. From the ninth revision on, the clock then advances
 * by its work. The leader keeps that from outrunning real time; see `ScriptPace`.
 */
export class CommandTime {
  /** The next unused microsecond after `clock.appliedMs`, up to 1,000. It is replicated state. */
  microsecond = 0;
  /** How far the work of scripts has advanced the log's clock since the start of this node. */
  workedUs = 0;
  /** The time that the running script or transaction has taken, beyond its first microsecond. */
  owedUs = 0;
  /** The time of the running transaction, which all its commands see, as in Redis. Else 0. */
  transactionUs = 0;
  readonly #keyspace: Keyspace;
  readonly #context: { nowMs: number };
  #lastLocalUs = 0;

  /** @param context that of the commands, which repeats the keyspace's `nowMs` */
  constructor(keyspace: Keyspace, context: { nowMs: number }) {
    this.#keyspace = keyspace;
    this.#context = context;
  }

  /** See `Executor.beginEntry`. */
  beginEntry(timestampMs: number, microsecond: number): void {
    const { clock } = this.#keyspace;
    this.advanceTo(timestampMs, microsecond);
    clock.ttlsSet = 0;
    clock.tickWanted = false;
    this.continueEntry();
  }

  /** Returns to the clock of the current log entry, after a pause. */
  continueEntry(): void {
    const { clock } = this.#keyspace;
    clock.nowMs = this.#context.nowMs = clock.appliedMs;
  }

  /** The rest of the current entry runs at this time, or later. */
  advanceEntry(timestampMs: number): void {
    if (this.#keyspace.revision < revision.eighth) return;
    this.advanceTo(timestampMs, 0);
    this.continueEntry();
  }

  /** See `Executor.beginReads`. */
  beginReads(clockMs: number | null): void {
    const { clock } = this.#keyspace;
    clock.nowMs = clockMs === null || clockMs < clock.appliedMs ? clock.appliedMs : clockMs;
    clock.tickWanted = false;
    this.#context.nowMs = clock.nowMs;
  }

  /** Sets the log's clock, possibly back; see `Keyspace.setClock`. */
  setClock(timestampMs: number): void {
    this.#keyspace.setClock(timestampMs);
    this.microsecond = 0;
    this.#context.nowMs = timestampMs;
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
    if (this.#keyspace.revision < revision.eighth) {
      this.#context.nowMs = clock.nowMs;
      return clock.nowMs * 1000;
    }
    if (this.microsecond >= 1000) this.advanceTo(clock.appliedMs + 1, 0);
    this.continueEntry();
    return clock.appliedMs * 1000 + this.microsecond++;
  }

  /** The first microsecond from this one on that belongs to this shard. */
  turnOf({ index, count }: Shard, timeUs: number): number {
    if (count === 1 || this.#keyspace.revision < revision.ninth) return timeUs;
    const turns = Math.min(count, turnsMax);
    return timeUs + (((index % turns) + turns - (timeUs % turns)) % turns);
  }

  /**
   * A logged script has done this work. The clock stays as it is until {@link settle}.
   * @param seenUs what TIME has returned to it, or 0 if it has not asked
   */
  charge(units: number, seenUs: number): void {
    if (this.#keyspace.revision < revision.ninth) return;
    if (seenUs > 0 && this.transactionUs > 0) this.transactionUs = seenUs;
    const owedUs = Math.max(this.owedUs, seenUs + timedScriptUs - this.#loggedUs);
    this.owedUs = Math.min(owedUs + Math.floor(units / unitsPerUs), workUsMax);
  }

  /** The script or transaction has ended, so the time that it has taken passes. */
  settle(): void {
    const afterUs = this.microsecond + this.owedUs;
    this.advanceTo(this.#keyspace.clock.appliedMs + Math.floor(afterUs / 1000), afterUs % 1000);
    this.workedUs += this.owedUs + 1;
    this.owedUs = 0;
  }

  /**
   * The time of a command that runs on this node alone. Outside a transaction, it is later than any
   * that this node has returned, unless that came from a wrong clock.
   *
   * @param clockUs the time by the command's own clock
   */
  nextLocal(clockUs: number): number {
    if (this.transactionUs > 0 && this.#keyspace.revision >= revision.ninth)
      return this.transactionUs;
    const loggedUs = this.#loggedUs;
    const latestUs = clockUs + clockLeadMaxMs * 1000;
    let timeUs = clockUs;
    if (loggedUs <= latestUs) timeUs = Math.max(timeUs, loggedUs);
    if (this.#lastLocalUs < latestUs) timeUs = Math.max(timeUs, this.#lastLocalUs + 1);
    this.#lastLocalUs = timeUs;
    return timeUs;
  }

  get #loggedUs(): number {
    return this.#keyspace.clock.appliedMs * 1000 + this.microsecond;
  }
}

/** The two elements of the reply of TIME. */
export function timeReply(timeUs: number): readonly [seconds: string, microseconds: string] {
  const seconds = Math.floor(timeUs / 1e6);
  return [String(seconds), String(timeUs - seconds * 1e6)];
}
