import type { Scheduler } from '../time/scheduler.ts';
import type { Links } from './links.ts';

/** The figures of Linux. */
const retransmitMinMs = 200;
const retransmitMaxMs = 120_000;
const giveUpMs = 925_000;
const initialWindowBytes = 14_600;

export interface TcpSenderEvents<Segment> {
  arrived(segment: Segment): void;
  /** Nothing has been acknowledged for a quarter of an hour. */
  timedOut(): void;
}

/**
 * Carries the segments of one direction of a connection, in order. It sends a lost one again after
 * pauses that double, so a connection may stay silent for long after its link has healed.
 */
export class TcpSender<Segment extends { readonly size: number }> {
  readonly #scheduler: Scheduler;
  readonly #links: Links;
  readonly #from: string;
  readonly #to: string;
  readonly #events: TcpSenderEvents<Segment>;
  /** Segments that would overtake earlier ones arrive together with those. */
  #flights: { readonly at: number; readonly segments: Segment[] }[] = [];
  #busyUntil = 0;
  #unacknowledgedBytes = 0;
  #stalledSince: number | null = null;

  constructor(
    { scheduler, links }: { readonly scheduler: Scheduler; readonly links: Links },
    from: string,
    to: string,
    events: TcpSenderEvents<Segment>,
  ) {
    this.#scheduler = scheduler;
    this.#links = links;
    this.#from = from;
    this.#to = to;
    this.#events = events;
  }

  /** @param laterMs keeps the segment from arriving together with the one before it */
  send(segment: Segment, laterMs = 0): void {
    const { now } = this.#scheduler;
    const sendingMs = segment.size / this.#links.bytesPerMs(this.#from, this.#to);
    this.#busyUntil = Math.max(this.#busyUntil, now) + sendingMs;
    const at = this.#busyUntil + this.#links.latencyMs(this.#from, this.#to);
    const last = this.#flights.at(-1);
    if (last !== undefined && last.at >= at && laterMs === 0) {
      last.segments.push(segment);
      return;
    }
    this.#flights.push({ at: Math.max(at, last?.at ?? 0) + laterMs, segments: [segment] });
    if (last === undefined) this.#awaitNext();
  }

  /** Drops what has not arrived yet. */
  discard(): void {
    this.#flights = [];
    this.#stalledSince = null;
  }

  #awaitNext(): void {
    const [next] = this.#flights;
    if (next !== undefined) this.#landAfter(Math.max(0, next.at - this.#scheduler.now));
  }

  #landAfter(delayMs: number): void {
    const flights = this.#flights;
    this.#scheduler.after(delayMs, () => flights === this.#flights && this.#land());
  }

  #land(): void {
    if (!this.#getsThrough()) {
      const { now } = this.#scheduler;
      const stalledMs = now - (this.#stalledSince ??= now);
      if (stalledMs >= giveUpMs) this.#events.timedOut();
      else this.#landAfter(Math.min(stalledMs + retransmitMinMs, retransmitMaxMs));
      return;
    }
    this.#stalledSince = null;
    const segments = this.#flights.shift()?.segments ?? [];
    this.#awaitNext();
    for (const segment of segments) this.#events.arrived(segment);
  }

  /** While only the acknowledgements are lost, one window of data still arrives. */
  #getsThrough(): boolean {
    if (!this.#links.delivers(this.#from, this.#to)) return false;
    if (this.#links.delivers(this.#to, this.#from)) this.#unacknowledgedBytes = 0;
    else if (this.#unacknowledgedBytes >= initialWindowBytes) return false;
    else for (const { size } of this.#flights[0]?.segments ?? []) this.#unacknowledgedBytes += size;
    return true;
  }
}
