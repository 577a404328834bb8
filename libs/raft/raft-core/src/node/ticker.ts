import type { RaftEvent } from '../core/events.ts';
import type { Clock } from '../ports/clock.ts';

/** A timer may fire this much too early, and must not be set for the same moment again. */
const earlyMs = 2;

/** A leader without peers that has been idle for so many intervals ticks only once in as many. */
const sleepIntervals = 10;

export interface TickerHost {
  /** See `RaftCore.isIdle`. */
  isIdle(): boolean;
  /** Whether it leads, and has nobody to send heartbeats to. */
  isAlone(): boolean;
  tick(event: Extract<RaftEvent, { type: 'tick' }>): void;
}

/**
 * Decides when a core gets its ticks: ten times per heartbeat interval while anything happens, and
 * once while there are only heartbeats. That tick comes at a multiple of the interval, so an
 * application can do its own periodic work in the same wake-up.
 */
export class Ticker {
  readonly #clock: Clock;
  readonly #heartbeatMs: number;
  readonly #shortMs: number;
  readonly #host: TickerHost;
  #cancel: (() => void) | null = null;
  #isIdle = false;
  /** Whether more than heartbeats has happened since the last timer. */
  #isActive = true;
  #idleTicks = 0;

  constructor(clock: Clock, heartbeatIntervalMs: number, host: TickerHost) {
    this.#clock = clock;
    this.#heartbeatMs = heartbeatIntervalMs;
    this.#shortMs = Math.min(50, Math.max(5, heartbeatIntervalMs / 10));
    this.#host = host;
  }

  /** Whether the core's time may be a whole interval old, so that an event needs a tick first. */
  get isIdle(): boolean {
    return this.#isIdle;
  }

  start(): void {
    this.#tick();
  }

  stop(): void {
    this.#isIdle = false;
    this.#cancel?.();
  }

  /** Call it after every step of the core. */
  stepped(event: RaftEvent): void {
    if (!isRoutine(event)) this.#isActive = true;
    if (!this.#isIdle || (!this.#isActive && this.#host.isIdle())) return;
    this.stop();
    this.#cancel = this.#clock.schedule(this.#shortMs, () => this.#tick());
  }

  #tick(): void {
    const now = this.#clock.now();
    this.#isIdle = !this.#isActive && this.#heartbeatMs > this.#shortMs && this.#host.isIdle();
    this.#isActive = false;
    this.#idleTicks = this.#isIdle ? this.#idleTicks + 1 : 0;
    const sleeps = this.#idleTicks > sleepIntervals && this.#host.isAlone();
    const idleMs = sleeps ? sleepIntervals * this.#heartbeatMs : this.#heartbeatMs;
    const interval = Math.floor((now + earlyMs) / idleMs) + 1;
    const delayMs = this.#isIdle ? Math.ceil(interval * idleMs - now) : this.#shortMs;
    this.#cancel = this.#clock.schedule(delayMs, () => this.#tick());
    const aheadMs = delayMs - this.#shortMs;
    this.#host.tick(aheadMs > 0 ? { type: 'tick', now, aheadMs } : { type: 'tick', now });
  }
}

function isRoutine(event: RaftEvent): boolean {
  // A member that is down causes these for as long as it stays away.
  if (event.type === 'tick' || event.type === 'peerUnreachable') return true;
  if (event.type !== 'message') return false;
  return event.message.type === 'heartbeat' || event.message.type === 'heartbeatResponse';
}
