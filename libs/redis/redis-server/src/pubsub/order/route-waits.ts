/** A member waits this many ticks for a message that others are after. Then it counts as lost. */
export const patienceTicks = 5;

/** Hears that no message of a route is to be expected any more up to a position. */
export type Reached = (route: string, position: number) => void;

interface Wait {
  readonly position: number;
  ticks: number;
}

/** The inboxes that wait until this member has delivered a route up to a position. */
export class RouteWaits {
  readonly #positionOf: (route: string) => number | null;
  readonly #byRoute = new Map<string, Map<Reached, Wait>>();

  /** @param positionOf how far a route is delivered; null if nothing arrives on it at present */
  constructor(positionOf: (route: string) => number | null) {
    this.#positionOf = positionOf;
  }

  /** Calls back once, perhaps at once. A later wait with the same callback replaces this one. */
  add(route: string, position: number, reached: Reached): void {
    const delivered = this.#positionOf(route) ?? position;
    if (delivered >= position) return reached(route, delivered);
    const waits = this.#byRoute.get(route) ?? new Map<Reached, Wait>();
    this.#byRoute.set(route, waits.set(reached, { position, ticks: 0 }));
  }

  /** Call it when a route has moved on, or has ended. */
  check(): void {
    if (this.#byRoute.size === 0) return;
    for (const [route, waits] of this.#byRoute) {
      const delivered = this.#positionOf(route);
      for (const [reached, { position, ticks }] of [...waits]) {
        if (delivered !== null && delivered < position && ticks <= patienceTicks) continue;
        waits.delete(reached);
        reached(route, Math.max(position, delivered ?? 0));
      }
      if (waits.size === 0) this.#byRoute.delete(route);
    }
  }

  tick(): void {
    for (const waits of this.#byRoute.values()) for (const wait of waits.values()) wait.ticks++;
    this.check();
  }
}
