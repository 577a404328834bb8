import type { MonotonicMs } from './types.ts';

/** A shorter round trip is mostly work of the two nodes, which more messages would only prolong. */
const farMs = 2;
/** Load delays answers too, so the nodes count as near for this long after one quick answer. */
const nearForMs = 60_000;
/** Between far nodes, a request may leave each millisecond, up to this many per round trip. */
const perRoundTripMax = 64;
/** The shortest round trip is remembered for one to two periods of this length. */
const periodMs = 1_000;

/**
 * Decides how many requests for a read index may be in flight. Between near nodes, reads wait for
 * the earlier requests and share the next one. Between far nodes, that would cost them a second
 * round trip while the nodes idle.
 */
export class ReadWindow {
  readonly #nearMax: number;
  #shortestMs = Infinity;
  #shortestBeforeMs = Infinity;
  #periodEnd: MonotonicMs = -Infinity;
  #nearUntil: MonotonicMs = -Infinity;
  #lastSentAt: MonotonicMs = -Infinity;

  /** @param nearMax the limit between near nodes, and with a driver that tells no times */
  constructor(nearMax: number) {
    this.#nearMax = nearMax;
  }

  isNearAt(now: MonotonicMs): boolean {
    return now < this.#nearUntil;
  }

  hasRoom(inFlight: number, now: MonotonicMs | null): boolean {
    if (inFlight < this.#nearMax) return true;
    const roundTripMs = Math.min(this.#shortestMs, this.#shortestBeforeMs);
    if (now === null || this.isNearAt(now) || roundTripMs === Infinity) return false;
    if (roundTripMs < farMs) return false;
    const perRoundTrip = Math.min(roundTripMs, perRoundTripMax);
    if (inFlight < perRoundTrip) return true;
    // A burst may fill the window. The reads after it go on at an even pace.
    return inFlight < 2 * perRoundTripMax && now - this.#lastSentAt >= roundTripMs / perRoundTrip;
  }

  sent(now: MonotonicMs | null): void {
    if (now !== null) this.#lastSentAt = now;
  }

  answered(sentAt: MonotonicMs | null, now: MonotonicMs | null): void {
    if (sentAt === null || now === null) return;
    if (now - sentAt < farMs) this.#nearUntil = now + nearForMs;
    if (now >= this.#periodEnd) {
      this.#periodEnd = now + periodMs;
      this.#shortestBeforeMs = this.#shortestMs;
      this.#shortestMs = Infinity;
    }
    this.#shortestMs = Math.min(this.#shortestMs, now - sentAt);
  }
}
