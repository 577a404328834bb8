import { peerMessage } from '@kiwi/coordinator';
import type { Member } from './member.ts';
import { memberRoute, routesMax } from './order/stamp.ts';
import { decodeBatch } from './published-codec.ts';
import type { Sent } from './published-codec.ts';

/** Missing messages count as lost after this many ticks without one, as if their sender is dead. */
export const gapTicksMax = 5;

export interface Audience {
  hasSubscribers(): boolean;
  deliver(sent: Sent, route: string, position: number): void;
  /** Messages will never arrive, so no subscriber may stay connected. */
  missed(): void;
}

interface Route {
  readonly peer: string;
  readonly incarnation: number;
  delivered: number;
  /** The last position that the peer is known to have sent. Up to there, nothing may be missing. */
  end: number;
  /** For how long messages have been missing while none has arrived. */
  gapTicks: number;
}

/**
 * Delivers the `Broadcast` of each other member once, in order and without gaps. After a gap, it
 * drops later batches and asks for all of them again. It also drops a batch whose sender knows of a
 * later revocation, because a subscriber here may have lost the right to it.
 */
export class Arrivals {
  readonly #member: Member;
  readonly #audience: Audience;
  readonly #routes = new Map<string, Route>();
  /** The route of each peer that has been heard since its link last ended. */
  readonly #heard = new Map<string, string>();
  /** The routes that need an acknowledgment, or have a gap. */
  readonly #active = new Set<Route>();

  constructor(member: Member, audience: Audience) {
    this.#member = member;
    this.#audience = audience;
  }

  /** @throws RangeError when the payload is no batch */
  receive(from: string, payload: Uint8Array): void {
    const { incarnation, position, messages, revocations = 0 } = decodeBatch(payload);
    const before = position - messages.length;
    const route = this.heard(from, incarnation, before);
    route.end = Math.max(route.end, position);
    this.#active.add(route);
    if (route.delivered !== before) return;
    if (revocations > this.#member.revocations() && this.#audience.hasSubscribers()) return;
    const name = memberRoute(this.#member.shard, from, incarnation);
    for (const sent of messages) this.#audience.deliver(sent, name, ++route.delivered);
    route.gapTicks = 0;
  }

  /** A peer has sent its messages up to `position`, and can send those after `floor` again. */
  ended(from: string, incarnation: number, position: number, floor: number): void {
    const route = this.heard(from, incarnation, position);
    if (route.delivered < floor) this.#skip(route);
    this.#active.add(route);
  }

  /** A peer has sent its messages up to this position. */
  heard(peer: string, incarnation: number, position: number): Route {
    const name = memberRoute(this.#member.shard, peer, incarnation);
    if (this.#heard.has(peer) || this.#heard.size < routesMax) this.#heard.set(peer, name);
    const route = this.#routes.get(name) ?? this.#begin(name, peer, incarnation, position);
    const hadGap = route.delivered < route.end;
    route.end = Math.max(route.end, position);
    if (route.delivered >= route.end) return route;
    this.#active.add(route);
    if (!this.#audience.hasSubscribers()) this.#skip(route);
    else if (!hadGap) this.#acknowledge(route, true);
    return route;
  }

  /** Asks for the missing messages at once. */
  askAgain(): void {
    for (const route of this.#active)
      if (route.delivered < route.end) this.#acknowledge(route, true);
  }

  linkEnded(peer: string): void {
    this.#heard.delete(peer);
  }

  /** How far a member's route is delivered here. Null if that member is not being heard. */
  positionOf(name: string): number | null {
    const isHeard = [...this.#heard.values()].includes(name);
    return isHeard ? (this.#routes.get(name)?.delivered ?? null) : null;
  }

  tick(): void {
    for (const route of this.#active) {
      if (route.delivered < route.end && ++route.gapTicks > gapTicksMax) this.#skip(route);
      const hasGap = route.delivered < route.end;
      // While resent batches arrive, another request would only repeat them.
      this.#acknowledge(route, hasGap && route.gapTicks > 1);
      if (!hasGap) this.#active.delete(route);
    }
  }

  #begin(name: string, peer: string, incarnation: number, position: number): Route {
    const routes = this.#routes;
    const route = { peer, incarnation, delivered: 0, end: position, gapTicks: 0 };
    // The first messages of a restarted peer are recent. Those of one that this member has never
    // heard may be older than any subscription, so they are not fetched.
    if (!routes.values().some((one) => one.peer === peer)) this.#skip(route);
    route.end = route.delivered;
    routes.set(name, route);
    if (routes.size > routesMax) routes.delete(routes.keys().next().value as string);
    return route;
  }

  #skip(route: Route): void {
    if (route.delivered < route.end) this.#audience.missed();
    route.delivered = route.end;
    route.gapTicks = 0;
  }

  #acknowledge({ peer, incarnation, delivered: position }: Route, isMissing: boolean): void {
    const receipt = { incarnation, position, isMissing: Number(isMissing) };
    this.#member.peers.send(peer, ...peerMessage.publishedReceipt.of(receipt));
  }
}
