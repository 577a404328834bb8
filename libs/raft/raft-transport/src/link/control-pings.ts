import { onSharedTimer } from '@kiwi/kernel';
import type { Clock } from '@kiwi/raft-core';
import type { TransportTiming } from '../transport-options.ts';

/** The part of `silenceMaxMs` for which pings may be left out. */
const skippedShare = 1 / 3;

export interface ControlPingEvents {
  sendPing(stamp: number): void;
  contact(roundTripMs: number): void;
  /** No ping was answered for `silenceMaxMs`. */
  silent(): void;
}

/**
 * Measures round trips on a control stream, and detects a peer that has become silent without
 * closing anything (a cut cable, a stopped machine). Silence is measured in ticks of this process,
 * so that a pause of this process does not look like one of the peer.
 *
 * Most pings are left out while the peer is heard anyway, for example by its heartbeats. The rest
 * finds a connection that works in one direction only.
 */
export class ControlPings {
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #ticksMax: number;
  readonly #contactTicks: number;
  readonly #events: ControlPingEvents;
  #unansweredTicks = 0;
  #ticksSincePing = 0;
  #ticksSinceHeard = Infinity;
  #roundTripMs = Infinity;
  #cancelTimer: (() => void) | null = null;

  constructor(
    clock: Clock,
    timing: Pick<TransportTiming, 'pingIntervalMs' | 'contactIntervalMs' | 'silenceMaxMs'>,
    events: ControlPingEvents,
  ) {
    this.#clock = clock;
    this.#intervalMs = timing.pingIntervalMs;
    this.#ticksMax = Math.max(2, Math.ceil(timing.silenceMaxMs / timing.pingIntervalMs));
    this.#contactTicks = Math.floor((timing.contactIntervalMs ?? 0) / timing.pingIntervalMs) || 1;
    this.#events = events;
  }

  start(): void {
    this.#cancelTimer = onSharedTimer(this.#clock, this.#intervalMs, () => this.#tick());
    this.#tick();
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  /** The peer is alive and will answer later. */
  peerBusy(): void {
    this.#unansweredTicks = 0;
  }

  /**
   * Something of the peer has arrived on another connection. Returns whether that is as good as an
   * answer, which it is not while a ping is overdue.
   */
  heard(): boolean {
    this.#ticksSinceHeard = 0;
    return this.#unansweredTicks <= 1;
  }

  pong(stamp: number): void {
    this.#unansweredTicks = 0;
    this.#roundTripMs = this.#clock.now() - stamp;
    this.#events.contact(this.#roundTripMs);
  }

  get #isPingDue(): boolean {
    // On a slow network every ping is overdue for a while, so only a steady flow shows contact.
    if (this.#unansweredTicks > 0 || this.#roundTripMs >= this.#intervalMs) return true;
    if (this.#ticksSincePing >= this.#ticksMax * skippedShare) return true;
    return this.#ticksSinceHeard > this.#contactTicks && this.#ticksSincePing >= this.#contactTicks;
  }

  #tick(): void {
    if (this.#unansweredTicks >= this.#ticksMax) {
      this.stop();
      this.#events.silent();
      return;
    }
    this.#ticksSincePing++;
    this.#ticksSinceHeard++;
    if (!this.#isPingDue) return;
    this.#ticksSincePing = 0;
    this.#unansweredTicks++;
    this.#events.sendPing(this.#clock.now());
  }
}
