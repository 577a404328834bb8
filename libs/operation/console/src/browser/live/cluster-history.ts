import type { ClusterEvent, LoadPoint, StreamUpdate } from '../console-data.ts';

/** Length of all charts. */
export const seconds = 300;
/** Points do not arrive exactly once per second, so a gap of two is none. */
const gapMax = 2;

/** What the page remembers of the stream. */
export class ClusterHistory<Event extends ClusterEvent = ClusterEvent> {
  readonly #eventsMax: number;
  readonly #points = new Map<string, LoadPoint[]>();
  #events: readonly Event[] = [];
  #nowMs = 0;

  constructor(eventsMax = 200) {
    this.#eventsMax = eventsMax;
  }

  add(update: Omit<StreamUpdate, 'events'> & { readonly events: readonly Event[] }): void {
    const { atMs, isFirst, points, events } = update;
    if (isFirst) {
      this.#points.clear();
      this.#events = [];
    }
    this.#nowMs = atMs;
    const oldestMs = atMs - (seconds + gapMax) * 1000;
    for (const [id, added] of Object.entries(points)) {
      const kept = (this.#points.get(id) ?? []).filter((point) => point.atMs > oldestMs);
      this.#points.set(id, [...kept, ...added]);
    }
    this.#events = [...this.#events, ...events]
      .sort((a, b) => a.atMs - b.atMs)
      .slice(-this.#eventsMax);
  }

  /** The oldest first. */
  get events(): readonly Event[] {
    return this.#events;
  }

  /** Start of the charts in Unix ms. */
  get startMs(): number {
    return this.#nowMs - seconds * 1000;
  }

  get nodeIds(): readonly string[] {
    return [...this.#points.keys()];
  }

  latest(id: string): LoadPoint | null {
    const last = this.#points.get(id)?.at(-1);
    return last === undefined || this.#nowMs - last.atMs > 5_000 ? null : last;
  }

  /** One value per second, the latest last. Null where the node said nothing. */
  series(id: string, valueOf: (point: LoadPoint) => number | null): readonly (number | null)[] {
    const values = new Array<number | null>(seconds).fill(null);
    const second = (atMs: number): number => Math.floor((atMs - this.startMs) / 1000);
    for (const point of this.#points.get(id) ?? []) {
      const at = Math.min(second(point.atMs), seconds - 1);
      const value = valueOf(point);
      if (at >= 0) values[at] = value;
      for (let next = at + 1; next <= at + gapMax && next < seconds; next++) {
        if (next >= 0) values[next] = value;
      }
    }
    return values;
  }

  /** One value per second for the whole cluster. */
  combined(
    valueOf: (point: LoadPoint) => number | null,
    reduce: (a: number, b: number) => number,
  ): readonly (number | null)[] {
    const all = this.nodeIds.map((id) => this.series(id, valueOf));
    return combine(all, reduce);
  }
}

/** One value per second from several series. Null where none of them has one. */
export function combine(
  all: readonly (readonly (number | null)[])[],
  reduce: (a: number, b: number) => number,
): readonly (number | null)[] {
  return Array.from({ length: seconds }, (_, i) => {
    const present = all.flatMap((series) => series[i] ?? []);
    return present.length === 0 ? null : present.reduce((a, b) => reduce(a, b));
  });
}

export const sum = (a: number, b: number): number => a + b;
