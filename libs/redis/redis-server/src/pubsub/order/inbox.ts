import { Queue } from '../../queue.ts';
import { decodePositions, isLogRoute, routesMax, shardOfRoute } from './stamp.ts';
import type { Stamp } from './stamp.ts';

/**
 * The inbox of a subscriber keeps the order of each publishing connection. It is in the process of
 * the subscriber's connection.
 *
 * Steps:
 *
 * 1. Each route has a floor: no message up to that position is accepted any more. It rises with the
 *    messages of the route.
 * 2. A message that is after a position on another route waits until the floor there has reached
 *    it. Later messages of its own route wait behind it.
 * 3. To raise that floor, the inbox asks the member that delivers the route. It answers once it has
 *    delivered that far, or has given up.
 *
 * Order never depends on time: whoever gives up only raises a floor. If the late message still
 * comes, the subscriber has missed it.
 * Messages cannot wait in a circle, because each waits only for those that were published earlier.
 */

/** With more than this in waiting messages, the inbox gives up those that they wait for. */
export const heldBytesMax = 32 * 1024 * 1024;
/** The memory of a waiting message besides its bytes. */
const overheadBytes = 128;

export interface InboxOwner {
  /** Takes a message whose turn has come. */
  release(message: string, hasWaited: boolean): void;
  /** Asks for a call of `reached`, which may come at once. Returns false if none will come. */
  ask(route: string, position: number): boolean;
  /** A message has come after its turn, and is dropped. */
  missed(): void;
}

interface Held {
  readonly stamp: Stamp;
  readonly after: readonly (readonly [route: string, position: number])[];
  readonly message: string;
}

interface Route {
  floor: number;
  isAsked: boolean;
  held: Queue<Held> | null;
}

export class Inbox {
  readonly #owner: InboxOwner;
  readonly #routes = new Map<string, Route>();
  /** The queues that are not empty. */
  readonly #queues = new Set<Queue<Held>>();
  #heldBytes = 0;
  #isReleasing = false;
  #hasLabels = false;

  constructor(owner: InboxOwner) {
    this.#owner = owner;
  }

  receive(stamp: Stamp, message: string): void {
    const route = this.#routeOf(stamp.route);
    if (stamp.position <= route.floor) return this.#owner.missed();
    route.floor = stamp.position - 1;
    if (stamp.after === '' && this.#queues.size === 0) return this.#pass(stamp, message, false);
    route.held ??= new Queue();
    route.held.push({ stamp, after: decodePositions(stamp.after), message });
    this.#queues.add(route.held);
    this.#heldBytes += message.length + overheadBytes;
    this.#release();
  }

  /** Answers `ask`. No message up to this position is to be expected any more. */
  reached(name: string, position: number): void {
    const route = this.#routeOf(name);
    route.floor = Math.max(route.floor, position);
    route.isAsked = false;
    this.#release();
  }

  #release(): void {
    if (this.#isReleasing) return;
    this.#isReleasing = true;
    for (let hasMoved = true; hasMoved;) {
      hasMoved = false;
      for (const queue of this.#queues) {
        while (queue.length > 0 && this.#isDue(queue.at(0) as Held)) {
          const { stamp, message } = queue.shift();
          this.#heldBytes -= message.length + overheadBytes;
          this.#pass(stamp, message, true);
          hasMoved = true;
        }
        if (queue.length === 0) this.#queues.delete(queue);
      }
    }
    this.#isReleasing = false;
  }

  /** It asks about all routes at once, so that their waits do not add up. */
  #isDue({ after }: Held): boolean {
    return after.filter(([name, position]) => !this.#hasPassed(name, position)).length === 0;
  }

  #hasPassed(name: string, position: number): boolean {
    const route = this.#routeOf(name);
    if (route.floor < position && !route.isAsked) {
      route.isAsked = true;
      const isLabel = Number.isNaN(shardOfRoute(name));
      this.#hasLabels ||= isLabel;
      if (isLabel || !this.#owner.ask(name, position)) this.reached(name, position);
    }
    if (this.#heldBytes > heldBytesMax) route.floor = Math.max(route.floor, position);
    return route.floor >= position && (route.held?.at(0)?.stamp.position ?? Infinity) > position;
  }

  #pass({ label }: Stamp, message: string, hasWaited: boolean): void {
    if (this.#hasLabels && this.#isGivenUp(label)) this.#owner.missed();
    else this.#owner.release(message, hasWaited);
  }

  #isGivenUp(label: string): boolean {
    const floorOf = (name: string) => this.#routes.get(name)?.floor ?? 0;
    return decodePositions(label).some(([name, position]) => position <= floorOf(name));
  }

  #routeOf(name: string): Route {
    let route = this.#routes.get(name);
    if (route === undefined) {
      if (this.#routes.size >= routesMax) this.#forgetOldest();
      this.#routes.set(name, (route = { floor: 0, isAsked: false, held: null }));
    }
    return route;
  }

  /** The routes of the logs are in use for good, so they stay. */
  #forgetOldest(): void {
    for (const [name, { held }] of this.#routes) {
      if (!isLogRoute(name) && (held?.length ?? 0) === 0) return void this.#routes.delete(name);
    }
  }
}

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
