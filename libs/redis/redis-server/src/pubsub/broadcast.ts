import { peerMessage } from '@kiwi/coordinator';
import type { Member } from './member.ts';
import { memberRoute, routesMax } from './order/stamp.ts';
import { decodeBatch, encodeBatch } from './published-codec.ts';
import type { Sent } from './published-codec.ts';

/**
 * The maximum size of the messages that wait for the end of the turn. Above it they are sent at
 * once.
 */
const unsentBytesMax = 1024 * 1024;

/**
 * Carries the messages of plain PUBLISH between the members. Each incarnation of a member is a
 * route; see `Stamp`. A batch that another one has overtaken is dropped.
 */
export class Broadcast {
  /** The route of this member. */
  readonly route: string;
  /** The position of its last message. */
  position = 0;
  readonly #member: Member;
  readonly #atEndOfTurn: (task: () => void) => void;
  #unsent: Sent[] = [];
  #unsentBytes = 0;
  /** How far the routes of the other members are delivered here. */
  readonly #positions = new Map<string, number>();
  /** The route of each peer that has been heard since its link last ended. */
  readonly #routes = new Map<string, string>();

  constructor(member: Member, atEndOfTurn: (task: () => void) => void) {
    this.#member = member;
    this.#atEndOfTurn = atEndOfTurn;
    this.route = memberRoute(member.shard, member.node, member.incarnation);
  }

  /** The position of the last message that has left. */
  get sentPosition(): number {
    return this.position - this.#unsent.length;
  }

  /** Sends a message to the others, and returns its position. */
  send(sent: Sent): number {
    if (this.#unsent.length === 0) this.#atEndOfTurn(() => this.#flush());
    this.#unsent.push(sent);
    this.position++;
    this.#unsentBytes += sent.channel.length + sent.message.length + sent.after.length;
    if (this.#unsentBytes > unsentBytesMax) this.#flush();
    return this.position;
  }

  /** @throws RangeError when the payload is no batch */
  receive(
    from: string,
    payload: Uint8Array,
    deliver: (sent: Sent, route: string, position: number) => void,
  ): void {
    const { incarnation, position, messages } = decodeBatch(payload);
    const route = memberRoute(this.#member.shard, from, incarnation);
    let next = position - messages.length + 1;
    if (next <= (this.#positions.get(route) ?? 0)) return;
    for (const sent of messages) deliver(sent, route, next++);
    this.heard(from, incarnation, position);
  }

  /** A peer has sent its messages up to this position. Those that have not arrived are lost. */
  heard(peer: string, incarnation: number, position: number): void {
    const positions = this.#positions;
    const route = memberRoute(this.#member.shard, peer, incarnation);
    positions.set(route, Math.max(position, positions.get(route) ?? 0));
    if (positions.size > routesMax) positions.delete(positions.keys().next().value as string);
    if (this.#routes.has(peer) || this.#routes.size < routesMax) this.#routes.set(peer, route);
  }

  linkEnded(peer: string): void {
    this.#routes.delete(peer);
  }

  /** How far a member's route is delivered here. Null if that member is not being heard. */
  positionOf(route: string): number | null {
    if (route === this.route) return this.position;
    const isHeard = [...this.#routes.values()].includes(route);
    return isHeard ? (this.#positions.get(route) ?? null) : null;
  }

  #flush(): void {
    const messages = this.#unsent;
    if (messages.length === 0) return;
    this.#unsent = [];
    this.#unsentBytes = 0;
    const { peers, incarnation } = this.#member;
    const { ids } = peers;
    if (ids.length === 0) return;
    const batch = encodeBatch({ incarnation, position: this.position, messages });
    for (const peer of ids) peers.send(peer, peerMessage.publishedBatch.kind, batch);
  }
}
